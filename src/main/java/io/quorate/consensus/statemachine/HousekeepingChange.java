package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;

/**
 * Cleanup and format changes of the replicated state. They go through the Raft log so that all nodes apply them at the
 * same log index.
 */
public sealed interface HousekeepingChange extends Change {

    /**
     * Removes expired entries from all parts of the state.
     *
     * @param at the current time
     * @param promotionRuleCutoff promotion rules that were registered before this time are removed
     *     ({@code CandidateInstanceExpireMinutes})
     * @param historyCutoff detections, recoveries, steps and audit records from before this time are removed
     *     ({@code AuditPurgeDays})
     */
    record RemoveExpired(
            Instant at,
            @JsonProperty("candidatesRegisteredAfter") Instant promotionRuleCutoff,
            @JsonProperty("historyAfter") Instant historyCutoff)
            implements HousekeepingChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.fleet().withoutExpired(at))
                    .with(state.metadata().withoutExpired(at, promotionRuleCutoff))
                    .with(state.recoveries()
                            .withoutOlderThan(historyCutoff, at)
                            .withStatuses(statuses -> statuses.withoutOlderThan(
                                    historyCutoff, state.fleet().known())))
                    .with(state.registrations().withoutExpired(at, historyCutoff))
                    .with(state.audits().withoutOlderThan(historyCutoff))
                    .with(state.operations().withoutExpired(at))
                    .with(state.clusters().withoutExpired(at))
                    .with(state.clusterIntents()
                            .withoutExpired(state.recoveries(), state.fleet().known())));
        }
    }

    /** Removes the oldest records of a history that has outgrown its limit in bytes. */
    record TrimHistory(History history, Instant before, Instant at) implements HousekeepingChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(history.trim(state, before, at));
        }

        @Override
        public int format() {
            return Formats.V2;
        }
    }

    /**
     * Permanently switches the Raft cluster to a log format. A node that does not support the format stops applying the
     * log at this entry.
     */
    record ActivateFormat(int version) implements HousekeepingChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            boolean isMigrating = version >= Formats.V9 && state.format() < Formats.V9;
            ReplicatedState activated = (isMigrating ? RecordMigration.migrate(state) : state).withFormat(version);
            return Transition.done(
                    version >= Formats.V5
                            ? activated.with(activated.recoveries().withRecoverySequence())
                            : activated);
        }

        @Override
        public int format() {
            return Math.max(Formats.V2, version);
        }
    }
}
