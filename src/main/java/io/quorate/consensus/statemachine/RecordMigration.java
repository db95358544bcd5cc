package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerRecord;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import io.quorate.model.intent.ServerIntent.Threads;
import io.quorate.model.intent.WritesToRestore;
import java.util.List;
import java.util.Optional;

/** Turns what the log formats before 9 keep in tags and sentences into records and intents. */
public final class RecordMigration {

    private RecordMigration() {}

    /** Runs once, when the format switches. */
    static ReplicatedState migrate(ReplicatedState old) {
        ReplicatedState state = old;
        for (InstanceKey server : old.metadata().storedTags().keySet()) {
            state = state.with(state.metadata().withTagsMigrated(server));
        }
        for (InstanceKey server : state.metadata().records().keySet()) {
            state = withoutCandidateTags(state, server);
        }
        for (RecoveryRecord recovery : old.recoveries().running()) {
            ReplicatedState before = state;
            state = writesToRestore(state, recovery)
                    .map(change -> change.applyTo(before).state())
                    .orElse(state);
            if (recovery.isPlanned() && recovery.failure().evidence().isEmpty()) {
                // The first releases also listed the replicas that an operator had stopped, so none of them may be
                // started.
                state = state.with(state.recoveries()
                        .withRecoveries(
                                recovery::equals,
                                takeover -> takeover.intent()
                                        .map(intent -> takeover.withIntent(
                                                new RecoveryRecord.RecoveryIntent(List.of(), intent.successor())))
                                        .orElse(takeover)));
            }
        }
        return state;
    }

    /** The entry that an interrupted takeover lacks if a node without log format 9 has begun it. */
    public static Optional<Change> writesToRestore(ReplicatedState state, RecoveryRecord takeover) {
        InstanceKey primary = takeover.failure().key();
        if (state.format() >= Formats.V9
                || !takeover.isPlanned()
                || takeover.intent().isEmpty()
                || takeover.failure().evidence().contains(FailureSummary.PRIMARY_WAS_READ_ONLY)
                || state.recordOf(primary).has(WritesToRestore.class)) {
            return Optional.empty();
        }
        RecoveryRecord first = state.recoveries().attemptsUpTo(takeover).getFirst();
        return Optional.of(new PutEntry(
                primary,
                Optional.empty(),
                new WritesToRestore(first.id(), first.startedAt(), /* needsSemiSync= */ false)));
    }

    /** A candidate that has no entry in the intent gets one. That entry then shows as the tag. */
    private static ReplicatedState withoutCandidateTags(ReplicatedState state, InstanceKey server) {
        ServerRecord record = state.recordOf(server);
        RecoveryHistory history = state.recoveries();
        Optional<ServerIntent> reset =
                record.get(WritesToRestore.class).flatMap(undo -> ofResetCandidate(history, server, undo));
        ServerMetadata metadata =
                reset.isPresent() ? state.metadata().withoutTag(server, WritesToRestore.TAG) : state.metadata();
        ReplicatedState cleaned = state.with(
                record.has(ReplacedSource.class)
                        ? metadata.withoutTag(
                                server, ReservedTags.of(ReplacedSource.class).name())
                        : metadata);
        return reset.or(() -> record.get(ReplacedSource.class)
                        .map(replaced -> ofAttachedTarget(history, server, replaced.source())))
                .map(entry -> new IntentChange.AddServerIntent(
                                entry.wantedSource().orElse(server), server, entry)
                        .applyTo(cleaned)
                        .state())
                .orElse(cleaned);
    }

    private static Optional<ServerIntent> ofResetCandidate(
            RecoveryHistory history, InstanceKey key, WritesToRestore undo) {
        return history.byUidOrNumber(Long.toString(undo.recoveryId()))
                .filter(failover -> !failover.failure().key().equals(key))
                .map(failover -> {
                    InstanceKey primary = history
                            .endedAttemptsSince(failover.failure().key(), failover.id())
                            .stream()
                            .flatMap(attempt -> attempt.successor().stream())
                            .findFirst()
                            .orElse(failover.failure().key());
                    return ServerIntent.ofCandidate(failover, key)
                            .withInterimSources(failover.failure().replicas())
                            .withWantedSource(Optional.of(primary).filter(source -> !source.equals(key)));
                });
    }

    /** A target that has been replaced since may rightly have its old source again. */
    private static ServerIntent ofAttachedTarget(RecoveryHistory history, InstanceKey key, InstanceKey oldPrimary) {
        Optional<RecoveryRecord> last = history.involving(key).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .reduce((earlier, later) -> later);
        boolean wasReplaced = last.flatMap(RecoveryRecord::successor)
                .filter(successor -> !successor.equals(key))
                .isPresent();
        return ServerIntent.derived(
                        last.map(RecoveryRecord::uid).orElse(""),
                        RecoveryKind.TAKEOVER,
                        Optional.of(oldPrimary).filter(source -> !wasReplaced),
                        Threads.NONE)
                .withRole(Role.CANDIDATE)
                .withWantedSource(Optional.empty());
    }
}
