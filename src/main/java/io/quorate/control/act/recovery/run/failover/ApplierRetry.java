package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Restarts the SQL threads that a lock conflict stops during a failover, so that their relay logs are not given up. */
final class ApplierRetry {

    private static final int MAX_RESTARTS = 2;

    private final RecoveryContext context;
    private final FailoverState state;
    private final Map<InstanceKey, Integer> restarts = new HashMap<>();

    ApplierRetry(RecoveryContext context, FailoverState state) {
        this.context = context;
        this.state = state;
    }

    /** Returns whether the replicas must be read again. */
    boolean run() throws FailoverAborted {
        List<ServerSteps> steps = new ArrayList<>();
        for (ReplicaPosition position : state.measurement.positions().values()) {
            InstanceKey key = position.key();
            Optional<ReplicationChannel> channel = restartableChannel(position);
            if (channel.isPresent() && restarts.merge(key, 1, Integer::sum) <= MAX_RESTARTS) {
                steps.add(ServerSteps.of(
                        key,
                        ServerSteps.FailurePolicy.REPORT_ONLY,
                        new Step.StartReplication(key, channel.get().name(), Step.Threads.SQL)));
            }
        }
        if (steps.isEmpty()) {
            return false;
        }
        FailoverAborted.throwIfInterrupted(
                context.run(Plan.of(new Stage("Restart the SQL threads after a lock conflict", steps)))
                        .mayContinue());
        return true;
    }

    /** An error from before the failure stays, because {@code readiness} has counted on it. */
    private Optional<ReplicationChannel> restartableChannel(ReplicaPosition position) {
        return state.failure
                .topology()
                .instance(position.key())
                .flatMap(Instance::channel)
                .filter(before -> !before.sqlError().isPresent())
                .map(position::channel)
                .filter(channel -> !channel.sqlThread().isRunning()
                        && channel.sqlError().isLockConflict()
                        && !channel.wouldPurgeRelayLogs());
    }
}
