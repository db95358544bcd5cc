package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;

/**
 * Rotates a server's binary log until the given file is current, for example to match the file name of another
 * server.
 *
 * @param file a name such as {@code mysql-bin.000017}
 */
public record FlushLogsUntil(InstanceKey key, String file) implements SingleServerOperation {

    @Override
    public String name() {
        return "flush-binary-logs";
    }

    @Override
    public String describe() {
        return "flush the binary logs of " + key + " until it writes " + file;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .then(BinaryLogChecks::requireBinaryLog)
                .plan(instance -> flush(instance, planContext));
    }

    private PlanningResult flush(Instance instance, PlanContext planContext) {
        BinlogCoordinates current = instance.binaryLog().coordinates();
        BinlogCoordinates target = BinlogCoordinates.binary(file, current.position());
        boolean isCurrentOrLater = target.equals(current) || target.isAfter(current);
        long flushCount = target.fileNumber() - current.fileNumber();
        if (!isCurrentOrLater || flushCount > Integer.MAX_VALUE) {
            return PlanningResult.Refusal.of(
                            RefusalCode.BAD_ARGUMENT,
                            "'" + file + "' is not a later binary log of " + key + ", whose current binary log is "
                                    + current.file())
                    .because(Cause.EARLIER_BINARY_LOG.of(file));
        }
        return new FlushLogs(key, (int) flushCount).plan(planContext);
    }
}
