package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;

/**
 * Rotates a server's binary log.
 *
 * @param times the number of rotations; 0 does nothing
 */
public record FlushLogs(InstanceKey key, int times) implements SingleServerOperation {

    /** Prevents a typing mistake from filling the disk with empty files. */
    private static final int MAX_FLUSHES = 1000;

    @Override
    public String name() {
        return "flush-binary-logs";
    }

    @Override
    public String describe() {
        return "flush the binary logs of " + key + (times == 1 ? "" : " " + times + " times");
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        if (times < 0 || times > MAX_FLUSHES) {
            return PlanningResult.Refusal.of(
                    RefusalCode.BAD_ARGUMENT,
                    "Cannot flush the binary logs " + times + " times: the count must be between 0 and " + MAX_FLUSHES);
        }
        return planContext
                .requireReachable(key)
                .then(BinaryLogChecks::requireBinaryLog)
                .plan(this::flush);
    }

    private PlanningResult flush(Instance instance) {
        return times == 0
                ? SingleServerPlans.noChange()
                : SingleServerPlans.ready(
                        "Flush the binary logs of " + instance.key(), key, new BinlogStep.FlushBinaryLogs(key, times));
    }
}
