package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Restarts;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds semi-sync replicas that restarted after the primary's last probe and may therefore have lost acknowledged
 * commits. An acknowledgement only means that a commit is in the replica's relay log, which a restart can discard.
 * Commits from before that probe need no such check, because {@link UnreceivedTransactions} finds them by GTID.
 *
 * @param replicaKeys the restarted replicas that may have acknowledged commits
 * @param mayHaveLostCommits whether a commit may have been acknowledged only by replicas that have restarted or are
 *     unreachable
 * @param hasNoOtherReachableSemiSyncReplica whether no other semi-sync replica is reachable
 */
public record RestartedReplicas(
        InstanceKey primary,
        List<InstanceKey> replicaKeys,
        boolean mayHaveLostCommits,
        boolean hasNoOtherReachableSemiSyncReplica) {

    /**
     * The possible error of a start time computed from the uptime. The server and the probe both round the uptime to
     * whole seconds.
     */
    private static final Duration UPTIME_ERROR = Duration.ofSeconds(2);

    public RestartedReplicas {
        replicaKeys = List.copyOf(replicaKeys);
    }

    /**
     * Finds the restarted replicas. The result is empty if the primary's position was read after it was set read-only,
     * because all its commits are then known.
     */
    public static RestartedReplicas of(PrimaryFailure failure) {
        return failure.finalWrites().isPresent() ? none(failure.failed()) : of(failure.topology(), failure.failed());
    }

    public static RestartedReplicas of(Topology topology, InstanceKey primary) {
        Optional<Observation> primaryObservation = topology.member(primary).map(Member::observation);
        SemiSync primarySemiSync = primaryObservation
                .flatMap(Observation::instance)
                .map(Instance::semiSync)
                .orElse(SemiSync.NONE);
        Optional<Instant> primaryProbedAt = primaryObservation.flatMap(Observation::lastSeen);
        if (!primarySemiSync.sourceEnabled() || !primarySemiSync.sourceActive() || primaryProbedAt.isEmpty()) {
            return none(primary);
        }
        List<Member> replicas = topology.replicasOf(primary);
        Predicate<Member> isRestarted = replica -> mayHaveLostRelayLogs(replica, primaryProbedAt.get());
        // A restart also resets semi-sync settings that were made only at run time. So if the primary had more
        // semi-sync clients than are known now, any restarted replica may have been one of them.
        boolean hasUnknownClients = primarySemiSync.sourceClients()
                > replicas.stream().filter(RestartedReplicas::isSemiSyncReplica).count();
        List<InstanceKey> replicaKeys = replicas.stream()
                .filter(isRestarted)
                .filter(replica -> hasUnknownClients || isSemiSyncReplica(replica))
                .map(Member::key)
                .toList();
        List<Member> otherSemiSyncReplicas = replicas.stream()
                .filter(isRestarted.negate().and(RestartedReplicas::isSemiSyncReplica))
                .toList();
        long reachableCount =
                otherSemiSyncReplicas.stream().filter(Member::isLastCheckValid).count();
        long unreachableCount = otherSemiSyncReplicas.size() - reachableCount;
        return new RestartedReplicas(
                primary,
                replicaKeys,
                !replicaKeys.isEmpty() && replicaKeys.size() + unreachableCount >= primarySemiSync.waitForReplicas(),
                reachableCount == 0);
    }

    private static RestartedReplicas none(InstanceKey primary) {
        return new RestartedReplicas(primary, List.of(), false, false);
    }

    private static boolean isSemiSyncReplica(Member replica) {
        return replica.instance()
                .map(Instance::semiSync)
                .filter(SemiSync::mayAcknowledge)
                .isPresent();
    }

    private static boolean mayHaveLostRelayLogs(Member replica, Instant primaryProbedAt) {
        Observation observation = replica.observation();
        return replica.instance()
                .filter(instance -> !Restarts.wasRunningAt(observation, primaryProbedAt))
                .filter(instance -> !instance.isBinlogServer() && !ApplierSettings.hasDurableRelayLogs(instance))
                .flatMap(instance -> observation
                        .lastSeen()
                        .map(probeStartedAt ->
                                probeStartedAt.plus(observation.latency()).minus(instance.uptime()))
                        .filter(serverStartedAt -> serverStartedAt.isAfter(
                                hasReconnected(instance)
                                        ? primaryProbedAt.plus(UPTIME_ERROR)
                                        : primaryProbedAt.minus(UPTIME_ERROR))))
                .isPresent();
    }

    /**
     * Whether the replica has connected to the primary since its restart, and so has fetched the discarded transactions
     * again. This decides the cases in which the uptime is too coarse to tell whether the restart came before or after
     * the primary's probe.
     */
    private static boolean hasReconnected(Instance replica) {
        return replica.channel()
                .filter(channel ->
                        !replica.impairments().channelsNeverConnected().contains(channel.name()))
                .isPresent();
    }

    /**
     * The reason why the failover must not be reported as successful. Present only if the restarted replicas are the
     * only reachable servers that could have had the last commits.
     */
    public List<String> failures() {
        return mayHaveLostCommits && hasNoOtherReachableSemiSyncReplica ? List.of(describe()) : List.of();
    }

    /**
     * A warning that commits may be lost. Used instead of a failure if another semi-sync replica kept running and has
     * probably received the same commits.
     */
    public List<String> warnings() {
        return mayHaveLostCommits && !hasNoOtherReachableSemiSyncReplica ? List.of(describe()) : List.of();
    }

    private String describe() {
        return "acknowledged commits may be lost: "
                + replicaKeys.stream().map(InstanceKey::toString).collect(Collectors.joining(", "))
                + " restarted after the last probe of " + primary
                + ", and a restart can discard relay logs that are not applied yet. Compare the binary log of "
                + primary + " with the new primary before you rejoin or rebuild " + primary;
    }
}
