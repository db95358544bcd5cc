package io.quorate.control.diagnose.analysis;

import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.SemiSyncVerdict.Protection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * How long to wait before an unresponsive primary is replaced. A primary that is only stalled may resume and
 * acknowledge commits that the new primary lacks. The wait is skipped only if semi-sync would block those commits once
 * the reachable replicas have been stopped, and if the failover would not turn a short stall into a lasting outage.
 *
 * @param delay how long the primary must be unresponsive before a failover. Even with a delay of zero, collecting the
 *     replicas' evidence takes about two seconds
 */
public record StallPolicy(Kind kind, Duration delay) {

    /** Why the wait applies or is skipped. */
    public enum Kind {
        CANNOT_ACKNOWLEDGE(
                "lossless semi-sync keeps the primary from acknowledging commits once its replicas are stopped"),
        ASYNCHRONOUS("replication is asynchronous"),
        NOT_LOSSLESS("the semi-sync wait point is not AFTER_SYNC"),
        MAY_FALL_BACK(
                "semi-sync may fall back to asynchronous: its timeout is under an hour, or wait_no_replica is OFF"),
        UNCONTROLLED_REPLICAS("semi-sync replicas that Quorate cannot stop could acknowledge commits"),
        SUCCESSOR_CANNOT_COMMIT("a successor could have too few acknowledging replicas to commit"),
        SET_BY_POLICY("the cluster's policy sets stallSeconds");

        private final String reason;

        Kind(String reason) {
            this.reason = reason;
        }
    }

    /** The policy for the given primary according to the latest probes. The primary need not be failing. */
    public static StallPolicy of(Topology topology, InstanceKey primary, AnalysisSettings settings) {
        return of(topology, primary, settings, Member::isLastCheckValid);
    }

    static StallPolicy of(
            Topology topology, InstanceKey primary, AnalysisSettings settings, Predicate<Member> canBeStopped) {
        Confirmation confirmation = settings.confirmation();
        Kind kind = classify(confirmation.durability(), topology, primary, canBeStopped);
        if (kind == Kind.CANNOT_ACKNOWLEDGE && confirmation.isStallTimeoutBinding()) {
            kind = Kind.SET_BY_POLICY;
        } else if (kind == Kind.CANNOT_ACKNOWLEDGE
                && !canEverySuccessorCommit(topology, primary, confirmation.durability(), canBeStopped)) {
            kind = Kind.SUCCESSOR_CANNOT_COMMIT;
        }
        boolean isConfirmationWindowSufficient =
                kind == Kind.CANNOT_ACKNOWLEDGE || confirmation.window().compareTo(confirmation.stallTimeout()) > 0;
        return new StallPolicy(
                kind, isConfirmationWindowSufficient ? confirmation.window() : confirmation.stallTimeout());
    }

    /**
     * The earliest time at which an automatic recovery may promote a replica, given which replicas it has stopped.
     * Empty if the primary has not timed out, or can no longer acknowledge commits.
     *
     * @param topology as diagnosed, before the recovery changed any server
     * @param stoppedReplicas replicas whose I/O thread is verified to be stopped, and not still connecting; and the
     *     replicas of replicas that have answered since
     */
    public static Optional<Instant> earliestPromotionTime(
            Topology topology, InstanceKey primary, Set<InstanceKey> stoppedReplicas, AnalysisSettings settings) {
        StallPolicy policy = of(topology, primary, settings, replica -> stoppedReplicas.contains(replica.key()));
        return topology.member(primary)
                .map(Member::observation)
                .filter(observation -> !policy.skipsStallWait() && hasTimedOut(observation))
                .flatMap(Observation::failingSince)
                .map(since -> since.plus(policy.delay()));
    }

    /** Whether semi-sync lets the primary acknowledge a commit only after one of these replicas has received it. */
    public static boolean needsAcknowledgementFrom(
            DurabilityPolicy policy, Topology topology, InstanceKey primary, Predicate<Member> replicas) {
        return classify(policy, topology, primary, replicas) == Kind.CANNOT_ACKNOWLEDGE;
    }

