package io.quorate.control.act.recovery.plan.semisync;

import static io.quorate.model.health.SemiSyncCluster.isAcknowledging;
import static io.quorate.model.health.SemiSyncCluster.isConnected;
import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The semi-sync state that a goal wants, given the probes. A server that is in no list keeps its settings.
 *
 * @param acknowledgers the replicas that are to acknowledge, best first
 * @param surplus the servers that are not to acknowledge, and that no commit depends on
 * @param asynchronousSources the servers whose commits are not to wait for a replica
 * @param sourceSettings the settings to enable on the source. Those of a lossless primary come from {@link AwaitedCount}.
 */
record SemiSyncTarget(
        List<Member> acknowledgers,
        List<Member> surplus,
        List<Member> asynchronousSources,
        Optional<SemiSyncSettings> sourceSettings,
        boolean releasesCommits) {

    private static final SemiSyncTarget UNCHANGED = ofReplicas(List.of(), List.of(), List.of(), false);

    static SemiSyncTarget of(SemiSyncGoal goal, SemiSyncCluster cluster, Predicate<InstanceKey> mayChange) {
        Member source = cluster.topology().member(goal.source()).orElseThrow();
        Optional<Acknowledgers> record = Acknowledgers.of(source);
        return switch (goal) {
            case SemiSyncGoal.Declared _ ->
                goal.policy().isLossless() ? lossless(cluster, record, mayChange) : asynchronous(cluster, source);
            case SemiSyncGoal.Recorded _ -> recorded(cluster, record.orElse(Acknowledgers.NONE));
            case SemiSyncGoal.ByPriority recovery -> byPriority(cluster, recovery);
            case SemiSyncGoal.Inherited pending -> inherited(cluster, pending.settings());
            case SemiSyncGoal.Released _ ->
                ofReplicas(List.of(), List.of(), List.of(), !cluster.primary().isReadOnly());
            case SemiSyncGoal.Unblocked replica ->
                waitsInVain(cluster, replica.leftBehind())
                        ? ofReplicas(List.of(), List.of(), List.of(source), false)
                        : UNCHANGED;
        };
    }

    private static SemiSyncTarget ofReplicas(
            List<Member> acknowledgers, List<Member> surplus, List<Member> asynchronous, boolean releasesCommits) {
        return new SemiSyncTarget(acknowledgers, surplus, asynchronous, Optional.empty(), releasesCommits);
    }

    private static SemiSyncTarget lossless(
            SemiSyncCluster cluster, Optional<Acknowledgers> record, Predicate<InstanceKey> mayChange) {
        // Just after a failover, a replica can acknowledge before it appears in the topology. It needs no replacement.
        boolean isSpareHidden = cluster.hasUnknownClients()
                && cluster.readyCount() >= cluster.policy().countFor(cluster.primary())
                && record.orElse(Acknowledgers.NONE).servers().stream()
                        .anyMatch(key -> cluster.topology().member(key).isEmpty());
        List<Member> chosen = cluster.choice()
                .choose(cluster.directReplicas().stream()
                        .filter(replica -> isAcknowledging(replica)
                                || (!isSpareHidden && isRunning(replica) && mayChange.test(replica.key())))
                        .toList());
        List<Member> surplus = cluster.servers()
                .filter(server -> semiSync(server).mayAcknowledge() && isSurplus(server, chosen, cluster))
                .toList();
        return ofReplicas(chosen, surplus, readOnlyReplicas(cluster), true);
    }

    /** A suitable replica that is only disconnected keeps its setting until another replica has taken its place. */
    private static boolean isSurplus(Member server, List<Member> chosen, SemiSyncCluster cluster) {
        if (!keys(cluster.directReplicas()).contains(server.key())) {
            return true;
        }
        if (keys(chosen).contains(server.key()) || cluster.readyCount() < cluster.awaitedCount()) {
            return false;
        }
        return (cluster.choice().isSurplus(server, chosen) && areAcknowledging(chosen))
                || !cluster.choice().isSuitable(server);
    }

    private static SemiSyncTarget asynchronous(SemiSyncCluster cluster, Member primary) {
        return semiSync(primary).sourceEnabled()
                ? ofReplicas(List.of(), List.of(), List.of(primary), false)
                : ofReplicas(List.of(), cluster.servers().toList(), readOnlyReplicas(cluster), false);
    }

    /** A writable replica is left out, because clients' commits may be waiting there. */
    private static List<Member> readOnlyReplicas(SemiSyncCluster cluster) {
        return cluster.servers()
                .filter(server -> !server.key().equals(cluster.primary().key())
                        && server.instance().filter(Instance::isReadOnly).isPresent())
                .toList();
    }

    /** A recorded replica may have restarted without semi-sync. Another one is taken only while commits lack a replica. */
    private static SemiSyncTarget recorded(SemiSyncCluster cluster, Acknowledgers record) {
        boolean lacksReplicas = cluster.acknowledging().size() < record.count();
        List<Member> missing = cluster.directReplicas().stream()
                .filter(replica -> record.isGuaranteed() && isRunning(replica))
                .filter(replica -> semiSync(replica).isAvailable() && !isAcknowledging(replica))
                .filter(replica -> record.servers().contains(replica.key())
                        || (lacksReplicas && cluster.choice().isSuitable(replica)))
                .sorted(Comparator.comparing(replica -> !record.servers().contains(replica.key())))
                .toList();
        return ofReplicas(missing, List.of(), List.of(), false);
    }

    private static SemiSyncTarget byPriority(SemiSyncCluster cluster, SemiSyncGoal.ByPriority goal) {
        SemiSync source = cluster.primary().semiSync();
        if (!source.sourceEnabled() || source.waitForReplicas() == 0) {
            return UNCHANGED;
        }
        boolean isExact = goal.rule() == SemiSyncRule.EXACT;
        List<Member> restartable = cluster.directReplicas().stream()
                .filter(replica -> isRunning(replica) && keepsAccountOnStop(replica))
                .toList();
        List<Member> chosen = restartable.stream()
                .filter(replica -> goal.chosen().contains(replica.key()) && hasPriority(replica))
                .toList();
        boolean mayDisable = isExact && keys(cluster.acknowledging()).containsAll(goal.chosen());
        List<Member> surplus = restartable.stream()
                .filter(replica -> mayDisable && !goal.chosen().contains(replica.key()))
                .filter(replica -> semiSync(replica).mayAcknowledge())
                .toList();
        // Neither of the other two changes would cure what the recovery is for, so they must not be reported as its
        // success.
        List<Member> asynchronous = areAcknowledging(chosen) && surplus.isEmpty()
                ? List.of()
                : cluster.directReplicas().stream()
                        .filter(SemiSyncTarget::hasPriority)
                        .toList();
        long frozenClients = cluster.silentReplicas().stream()
                .filter(replica -> semiSync(replica).mayAcknowledge())
                .count();
        boolean hasTooMany = isExact && source.sourceClients() - frozenClients > source.waitForReplicas();
        return ofReplicas(chosen, surplus, asynchronous, !hasTooMany);
    }

    private static SemiSyncTarget inherited(SemiSyncCluster cluster, SemiSyncSettings settings) {
        Instance primary = cluster.primary();
        // The primary still counts a dead replica for a while.
        long replicaCount = Math.min(
                cluster.acknowledging().stream().filter(Member::isReplicating).count(),
                primary.semiSync().sourceClients());
        boolean canEnable = !primary.semiSync().sourceEnabled()
                && !primary.isReadOnly()
                && (!primary.isReplica() || isInRing(cluster))
                && SemiSyncSettings.canEnableWithoutBlocking(primary.semiSync(), replicaCount);
        Optional<SemiSyncSettings> merged = Optional.of(settings.mergedWith(primary.semiSync(), replicaCount));
        return canEnable ? new SemiSyncTarget(List.of(), List.of(), List.of(), merged, false) : UNCHANGED;
    }

    /** A semi-sync replica counts even while it is disconnected. On a writable server, semi-sync also protects clients. */
    private static boolean waitsInVain(SemiSyncCluster cluster, List<InstanceKey> leftBehind) {
        Instance server = cluster.primary();
        return SemiSyncVerdict.blocksApplier(server)
                && server.isReadOnly()
                && server.semiSync().sourceClients() == 0
                && !isInRing(cluster)
                && cluster.directReplicas().stream()
                        .noneMatch(
                                replica -> semiSync(replica).replicaEnabled() && !leftBehind.contains(replica.key()));
    }

    private static boolean isInRing(SemiSyncCluster cluster) {
        return cluster.topology()
                .isAncestor(cluster.primary().key(), cluster.primary().key());
    }

    private static boolean isRunning(Member replica) {
        return isConnected(replica) && replica.isReplicating();
    }

    private static boolean hasPriority(Member replica) {
        return semiSync(replica).priority() > 0;
    }

    private static boolean keepsAccountOnStop(Member replica) {
        return !replica.instance()
                .orElseThrow()
                .losesAccountOnStop(replica.channel().orElseThrow().name());
    }

    private static boolean areAcknowledging(List<Member> replicas) {
        return replicas.stream().allMatch(SemiSyncCluster::isAcknowledging);
    }

    static List<InstanceKey> keys(List<Member> servers) {
        return servers.stream().map(Member::key).toList();
    }
}
