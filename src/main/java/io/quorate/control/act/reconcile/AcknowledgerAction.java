package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.control.act.operations.executor.ClaimGuard;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Lets one replica acknowledge the commits of an unreachable primary, in the order that {@link DurabilityAction} keeps. Blocks. */
record AcknowledgerAction(
        RecoveryServices services,
        ForcedReconnects reconnects,
        DurabilitySchedule schedule,
        ServerRepair.RestoreAcknowledger repair,
        LeaderLease lease) {

    void run(Consumer<Set<InstanceKey>> probeNow) {
        InstanceKey primary = repair.channel().source();
        if (!schedule.tryStart(primary, /* canWait= */ false, services.tasks().instant())) {
            return;
        }
        try {
            InstanceKey key = repair.replica();
            if (addToRecord(primary)
                    && enableSemiSync(primary)
                    && reconnects.mayStart(key, primary, ForcedReconnects.Purpose.REPAIR)) {
                RepairAudit.record(
                        services, "durability", key, "Enabled semi-sync on " + key + ", whose primary is unreachable");
                reconnects.start(
                        key,
                        repair.channel(),
                        ForcedReconnects.Purpose.REPAIR,
                        services.tasks().instant(),
                        ended -> probeNow.accept(Set.of(key)));
            }
        } finally {
            schedule.end(primary, services.tasks().instant());
        }
    }

    private boolean addToRecord(InstanceKey primary) {
        return services.log()
                .state()
                .recordOf(primary)
                .get(Acknowledgers.class)
                .map(record -> new PutEntry(primary, Optional.of(record), record.plus(List.of(repair.replica()))))
                .filter(change ->
                        services.tasks().await(services.log().propose(change)).isDone())
                .isPresent();
    }

    private boolean enableSemiSync(InstanceKey primary) {
        InstanceKey key = repair.replica();
        StepGuard guard = lease.and(ClaimGuard.unlessRecovering(services.log(), key))
                .and(ClaimGuard.unlessRecovering(services.log(), primary));
        Plan plan = Plan.of(Stage.of(
                "Let " + key + " acknowledge",
                ServerSteps.of(
                        key,
                        ServerSteps.FailurePolicy.ABORT,
                        new Step.SetSemiSync(key, Step.SetSemiSync.Side.REPLICA, true))));
        try (ServerWriters writers = services.writers(WriteClaim.Kind.REPAIR, Acknowledgers.TAG, lease, guard)) {
            return new PlanExecutor(writers, services.tasks(), new LoweredTimeouts(services.log(), services.tasks()))
                    .run(plan, guard, step -> {})
                    .ranToCompletion();
        }
    }
}
