package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sets {@code gtid_purged} and starts replication. This completes a removal of errant GTIDs ({@link ForgetErrant}) that
 * was interrupted after it had deleted the binary logs.
 *
 * @param kept the GTIDs to restore, which were saved before the reset
 */
public record RestoreHistory(InstanceKey key, OracleGtidSet kept) implements SingleServerOperation {

    @Override
    public String name() {
        return "gtid-errant-reset-master";
    }

    @Override
    public String describe() {
        return "set gtid_purged on " + key + " to " + kept.toLine();
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .check(this::checkNothingExecuted)
                .plan(this::restore);
    }

    private Optional<Refusal> checkNothingExecuted(Instance instance) {
        if (!instance.gtid().supportsOracleGtid()) {
            return Optional.of(Refusal.of(RefusalCode.NO_GTID, key + " does not use MySQL GTIDs"));
        }
        String executed = instance.executedGtids().map(GtidSet::toLine).orElse(null);
        if (executed == null) {
            return Optional.of(Refusal.of(RefusalCode.NO_GTID, "the executed GTID set of " + key + " is unknown"));
        }
        return executed.isEmpty()
                ? Optional.empty()
                : Optional.of(Refusal.of(
                        RefusalCode.WRONG_STATE,
                        key + " already has a GTID history, which will not be replaced: it has executed " + executed));
    }

    private PlanningResult restore(Instance instance) {
        List<Step> steps = new ArrayList<>();
        steps.add(new BinlogStep.SetPurged(key, kept));
        instance.channel()
                .ifPresent(channel -> steps.add(new Step.StartReplication(key, channel.name(), Threads.BOTH)));
        return SingleServerPlans.ready("Restore the GTID history of " + key, key, steps, List.of());
    }
}
