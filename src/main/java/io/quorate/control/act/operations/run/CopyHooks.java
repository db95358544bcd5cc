package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.ErasePermit;
import java.util.Optional;

/** The {@code CopyProcesses} hooks, which copy data to a server that has no clone plugin. */
public interface CopyHooks {

    CopyHooks NONE = new CopyHooks() {
        @Override
        public boolean areConfigured(Provisioning operation) {
            return false;
        }

        @Override
        public Optional<String> run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId) {
            return Optional.of("CopyProcesses is empty");
        }
    };

    boolean areConfigured(Provisioning operation);

    /**
     * Blocks until the hooks have ended. Returns why they failed; empty on success.
     *
     * @param target the server as the erasure gate has just seen it
     * @param copyId the same for every attempt of one copy
     */
    Optional<String> run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId);
}
