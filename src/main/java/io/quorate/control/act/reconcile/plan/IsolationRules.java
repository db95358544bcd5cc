package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * During a network partition, an isolated Quorate node may set a primary read-only. These rules decide whether to make
 * that primary writable again once the partition heals.
 */
public final class IsolationRules {

    public enum Decision {
        /** The server or its cluster has changed since the fence, so only an operator may make it writable. */
        OBSOLETE,
        /** No member in another data center answers yet. */
        WAIT,
        MAKE_WRITABLE
    }

    private IsolationRules() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.record()
                .get(IsolationFence.class)
                .flatMap(fence -> facts.topology().flatMap(cluster -> nextRepair(facts, fence, cluster)));
    }

    private static Optional<ServerRepair> nextRepair(ServerFacts facts, IsolationFence fence, Topology cluster) {
        InstanceKey key = facts.key();
        if (facts.statuses().isFenced(key)) {
            // A failover replaced the server, so the ordinary fence applies.
            return Optional.of(facts.removal(IsolationFence.class));
        }
        boolean isAvailable = !facts.isInMaintenance()
                && cluster.member(key).filter(Member::isLastCheckValid).isPresent();
        return isAvailable && !mayHaveBeenReplaced(facts.state(), key, cluster)
                ? Optional.of(new ServerRepair.EndIsolationFence(key, fence, cluster))
                : Optional.empty();
    }

    /**
     * Whether a failover may have replaced the primary or may be about to. This is also true after an abandoned
     * failover, until Quorate has checked whether the candidate was promoted and has resolved the primary's status.
     */
    public static boolean mayHaveBeenReplaced(ReplicatedState state, InstanceKey primary, Topology cluster) {
        return state.serverStatuses()
                        .of(primary)
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()
                || Claims.recoveryIn(state, cluster).isPresent();
    }

    /**
     * The servers to probe before the primary is made writable. Includes the cluster's recorded members, because a
     * replica that an operator has promoted manually is no longer in the topology.
     */
    public static List<InstanceKey> otherServers(ReplicatedState state, InstanceKey primary, Topology cluster) {
        return Stream.concat(
                        cluster.members().stream().map(Member::key),
                        state.clusters().findByNameOrMember(cluster.name()).stream()
                                .flatMap(entry -> entry.members().stream()))
                .distinct()
                .filter(other -> !other.equals(primary))
                .toList();
    }

    /** @param otherServers fresh probes of the {@link #otherServers} that answer */
    public static Decision decision(
            ServerRepair.EndIsolationFence repair, Instance server, List<Instance> otherServers) {
        Topology cluster = repair.cluster();
        boolean isCoPrimary =
                cluster.member(repair.primary()).filter(Member::isCoPrimary).isPresent();
        if (!repair.fence().isStillValidFor(server)
                || (server.isReplica() && !isCoPrimary)
                || otherServers.stream().anyMatch(other -> isOtherWritablePrimary(other, server))) {
            return Decision.OBSOLETE;
        }
        // A copy, a lost replica and a former primary get their source only once the primary is writable.
        boolean hasRemoteReplica = otherServers.stream()
                .anyMatch(other -> (other.upstream().flatMap(cluster::member).isPresent() || other.isReadOnly())
                        && !other.location()
                                .dataCenter()
                                .equals(server.location().dataCenter()));
        return hasRemoteReplica ? Decision.MAKE_WRITABLE : Decision.WAIT;
    }

    private static boolean isOtherWritablePrimary(Instance other, Instance primary) {
        return !other.isReadOnly()
                && !other.isBinlogServer()
                && (!other.isReplica() || primary.upstream().equals(Optional.of(other.key())));
    }
}
