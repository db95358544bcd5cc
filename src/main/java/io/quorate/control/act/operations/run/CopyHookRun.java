package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import java.util.Optional;

/** Copies the donor with the {@link CopyHooks}. The donor's GTIDs on the server prove the copy. */
final class CopyHookRun extends RejoinRun {

    CopyHookRun(Parts parts) {
        super(parts, Phase.HOOKS, Discard.Method.COPY_HOOKS);
    }

    @Override
    Optional<Refusal> checkPlan() {
        return services.copyHooks().areConfigured(operation) ? super.checkPlan() : Optional.of(missingHooks(operation));
    }

    static Refusal missingHooks(Provisioning copy) {
        return new Refusal(
                RefusalCode.CANNOT_REPLICATE,
                copy.server() + " has no clone plugin, and no hook is configured to copy the data",
                "set CopyProcesses");
    }

    /** The hooks may find that an earlier attempt has finished the copy, which is then older than the donor's data. */
    @Override
    Baseline baseline() throws ServerException, StepFailure {
        Optional<PendingCopy> earlier = gate.erasure().earlierAttempt();
        return earlier.isPresent()
                ? earlier.get().baseline()
                : Baseline.of(writers.to(donor)
                        .readStatus()
                        .executed()
                        .orElseThrow(() -> new StepFailure("the GTID set of " + donor + " is unknown")));
    }

    @Override
    public void runCopyHooks(Instance target) throws ServerException, StepFailure {
        PendingCopy copy = tracker.current().orElseThrow();
        try {
            services.copyHooks()
                    .run(
                            operation,
                            ErasePermit.of(target),
                            donor,
                            copy.request().id());
        } catch (StepFailure failure) {
            throw new StepFailure("the server's data may be incomplete: " + failure.reason());
        }
        ServerWriter server = writers.to(operation.server());
        server.close();
        if (server.readStatus().executed().filter(copy::hasDonorsTransactions).isEmpty()) {
            throw new StepFailure("the hooks succeeded, but the server lacks transactions of " + donor
                    + "; a hook must restore the data and its GTID position");
        }
        // The next leader could not tell a finished copy from a server that someone else has attached.
        Commits.require(tracker.recordPhase(Phase.ATTACHING), "");
    }
}
