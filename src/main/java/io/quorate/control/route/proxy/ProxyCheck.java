package io.quorate.control.route.proxy;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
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
        DOWNTIMED,
        INCOMPLETE_DATA,
        OFFLINE_MODE;

        private static Verdict of(Condition condition) {
            return switch (condition) {
                case FENCED -> FENCED;
                case NEVER_PROBED, UNREACHABLE -> UNREACHABLE;
                case NOT_REPLICATING -> NOT_REPLICATING;
                case LAGGING -> LAGGING;
                case DOWNTIMED, MAINTENANCE -> DOWNTIMED;
                case OFFLINE_MODE -> OFFLINE_MODE;
                default -> INCOMPLETE_DATA;
            };
        }

        /** Whether changes do not arrive in time, on the server and on all its replicas. */
        private boolean isStale() {
            return this == UNREACHABLE || this == NOT_REPLICATING || this == LAGGING;
        }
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
        if (obstacles(foundMember.get(), maxLag).contains(Verdict.DOWNTIMED)) {
            return Verdict.DOWNTIMED;
        }
        InstanceKey primary = cluster.primary().map(Member::key).orElse(key);
        Optional<Member> next = foundMember.filter(member -> !key.equals(primary));
        for (int hops = 0; next.isPresent() && hops < cluster.members().size(); hops++) {
            Member server = next.get();
            if (server.key().equals(primary) && !statuses.isFenced(primary)) {
                return hasQuorum || hasConnectedReplicas(server) ? Verdict.OK : Verdict.NO_QUORUM;
            }
            for (Verdict obstacle : obstacles(server, maxLag)) {
                if (hops == 0 || obstacle.isStale() || obstacle == Verdict.FENCED) {
                    return obstacle;
                }
            }
            next = cluster.sourceOf(server.key());
        }
        return Verdict.NOT_REPLICATING;
    }

    /**
     * Whether a proxy that can send the reads to another server should avoid this one, however current its data is.
     */
    public boolean isWithdrawn(Member server) {
        return verdict(server).reasons(Use.READS).stream()
                .anyMatch(reason -> !Verdict.of(reason.condition()).isStale());
    }

    private List<Verdict> obstacles(Member server, Duration maxLag) {
        return verdict(server).withMaxLag(maxLag).obstacles(Use.READS).stream()
                .map(reason -> Verdict.of(reason.condition()))
                .toList();
    }

    private ServerVerdict verdict(Member server) {
        return ServerVerdict.of(server, cluster, now)
                .withPrimary(cluster.primary().orElse(server))
                .withStatus(statuses.of(server.key()));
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
                && replica.channel()
                        .filter(channel -> channel.ioThread().isRunning())
                        .isPresent();
    }
}
