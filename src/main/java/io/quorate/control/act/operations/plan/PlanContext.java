package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The input of a planner.
 *
 * @param topology the clusters of the servers named in the request; the servers in the operation's scope have just been
 *     probed
 * @param now the time of those probes
 * @param offlineModeServers the servers on which a recovery enabled {@code offline_mode} and that have not rejoined
 *     since
 * @param failoverStartedAt for an operation that rejoins a server, the start time of the failover that left the server
 *     out of its cluster
 * @param ownChannel the channel to restore on the server of a copy, or of a rejoin after a failed copy
 * @param leavingServers in a dry run for a job, the replicas that the job stops or moves before this operation
 */
public record PlanContext(
        Topology topology,
        OperationPolicy policy,
        Instant now,
        EquivalentCoordinates equivalentCoordinates,
        Set<InstanceKey> offlineModeServers,
        Optional<Instant> failoverStartedAt,
        Optional<ChannelSetup> ownChannel,
        Set<InstanceKey> leavingServers) {

    public PlanContext {
        offlineModeServers = Set.copyOf(offlineModeServers);
    }

    /** Creates a context without a channel to restore. */
    public PlanContext(
            Topology topology,
            OperationPolicy policy,
            Instant now,
            EquivalentCoordinates equivalentCoordinates,
            Set<InstanceKey> offlineModeServers,
            Optional<Instant> failoverStartedAt) {
        this(
                topology,
                policy,
                now,
                equivalentCoordinates,
                offlineModeServers,
                failoverStartedAt,
                Optional.empty(),
                Set.of());
    }

    /** Creates a context without servers in offline mode. */
    public PlanContext(
            Topology topology, OperationPolicy policy, Instant now, EquivalentCoordinates equivalentCoordinates) {
        this(topology, policy, now, equivalentCoordinates, Set.of(), Optional.empty());
    }

    /** Creates a context without known equivalent coordinates. */
    public PlanContext(Topology topology, OperationPolicy policy, Instant now) {
        this(topology, policy, now, EquivalentCoordinates.NONE);
    }

    public Optional<Member> member(InstanceKey key) {
        return topology.member(key);
    }

    /** The direct replicas, sorted by key. */
    public List<Member> replicasOf(InstanceKey key) {
        return topology.replicasOf(key);
    }

    public Checked<Instance> requireReachable(InstanceKey key) {
        return requireKnown(key)
                .check(instance -> member(key)
                        .filter(m -> !m.isLastCheckValid())
                        .map(m -> unreachableRefusal(key, m.observation().failure())));
    }

    /**
     * Builds the refusal for a server whose last probe failed. A server that denied access is running, so its refusal
     * tells the operator to check the account.
     */
    private static Refusal unreachableRefusal(InstanceKey key, Optional<ProbeFailure> failure) {
        return failure.filter(f -> f.kind() == ProbeFailure.Kind.ACCESS_DENIED)
                .map(f -> new Refusal(
                        RefusalCode.UNREACHABLE,
                        f.message(),
                        "check the password and the privileges of MySQLTopologyUser on " + key))
                .orElseGet(() -> Refusal.of(
                                RefusalCode.UNREACHABLE,
                                key + " is unreachable"
                                        + failure.map(f -> ": " + f.message()).orElse(""))
                        .because(failure.map(f -> Cause.ofNetworkFailure(key, f.kind()))
                                .filter(causes -> !causes.isEmpty())
                                .orElseGet(() -> List.of(Cause.LAST_PROBE_FAILED.of(key)))));
    }

    /** Accepts any server that has been probed successfully, even if it is unreachable now. */
    public Checked<Instance> requireKnown(InstanceKey key) {
        return member(key)
                .flatMap(Member::instance)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(new Refusal(
                                RefusalCode.UNKNOWN_SERVER,
                                key + " is not known",
                                "discover it first, or check its name")
                        .because(Cause.UNKNOWN_SERVER.of(key))));
    }

    /** Refuses a server that is unreachable or has no source. */
    public Checked<Replica> requireReplica(InstanceKey key) {
        return requireReachable(key).then(Replica::of);
    }
}
