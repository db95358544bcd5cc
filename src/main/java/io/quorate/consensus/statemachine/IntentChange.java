package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.ServerIntent;
import java.util.List;
import java.util.Optional;

/**
 * Changes to a {@link ClusterIntent} outside a recovery. Each is refused unless the stored value is the expected one, so
 * it cannot overwrite what a later recovery has recorded.
 */
public sealed interface IntentChange extends Change {

    @Override
    default int format() {
        return Formats.V7;
    }

    /** Stores an entry that was derived from a server's status or tags. */
    record AddServerIntent(InstanceKey primary, InstanceKey key, ServerIntent entry) implements IntentChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ClusterIntents intents = state.clusterIntents();
            return intents.changing(key).isPresent()
                    ? outdated(state, key)
                    : Transition.done(state.with(intents.put(intents.ofPrimary(primary)
                            .orElseGet(() -> ClusterIntent.empty(primary, entry.recoveryUid()))
                            .with(key, entry))));
        }
    }

    /**
     * Drops an entry that is reached, given up or overruled by an operator.
     *
     * @param isRolledBack whether the server is as it was before the recovery. Once that holds for its last server, a
     *     failover without a successor blocks the next one as briefly as if it had changed nothing
     */
    record DropServerIntent(InstanceKey key, ServerIntent expected, boolean isRolledBack) implements IntentChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            ClusterIntent intent = state.clusterIntents().changing(key).orElse(null);
            if (intent == null || !intent.server(key).equals(Optional.of(expected))) {
                return outdated(state, key);
            }
            String uid = expected.recoveryUid();
            ReplicatedState dropped = state.with(state.clusterIntents().withoutServer(key));
            boolean isLast = intent.serversWhere(entry -> entry.recoveryUid().equals(uid))
                            .size()
                    == 1;
            return Transition.done(
                    isRolledBack && isLast
                            ? dropped.with(state.recoveries()
                                    .withRecoveries(
                                            recovery -> recovery.uid().equals(uid)
                                                    && recovery.successor().isEmpty(),
                                            RecoveryRecord::withShortBlockPeriod))
                            : dropped);
        }
    }

    record DropRequiredGtids(InstanceKey primary, RequiredGtids expected) implements IntentChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return state.clusterIntents()
                    .ofPrimary(primary)
                    .filter(intent -> intent.required().equals(Optional.of(expected)))
                    .map(intent -> Transition.done(
                            state.with(state.clusterIntents().put(intent.withRequired(Optional.empty())))))
                    .orElseGet(() -> outdated(state, primary));
        }
    }

    /**
     * Records that a new primary has lost required GTIDs. Its recovery becomes unsuccessful and needs an acknowledgement
     * again, which raises the finding.
     */
    record ReportLostGtids(InstanceKey primary, RequiredGtids expected, String error) implements IntentChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            if (!state.clusterIntents().requiredOf(primary).equals(Optional.of(expected))) {
                return outdated(state, primary);
            }
            String uid = expected.recoveryUid();
            return Transition.done(state.withEntry(primary, new LostCommits(LostCommits.Certainty.KNOWN, uid))
                    .with(state.recoveries()
                            .withRecoveries(
                                    recovery -> recovery.uid().equals(uid),
                                    recovery ->
                                            recovery.withFailure(List.of(error)).unacknowledged())));
        }
    }

    private static Transition outdated(ReplicatedState state, InstanceKey key) {
        return Transition.refused(state, "the intent for " + key + " has changed");
    }
}
