package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.util.List;

/**
 * Checks that the replicas are still frozen after a slow catch-up or hook. A replica that restarts connects to the old primary
 * by itself, and can acknowledge commits that the candidate lacks. Its planned move would then discard them. So can a semi-sync
 * replica that was unreachable at the diagnosis or at the freeze, and has returned.
 */
final class FreezeRecheck {

    /** A server needs longer than this to restart. */
    private static final Duration FREEZE_VALIDITY = Duration.ofSeconds(1);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** Short, because a replica that is still unreachable delays the failover by this time. */
    private static final Duration RETURN_TIMEOUT = Duration.ofMillis(500);

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;
    private final Deadline validity;

    /** Call right after the freeze. */
    FreezeRecheck(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state) {
        this.context = context;
        this.planner = planner;
        this.state = state;
        this.validity = context.tasks().deadline(FREEZE_VALIDITY);
    }

    /** False if the failover must freeze the replicas and choose again. */
    boolean holds(InstanceKey candidate) throws FailoverAborted {
        return !validity.isExpired() || (!addReturnedAcknowledgers() && areStillFrozen(candidate));
    }

    /** Returns whether the freeze has grown. */
    private boolean addReturnedAcknowledgers() throws FailoverAborted {
        Topology topology = state.failure.topology();
        List<InstanceKey> missing = topology.replicasOf(state.failure.failed()).stream()
                .filter(replica -> SemiSyncCluster.semiSync(replica).mayAcknowledge() && isMissing(replica))
                .map(Member::key)
                .toList();
        if (missing.isEmpty()) {
            return false;
        }
        Topology probed = StalledAcknowledgers.probe(context, topology, missing, RETURN_TIMEOUT);
        List<Observation> returned = probed.replicasOf(state.failure.failed()).stream()
                .filter(replica -> missing.contains(replica.key()) && replica.isLastCheckValid())
                .filter(replica -> !state.measurement.failures().containsKey(replica.key()) || mayReceive(replica))
                .map(Member::observation)
                .toList();
        if (returned.isEmpty()) {
            return false;
        }
        for (Observation replica : returned) {
            if (!state.returnedReplicas.add(replica.key())) {
                throw new FailoverAborted(
                        FailoverAborted.Undo.RESTORE_WRITES,
                        replica.key() + " cannot be stopped, and may acknowledge commits of " + state.failure.failed()
                                + "; stop its replication or shut it down, then run the failover again");
            }
            state.measurement = state.measurement.withoutFailure(replica.key());
            context.record(replica.key() + " is reachable again; choosing again");
        }
        PrimaryFailure failure = state.failure.withTopology(IndirectReplicas.replacing(topology, returned));
        state.growFreeze(failure, planner.freeze(failure));
        return true;
    }

    /** A silenced replica acknowledges nothing, and an abandoned candidate may no longer be a replica. */
    private boolean isMissing(Member replica) {
        InstanceKey key = replica.key();
        return (!replica.isLastCheckValid() || state.measurement.failures().containsKey(key))
                && !state.failure.silencedReplicas().contains(key)
                && !state.lostCandidates.contains(key);
    }

    /** A replica that has failed twice is left out while it is only trying to connect, because the primary is probably down. */
    private boolean mayReceive(Member replica) {
        return replica.channel()
                .filter(channel -> channel.ioThread() == ThreadState.RUNNING
                        || (channel.ioThread() != ThreadState.STOPPED
                                && !state.returnedReplicas.contains(replica.key())))
                .isPresent();
    }

    private boolean areStillFrozen(InstanceKey candidate) {
        List<InstanceKey> frozen = state.measurement.positions().keySet().stream()
                .filter(key -> !key.equals(candidate)
                        && state.freeze.stoppedReplicas().contains(key)
                        && !state.measurement.connectingReplicas().contains(key))
                .toList();
        List<InstanceKey> resumed = context.probes().probeAll(frozen, PROBE_TIMEOUT).values().stream()
                .filter(this::hasResumed)
                .map(Instance::key)
                .toList();
        resumed.forEach(key -> context.record(key + " has replicated from " + state.failure.failed()
                + " again since it was stopped; choosing again"));
        return resumed.isEmpty();
    }

    private boolean hasResumed(Instance replica) {
        ReplicaPosition frozen = state.measurement.positions().get(replica.key());
        return frozen != null
                && replica.channels().stream()
                        .filter(channel -> channel.source().equals(state.failure.failed()))
                        .anyMatch(channel -> channel.ioThread().isRunning()
                                || channel.readCoordinates()
                                        .isAfter(frozen.channel(channel).readCoordinates()));
    }
}
