package io.quorate.operations.plan.server;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import java.util.List;

/**
 * Makes a server begin new binary logs.
 *
 * @param times how many; 0 does nothing
 */
public record FlushLogs(InstanceKey key, int times) implements Operation {

    /** More would fill a disk with empty files by a slip of the finger. */
    private static final int MOST = 1000;

    @Override
    public String name() {
        return "flush-binary-logs";
    }

    @Override
    public String describe() {
        return "flush the binary logs of " + key + (times == 1 ? "" : " " + times + " times");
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
        if (times < 0 || times > MOST) {
            return Planned.Refusal.of(
                    RefusalCode.BAD_ARGUMENT, "Flushing binary logs " + times + " times: use 0 to " + MOST);
        }
        return situation.live(key).then(BinaryLogChecks::logging).plan(this::flush);
    }

    private Planned flush(Instance instance) {
        return times == 0
                ? OnOneServer.nothing()
                : OnOneServer.ready(
                        "Flush the binary logs of " + instance.key(),
                        key,
                        new Step.Perform(key, new ServerAction.FlushBinaryLogs(times)));
    }
}
