package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.control.act.operations.executor.ReplyTimeout;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import java.util.List;

/** Reads the positions of a failed primary's replicas without stopping them. */
final class ReplicaReader {

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;

    ReplicaReader(RecoveryContext context, DeadPrimaryPlanner planner) {
        this.context = context;
        this.planner = planner;
    }

    /**
     * Reads the replicas' positions. An asynchronous replica that does not reply is skipped after a few seconds. A
     * semi-sync replica gets the whole statement timeout, because it may hold the only copy of an acknowledged commit.
     */
    Measurement read(PrimaryFailure failure) {
        Plan readPlan = planner.planPositionReads(failure);
        boolean usesSemiSync = semiSyncOf(failure, failure.failed()).sourceEnabled();
        List<ServerGateway> asyncReplicas = readPlan.servers().stream()
                .filter(replica ->
                        !usesSemiSync || !semiSyncOf(failure, replica).mayAcknowledge())
                .sorted()
                .map(context.connections()::to)
                .toList();
        try (ReplyTimeout replyTimeout = ReplyTimeout.watch(asyncReplicas, context.tasks())) {
            return Measurements.of(context.run(readPlan));
        }
    }

    private static SemiSync semiSyncOf(PrimaryFailure failure, InstanceKey server) {
        return failure.topology()
                .member(server)
                .flatMap(Member::instance)
                .map(Instance::semiSync)
                .orElse(SemiSync.NONE);
    }
}
