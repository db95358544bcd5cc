package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplyTimeout;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the positions of a failed primary's replicas without stopping them. */
final class ReplicaReader {

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;

    ReplicaReader(RecoveryContext context, DeadPrimaryPlanner planner) {
        this.context = context;
        this.planner = planner;
    }

    /**
     * A replica that does not reply is skipped after a few seconds. It gets the whole statement timeout only if it may hold the only
     * copy of an acknowledged commit.
     */
    Measurement read(PrimaryFailure failure) {
        Plan readPlan = planner.planPositionReads(failure);
        List<ServerGateway> replicas = readPlan.servers().stream()
                .sorted()
                .map(context.connections()::to)
                .toList();
        Set<InstanceKey> answered = ConcurrentHashMap.newKeySet();
        try (ReplyTimeout replyTimeout = ReplyTimeout.watch(
                () -> replicas.stream()
                        .filter(replica -> !mayHoldOnlyCopy(failure, replica.key(), answered))
                        .toList(),
                context.tasks())) {
            return Measurements.of(context.runWithListener(readPlan, step -> {
                if (step.outcome().isSuccessful()) {
                    answered.add(step.step().key());
                }
            }));
        }
    }

    private boolean mayHoldOnlyCopy(PrimaryFailure failure, InstanceKey replica, Set<InstanceKey> answered) {
        return semiSyncOf(failure, failure.failed()).sourceEnabled()
                && semiSyncOf(failure, replica).mayAcknowledge()
                && !failure.neededAcknowledgementFrom(context.policy(), other -> answered.contains(other.key()));
    }

    private static SemiSync semiSyncOf(PrimaryFailure failure, InstanceKey server) {
        return failure.topology().instance(server).map(Instance::semiSync).orElse(SemiSync.NONE);
    }
}
