package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.ErasePermit;

/** The {@code CopyProcesses} hooks, which copy data to a server that has no clone plugin. */
public interface CopyHooks {

    boolean areConfigured(Provisioning operation);

    /**
     * Returns when all hooks have succeeded.
     *
     * @param target the server as the erasure gate has just seen it
     * @param copyId the same for every attempt of one copy
     */
    void run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId) throws StepFailure;
}
