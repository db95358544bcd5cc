package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicaStall;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Deals with the semi-sync replicas of a lossless primary that {@code STOP REPLICA} cannot stop, because their disk has
 * stalled or an earlier stop hangs. Such a replica is <em>silenced</em>: its I/O thread is killed, which closes the
 * connection even while the thread hangs. The failover then goes on without the replica, provided that the
 * {@link AcknowledgerQuorum} finds all its commits on the successor.
 */
final class StalledAcknowledgers {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final FailoverState state;
    private final Set<InstanceKey> triedReplicas = new HashSet<>();

    StalledAcknowledgers(RecoveryContext context, FailoverState state) {
        this.context = context;
        this.state = state;
    }

    /** A replica whose status was hidden at its last probe may have resumed, and acknowledged commits, since. */
    static Topology probeHidden(RecoveryContext context, Topology topology, InstanceKey primary) {
        List<InstanceKey> hidden = topology.replicasOf(primary).stream()
                .filter(replica -> ReplicaStall.hiddenSince(replica).isPresent())
                .map(Member::key)
                .toList();
        return hidden.isEmpty() ? topology : probe(context, topology, hidden);
    }

    private static Topology probe(RecoveryContext context, Topology topology, List<InstanceKey> replicas) {
        return probe(context, topology, replicas, TIMEOUT);
    }

    /** Uses new connections, because those of the recovery may be waiting for the replica status. */
    static Topology probe(RecoveryContext context, Topology topology, List<InstanceKey> replicas, Duration timeout) {
        try (ServerConnections connections = new ServerConnections(context.gateways())) {
            return new TopologyProbe(connections, context.tasks(), timeout).refresh(topology, replicas);
        }
    }

    /** Call after each freeze. Tries each replica once. */
    void silence() throws FailoverAborted {
        PrimaryFailure failure = state.failure;
        // Without positions from before the freeze, the quorum would take this failover for a forecast, and assume a
        // catch-up.
        if (AcknowledgerQuorum.of(failure, context.policy()).isEmpty()
                || failure.reprobedPositions().isEmpty()) {
            return;
        }
        for (Member replica : failure.topology().replicasOf(failure.failed())) {
            if (SemiSyncCluster.semiSync(replica).mayAcknowledge()
                    && (ReplicaStall.hiddenSince(replica).isPresent() || (cannotStop(replica) && isRedundant(replica)))
                    && triedReplicas.add(replica.key())) {
                silence(replica);
            } else if (hasExitedAfterLeavingPrimary(replica) && triedReplicas.add(replica.key())) {
                context.record(replica.key() + " was stalled, no longer acknowledged commits, and has exited");
                state.failure = state.failure.withSilenced(replica.key());
            }
        }
    }

    /** MySQL can exit when it stops an I/O thread on a full disk. A probe since the primary's death has its last position. */
    private boolean hasExitedAfterLeavingPrimary(Member replica) {
        Topology topology = state.failure.topology();
        InstanceKey primary = state.failure.failed();
        return state.measurement.failures().containsKey(replica.key())
                && replica.isLastCheckValid()
                && hasLeftPrimary(replica)
                && topology.member(primary)
                        .flatMap(failed -> failed.observation().continuity().refusedSince())
                        .flatMap(diedAt -> replica.observation().lastSeen().filter(diedAt::isBefore))
                        .isPresent()
                && isRefusing(probe(context, topology, List.of(replica.key())), replica.key());
    }

    private static boolean isRefusing(Topology topology, InstanceKey server) {
        return topology.member(server)
                .flatMap(member -> member.observation().failure())
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
    }

    /** A thread that is connecting to a hung primary stops after a while, and its replica can then be promoted. */
    private boolean cannotStop(Member replica) {
        boolean isPrimaryRefusing = isRefusing(state.failure.topology(), state.failure.failed());
        ReplicaPosition position = state.measurement.positions().get(replica.key());
        return position != null
                && state.measurement.connectingReplicas().contains(replica.key())
                && (ReplicaStall.of(replica).isPresent()
                        || !state.freeze.hasBlockingAlternative()
                        || (isPrimaryRefusing
                                && (state.blockedReplicas.get(replica.key()) == Blockage.STOP_PENDING
                                        || position.channels().stream()
                                                .anyMatch(channel ->
                                                        channel.ioThread().isRunning()))));
    }

    /** The successor cannot catch up from a silenced replica, so a stopped replica must have received as much. */
    private boolean isRedundant(Member replica) {
        ReplicaPosition position = state.measurement.positions().get(replica.key());
        return position != null
                && state.measurement.positions().values().stream()
                        .filter(other -> !state.measurement.connectingReplicas().contains(other.key()))
                        .anyMatch(other -> state.failure.hasReceivedAllOf(other, position));
    }

    private void silence(Member replica) throws FailoverAborted {
        InstanceKey key = replica.key();
        // The thread must be started again, whichever server is the primary in the end.
        context.intent().addUnread(key, state.failure.failed());
        context.intent().proposeAdditions();
        FailoverAborted.throwIfInterrupted(context.intent().awaitCommit());
        FailoverAborted.throwIfInterrupted(context.guard().check());
        context.noteChangeOf(key);
        try (ServerWriter server = context.openWriter(key, TIMEOUT)) {
            if (!server.clients().killReceiver() && !hasLeftPrimary(replica)) {
                context.record("the I/O thread of " + key + " could not be killed. Quorate's account needs"
                        + " CONNECTION_ADMIN and, on MySQL, SYSTEM_USER and the performance schema");
                return;
            }
            server.setSemiSyncReplica(false);
        } catch (ServerException e) {
            context.record("failed to end the connection of " + key + ": " + e.getMessage());
            return;
        }
        context.record(key + " cannot be stopped; ended its connection, so that it acknowledges no further commit");
        state.failure = state.failure.withSilenced(key).withTopology(probeAfterKill(key));
        state.measurement = state.measurement.withFailure(key, "its replication is stalled and cannot be stopped");
    }

    /** The record drops a stalled replica only after the primary has closed its connection. */
    private boolean hasLeftPrimary(Member replica) {
        return ReplicaStall.stopsReceiverOf(replica)
                && state.failure
                        .topology()
                        .member(state.failure.failed())
                        .flatMap(Acknowledgers::of)
                        .filter(record -> !record.servers().contains(replica.key()))
                        .isPresent();
    }

    /** Only a probe after the kill covers every acknowledgement. The first one can hang, and the second then shows why. */
    private Topology probeAfterKill(InstanceKey key) {
        Topology probed = probe(context, state.failure.topology(), List.of(key));
        Member replica = probed.member(key).orElseThrow();
        return replica.isLastCheckValid() || ReplicaStall.hiddenSince(replica).isPresent()
                ? probed
                : probe(context, probed, List.of(key));
    }
}
