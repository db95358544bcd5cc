package io.quorate.jobs.plan;

import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.recovery.plan.failover.TakeoverCandidates;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Decides whether a cluster can still fail over and commit while one of its servers is down. */
public final class SpareServerCheck {

    private SpareServerCheck() {}

    /**
     * Why the server must stay in service; empty if the cluster can spare it.
     *
     * @param unavailable other servers that do not count, whatever their last probe shows
     */
    public static Optional<String> obstacle(ClusterSnapshot cluster, InstanceKey server, Set<InstanceKey> unavailable) {
        if (cluster.topology().roots().stream().anyMatch(root -> root.key().equals(server))) {
            return Optional.of(server + " is the primary");
        }
        Predicate<Member> remains = other -> !other.key().equals(server) && !unavailable.contains(other.key());
        return lastCandidate(cluster, server, remains).or(() -> lastAcknowledger(cluster, server, remains));
    }

    private static Optional<String> lastCandidate(
            ClusterSnapshot cluster, InstanceKey server, Predicate<Member> remains) {
        InstanceKey primary = cluster.primary().key();
        TakeoverCandidates rules = new TakeoverCandidates(
                cluster.topology(), primary, cluster.policy().recovery());
        List<Member> candidates = cluster.topology().replicasOf(primary).stream()
                .filter(replica -> replica.isLastCheckValid()
                        && replica.isReplicating()
                        && rules.allowsAutomaticPromotion(replica.key()))
                .toList();
        boolean hasSpare = candidates.stream()
                .filter(remains)
                .anyMatch(other -> !other.hasOwnDowntimeAt(cluster.now())
                        && !other.annotations().isInMaintenanceAt(cluster.now()));
        return !hasSpare && contains(candidates, server)
                ? Optional.of(server + " is the last replica that a failover could promote; add or fix another replica")
                : Optional.empty();
    }

    private static Optional<String> lastAcknowledger(
            ClusterSnapshot cluster, InstanceKey server, Predicate<Member> remains) {
        Optional<Instance> primary = cluster.primary().instance();
        if (primary.isEmpty()) {
            return Optional.of("the semi-sync state of " + cluster.primary().key() + " is unknown");
        }
        DurabilityPolicy policy = cluster.policy().recovery().durability();
        SemiSyncCluster semiSync = new SemiSyncCluster(cluster.topology(), primary.get(), policy);
        int required = Math.max(
                primary.get().semiSync().sourceEnabled()
                        ? primary.get().semiSync().waitForReplicas()
                        : 0,
                policy.isLossless() ? policy.countFor(primary.get()) : 0);
        long remaining = (policy.isLossless() ? semiSync.suitableAcknowledging() : semiSync.acknowledging())
                .stream().filter(remains).count();
        return remaining < required && contains(semiSync.acknowledging(), server)
                ? Optional.of("commits need " + required + " acknowledging " + (required == 1 ? "replica" : "replicas")
                        + ", and without " + server + " there would be " + remaining
                        + "; enable semi-sync on another replica")
                : Optional.empty();
    }

    private static boolean contains(List<Member> servers, InstanceKey server) {
        return servers.stream().anyMatch(member -> member.key().equals(server));
    }
}
