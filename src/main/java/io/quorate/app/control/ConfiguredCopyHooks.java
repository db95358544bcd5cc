package io.quorate.app.control;

import io.quorate.adapters.hooks.DataCopy;
import io.quorate.adapters.hooks.HookOutcome;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.control.act.operations.run.CopyHooks;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.ErasePermit;
import java.util.List;
import java.util.Optional;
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
    public Optional<String> run(Provisioning operation, ErasePermit target, InstanceKey donor, String copyId) {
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
        // A hook that is still running, or whose failure is to be ignored, has not produced a usable copy either.
        return outcomes.isEmpty()
                ? Optional.of("CopyProcesses is empty")
                : outcomes.stream()
                        .filter(outcome ->
                                !outcome.isSuccess() || outcome.hook().isAsynchronous())
                        .findFirst()
                        .map(HookOutcome::describe);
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
