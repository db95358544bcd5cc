package io.quorate.proxy;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.statemachine.ServerStatuses;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Decides from the latest probes whether a proxy should send a cluster's traffic to a server. */
public record ProxyCheck(Topology cluster, ServerStatuses statuses, boolean hasQuorum, Instant now) {

    /** The lower-case names are part of the HTTP API. */
    public enum Verdict {
        OK,
        NOT_IN_CLUSTER,
        FENCED,
        NOT_PRIMARY,
        READ_ONLY,
        UNREACHABLE,
        NO_QUORUM,
        NOT_REPLICATING,
        LAGGING,
        DOWNTIMED
    }

    /**
     * Whether the proxy should send writes to the server. A primary that this node cannot reach still passes if the
     * node has a Raft quorum and a replica is connected. That connection shows that the server is alive, and that no
     * failover has stopped the I/O threads.
     */
    public Verdict checkPrimary(InstanceKey key) {
        Optional<Member> foundMember = cluster.member(key);
        if (foundMember.isEmpty()) {
            return Verdict.NOT_IN_CLUSTER;
        }
        if (statuses.isFenced(key)) {
            return Verdict.FENCED;
        }
        if (cluster.roots().stream().limit(1).noneMatch(root -> root.key().equals(key))) {
            return Verdict.NOT_PRIMARY;
        }
        Member server = foundMember.get();
        if (server.instance().map(Instance::isReadOnly).orElse(true)) {
            return Verdict.READ_ONLY;
        }
        if (!server.isLastCheckValid()
                && (!hasQuorum || cluster.replicasOf(key).stream().noneMatch(ProxyCheck::isConnected))) {
            return Verdict.UNREACHABLE;
        }
        return hasQuorum || hasConnectedReplicas(server) ? Verdict.OK : Verdict.NO_QUORUM;
    }

    /**
     * Whether the proxy should send reads to the replica. A configured delay counts as lag, and each intermediate
     * source above the replica must also be within the lag limit.
     */
    public Verdict checkReplica(InstanceKey key, Duration maxLag) {
        Optional<Member> foundMember = cluster.member(key);
        if (foundMember.isEmpty()) {
            return Verdict.NOT_IN_CLUSTER;
        }
        if (foundMember.get().hasOwnDowntimeAt(now)) {
            return Verdict.DOWNTIMED;
        }
        InstanceKey primary =
                cluster.roots().stream().map(Member::key).findFirst().orElse(key);
        Optional<Member> next = foundMember.filter(member -> !key.equals(primary));
        for (int hops = 0; next.isPresent() && hops < cluster.members().size(); hops++) {
            Member server = next.get();
            if (statuses.isFenced(server.key())) {
                return Verdict.FENCED;
            }
            if (server.key().equals(primary)) {
                return hasQuorum || hasConnectedReplicas(server) ? Verdict.OK : Verdict.NO_QUORUM;
            }
            Verdict verdict = checkReplication(server, maxLag);
            if (verdict != Verdict.OK) {
                return verdict;
            }
            next = cluster.sourceOf(server.key());
        }
        return Verdict.NOT_REPLICATING;
    }

    private static Verdict checkReplication(Member replica, Duration maxLag) {
        if (!replica.isLastCheckValid()) {
            return Verdict.UNREACHABLE;
        }
        if (!replica.isReplicating()) {
            return Verdict.NOT_REPLICATING;
        }
        boolean isDelayed = replica.instance()
                .filter(server -> server.configuredDelay().compareTo(maxLag) > 0)
                .isPresent();
        return !isDelayed && replica.lag().fold(lag -> lag.compareTo(maxLag) <= 0, () -> false)
                ? Verdict.OK
                : Verdict.LAGGING;
    }

    /**
     * Whether replicas still replicate from the primary. A node without a Raft quorum uses this as evidence that no
     * failover has happened. Replicas in the primary's data center could be isolated along with the primary, so they
     * count only if no other data center has a replica. In that case all replicas must be reachable.
     */
    private boolean hasConnectedReplicas(Member primary) {
        List<Member> replicas = cluster.members().stream()
                .filter(member -> !member.key().equals(primary.key()))
                .toList();
        List<Member> remoteReplicas = replicas.stream()
                .filter(member -> !member.location()
                        .dataCenter()
                        .equals(primary.location().dataCenter()))
                .toList();
        return primary.isLastCheckValid()
                && (remoteReplicas.isEmpty()
                        ? replicas.stream().allMatch(Member::isLastCheckValid)
                                && replicas.stream().anyMatch(ProxyCheck::isConnected)
                        : remoteReplicas.stream().anyMatch(ProxyCheck::isConnected));
    }

    private static boolean isConnected(Member replica) {
        return replica.isLastCheckValid()
                && replica.instance()
                        .flatMap(Instance::channel)
                        .filter(channel -> channel.ioThread().isRunning())
                        .isPresent();
    }
}
