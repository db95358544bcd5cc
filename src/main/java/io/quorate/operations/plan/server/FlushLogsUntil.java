package io.quorate.operations.plan.server;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import java.util.List;

/**
 * Makes a server begin new binary logs until it writes to that file, so that the names of two servers' files agree.
 *
 * @param file such as {@code mysql-bin.000017}
 */
public record FlushLogsUntil(InstanceKey key, String file) implements Operation {

    @Override
    public String name() {
        return "flush-binary-logs";
    }

    @Override
    public String describe() {
        return "flush the binary logs of " + key + " until it writes " + file;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.live(key).then(BinaryLogChecks::logging).plan(instance -> flush(instance, situation));
    }

    private Planned flush(Instance instance, Situation situation) {
        BinlogCoordinates written = instance.binaryLog().coordinates();
        BinlogCoordinates wanted = BinlogCoordinates.binary(file, written.position());
        boolean isToCome = wanted.equals(written) || wanted.follows(written);
        long times = wanted.number() - written.number();
        if (!isToCome || times > Integer.MAX_VALUE) {
            return Planned.Refusal.of(
                            RefusalCode.BAD_ARGUMENT,
                            "'" + file + "' is not a later binary log of " + key + ", which writes " + written.file())
                    .because(Cause.EARLIER_BINARY_LOG.of(file));
        }
        return new FlushLogs(key, (int) times).plan(situation);
    }
}
