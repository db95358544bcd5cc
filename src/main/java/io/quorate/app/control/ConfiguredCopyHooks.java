package io.quorate.app.control;

import io.quorate.adapters.hooks.DataCopy;
import io.quorate.adapters.hooks.HookOutcome;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.control.act.operations.run.CopyHooks;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.ErasePermit;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the copy hooks of the cluster that the server joins. */
record ConfiguredCopyHooks(RecoveryServices services, LiveConfiguration configuration, ReadModel readModel)
        implements CopyHooks {

    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredCopyHooks.class);

    @Override
    public boolean areConfigured(Provisioning operation) {
        return configuration.current().hasHooks(HookPoint.COPY, hookSet(operation));
    }

    @Override
    public void run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId) throws StepFailure {
        DataCopy copy = new DataCopy(
                copyId,
                operation.server(),
                donor,
                operation.options().maxBandwidth(),
                target.serverId(),
                target.gtids());
        List<HookOutcome> outcomes = services.hooks()
                .forHookSet(hookSet(operation))
                .run(HookPoint.COPY, copy, event -> LOG.info("{}", event.describe()))
                .outcomes();
        if (outcomes.isEmpty()) {
            throw new StepFailure("CopyProcesses is empty");
        }
        for (HookOutcome outcome : outcomes) {
            // A hook that is still running, or whose failure is to be ignored, has not produced a usable copy either.
            if (!outcome.isSuccess() || outcome.hook().isAsynchronous()) {
                throw new StepFailure(outcome.describe());
            }
        }
    }

    private String hookSet(Provisioning operation) {
        String cluster = readModel
                .view()
                .clusterOf(operation.below())
                .map(view -> view.topology().name())
                .orElse(operation.below().toString());
        return services.policies().of(cluster).hookSet();
    }
}