    static boolean hasTimedOut(Observation observation) {
        return observation
                .failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.TIMEOUT)
                .isPresent();
    }

    public boolean skipsStallWait() {
        return kind == Kind.CANNOT_ACKNOWLEDGE;
    }

    /** Explains to operators why the stall wait applies or is skipped. */
    public String reason() {
        return kind.reason;
    }

    private static Kind classify(
            DurabilityPolicy policy, Topology topology, InstanceKey primary, Predicate<Member> canBeStopped) {
        SemiSync primarySemiSync =
                topology.member(primary).map(SemiSyncCluster::semiSync).orElse(SemiSync.NONE);
        // The count 0 or the policy async is stored before semi-sync is disabled, which no probe may show yet.
        boolean isGuaranteeWithdrawn = topology.member(primary)
                .flatMap(Acknowledgers::of)
                .filter(record -> !record.isGuaranteed())
                .isPresent();
        Protection protection = SemiSyncVerdict.of(primarySemiSync).protection();
        if (isGuaranteeWithdrawn
                || policy.mode() == DurabilityPolicy.Mode.ASYNC
                || protection == Protection.ASYNCHRONOUS) {
            return Kind.ASYNCHRONOUS;
        }
        if (protection != Protection.LOSSLESS) {
            return primarySemiSync.isLossless() ? Kind.MAY_FALL_BACK : Kind.NOT_LOSSLESS;
        }
        Acknowledgers record =
                topology.member(primary).flatMap(Acknowledgers::of).orElse(Acknowledgers.NONE);
        return uncontrolledReplicaCount(primarySemiSync, record, topology.replicasOf(primary), canBeStopped)
                        < primarySemiSync.waitForReplicas()
                ? Kind.CANNOT_ACKNOWLEDGE
                : Kind.UNCONTROLLED_REPLICAS;
    }

    /**
     * The successor is chosen only after the replicas have been stopped, so any of them may be promoted, an unfit one as a last
     * resort. A server that the failover has not reached does not follow it, even if no probe of that server has failed yet.
     */
    private static boolean canEverySuccessorCommit(
            Topology topology, InstanceKey key, DurabilityPolicy policy, Predicate<Member> canBeStopped) {
        Member primary = topology.member(key).orElseThrow();
        Set<InstanceKey> absentReplicas = topology.serversBelow(key).stream()
                .filter(canBeStopped.negate().or(StallPolicy::isStoppedByOperator))
                .map(Member::key)
                .collect(Collectors.toSet());
        return topology.replicasOf(key).stream()
                .flatMap(replica -> replica.instance().stream())
                .allMatch(
                        successor -> SemiSyncVerdict.afterFailover(topology, primary, successor, policy, absentReplicas)
                                .canCommit());
    }

    private static boolean isStoppedByOperator(Member replica) {
        return !replica.record().has(ReconnectIntent.class)
                && replica.channel()
                        .filter(ReplicationChannel::isStoppedByOperator)
                        .isPresent();
    }

    /**
     * Counts the semi-sync replicas that could still acknowledge commits after a failover: known replicas that cannot
     * be stopped, plus semi-sync clients of the primary that Quorate does not monitor.
     */
    private static long uncontrolledReplicaCount(
            SemiSync primarySemiSync, Acknowledgers record, List<Member> replicas, Predicate<Member> canBeStopped) {
        List<Member> semiSyncReplicas = replicas.stream()
                .filter(replica -> semiSync(replica).mayAcknowledge())
                // An unreachable replica leaves the record only after it has left the primary.
                .filter(replica -> replica.isLastCheckValid()
                        || !record.isGuaranteed()
                        || record.servers().contains(replica.key()))
                .toList();
        // Count distinct server IDs, because one server may be monitored under two names.
        long knownClients = semiSyncReplicas.stream()
                .filter(replica -> wasClient(replica, record))
                .flatMap(replica -> replica.instance().stream())
                .map(Instance::serverId)
                .distinct()
                .count();
        return semiSyncReplicas.stream().filter(canBeStopped.negate()).count()
                + Math.max(0, primarySemiSync.sourceClients() - knownClients);
    }

    /** A stopped replica was a client at the primary's last probe only if a forced reconnect has stopped it since. */
    private static boolean wasClient(Member replica, Acknowledgers record) {
        boolean isReconnecting =
                record.servers().contains(replica.key()) && replica.record().has(ReconnectIntent.class);
        return replica.channel()
                .filter(channel -> isReconnecting || channel.ioThread() != ThreadState.STOPPED)
                .isPresent();
    }
}
