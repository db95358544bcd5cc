package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.copy.ErasePermit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Services without hooks, in which every caller has every right. */
public final class TestOperationServices {

    private static final CopyHooks NO_COPY_HOOKS = new CopyHooks() {
        @Override
        public boolean areConfigured(Provisioning operation) {
            return false;
        }

        @Override
        public void run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId) {
            throw new AssertionError("no copy hook is configured");
        }
    };

    private TestOperationServices() {}

    public static OperationServices of(
            String node,
            ReplicatedLog log,
            ServerGateways gateways,
            OperationServices.View view,
            OperationServices.Refresher refresher,
            Supplier<OperationPolicy> policy,
            Tasks tasks) {
        return new OperationServices(
                node,
                log,
                gateways,
                view,
                refresher,
                policy,
                tasks,
                new EquivalenceRegistry(),
                (_, _) -> CompletableFuture.completedFuture(null),
                NO_COPY_HOOKS,
                () -> "",
                (_, _) -> Verdict.allowed());
    }
}
