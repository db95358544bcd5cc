package io.quorate.control.act.recovery.plan.semisync;

import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.health.SemiSyncCluster;
import java.util.Optional;

/** Decides how many acknowledgements the commits of a lossless primary wait for. */
record AwaitedCount(SemiSyncCluster cluster, Optional<SemiSyncCluster> earlier, Acknowledgers record) {

    /** If the policy blocks writes, a primary that has lost its settings gets them back without waiting for replicas. */
    Optional<SemiSyncStep> restoreRequired() {
        int required = cluster.policy().blocksWrites() ? Math.min(record.requiredCount(), declaredCount()) : 0;
        return required > 0 && (cluster.awaitedCount() < required || hasOtherSettings())
                ? waitFor(required)
                : Optional.empty();
    }

    Optional<SemiSyncStep> adjust(int chosenCount) {
        int awaited = cluster.awaitedCount();
        int ready = cluster.readyCount();
        if (awaited > declaredCount()) {
            return waitFor(declaredCount());
        }
        if (ready < awaited) {
            if (cluster.policy().blocksWrites()) {
                return Optional.empty();
            }
            // A job restarts an acknowledging replica only once commits no longer depend on it.
            boolean isRestartWaiting = chosenCount < awaited
                    && cluster.acknowledging().stream()
                            .anyMatch(replica -> replica.record().has(PendingRestart.class));
            return isRestartWaiting ? waitFor(ready) : SemiSyncStep.compareWith(earlier, this::lowerIfBlocked);
        }
        if (awaited > 0 && hasOtherSettings()) {
            return waitFor(awaited);
        }
        return Math.min(ready, declaredCount()) > awaited
                ? SemiSyncStep.compareWith(earlier, this::raiseIfCaughtUp)
                : Optional.empty();
    }

    /** Asks the primary too, because a replica that Quorate cannot reach may still be acknowledging. */
    private Optional<SemiSyncStep> lowerIfBlocked(SemiSyncCluster before) {
        boolean lacksClients = before.primary().semiSync().hasTooFewReplicas()
                && cluster.primary().semiSync().hasTooFewReplicas();
        return lacksClients || cluster.isStalledSince(before) ? waitFor(cluster.readyCount()) : Optional.empty();
    }

    /** Counts only replicas that keep up with the binary log, because the first commit waits until they have. */
    private Optional<SemiSyncStep> raiseIfCaughtUp(SemiSyncCluster before) {
        int caughtUp = AcknowledgerRecords.countReceived(cluster.suitableAcknowledging(), before.primary());
        int count = Math.min(Math.min(caughtUp, cluster.readyCount()), declaredCount());
        return count > cluster.awaitedCount() ? waitFor(count) : Optional.empty();
    }

    private Optional<SemiSyncStep> waitFor(int count) {
        // A primary that has fallen back to asynchronous replication waits again only after semi-sync was disabled.
        SemiSync semiSync = cluster.primary().semiSync();
        boolean hasFallenBack = semiSync.sourceEnabled() && !semiSync.sourceActive();
        return Optional.of(SemiSyncStep.waitForReplicas(cluster.primary().key(), hasFallenBack ? 0 : count, record));
    }

    private boolean hasOtherSettings() {
        return !SemiSyncSettings.of(cluster.primary().semiSync())
                .equals(DurabilityPolicy.sourceSettings(cluster.awaitedCount()));
    }

    private int declaredCount() {
        return cluster.policy().countFor(cluster.primary());
    }
}
