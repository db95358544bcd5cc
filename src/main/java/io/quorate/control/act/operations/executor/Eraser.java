package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;

/** What the executor needs to run a {@link io.quorate.control.act.operations.plan.DestructiveStep}. Methods block. */
public interface Eraser {

    /** For plans that must not delete anything. */
    Eraser NONE = () -> Checked.refused(RefusalCode.WRONG_STATE, "this plan has no permission to delete data");

    /** Passes a new reading through the erasure gate. The value is the server as the gate has just seen it. */
    Checked<Instance> admit();

    /**
     * Returns when the server has a usable copy.
     *
     * @param server the result of {@link #admit}
     */
    default void runCopyHooks(Instance server) throws ServerException, StepFailure {
        throw new StepFailure("this plan cannot run hooks");
    }

    default RewindCalls.Journal rewind() throws StepFailure {
        throw new StepFailure("this plan cannot rewind a server");
    }
}
