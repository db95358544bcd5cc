package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Optional;

/**
 * Completes a failover that could not enable semi-sync: enables semi-sync on the server with
 * {@link PendingSemiSync} once enough replicas can acknowledge. The tag is then removed, so that an
 * operator can disable semi-sync later without Quorate enabling it again.
 */
final class PendingSemiSyncRules {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private PendingSemiSyncRules() {}

    static Optional<ServerRepair> removeTagIfObsolete(ServerFacts facts) {
        return taggedServer(facts)
                .filter(server ->
                        isTagObsolete(facts, server) && facts.topology().isPresent())
                .map(server -> facts.removal(PendingSemiSync.class));
    }

    static Optional<ServerRepair> enableIfPossible(ServerFacts facts) {
        return taggedServer(facts)
                .filter(server -> !isTagObsolete(facts, server))
                .flatMap(server -> facts.topology()
                        .filter(cluster ->
                                isAllowed(facts, cluster) && EnablePendingSemiSync.canEnable(server, cluster)))
                .flatMap(cluster -> facts.record().get(PendingSemiSync.class))
                .map(pending -> repair(facts, pending.settings()));
    }

    private static Optional<Instance> taggedServer(ServerFacts facts) {
        return facts.record()
                .get(PendingSemiSync.class)
                .filter(tag -> !facts.statuses().isFenced(facts.key()))
                .flatMap(tag -> facts.reachableInstance(facts.key()));
    }

    private static boolean isTagObsolete(ServerFacts facts, Instance server) {
        // The probe must be newer than the tag, because a probe from before the promotion also shows a read-only
        // replica.
        boolean isDemoted = server.isReplica()
                && server.isReadOnly()
                && facts.latestValidObservation()
                        .flatMap(Observation::lastSeen)
                        .filter(facts.firstSeenAt(PendingSemiSync.class)::isBefore)
                        .isPresent();
        boolean isManagedByPolicy = facts.topology()
                .filter(cluster -> facts.policy(cluster).durability().isManaged())
                .isPresent();
        return server.semiSync().sourceEnabled() || isDemoted || isManagedByPolicy;
    }

    private static boolean isAllowed(ServerFacts facts, Topology cluster) {
        return !facts.policy(cluster).scope().isObserveOnly()
                && !facts.areRecoveriesDisabled()
                && facts.isInService(cluster);
    }

    private static ServerRepair repair(ServerFacts facts, SemiSyncSettings settings) {
        InstanceKey key = facts.key();
        return new ServerRepair.RunOperation(
                new EnablePendingSemiSync(key, settings),
                PendingSemiSync.TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        "Enabled semi-sync on " + key + ", which now has enough acknowledging replicas",
                        /* logsSuccessAsWarning= */ false,
                        "Semi-sync stays off on " + key + " for now",
                        "Failed to enable semi-sync on " + key + "; retrying"),
                Optional.of(facts.removal(PendingSemiSync.class)));
    }
}
