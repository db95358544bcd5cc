package io.quorate.control.act.recovery.run;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.config.hooks.HookPoint;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * The part of a recovery that works on servers. There is one implementation for each kind of recovery. An instance runs
 * only once.
 */
public interface Procedure {

    /**
     * Checks, without contacting a server, whether the recovery can succeed. Returns the failed result if it cannot, or
     * empty to continue.
     */
    default Optional<RecoveryRecord.Result> refusal() {
        return Optional.empty();
    }

    /** The hooks that run, in this order, before {@link #run}. Each can veto the recovery. */
    default List<HookPoint> preHooks() {
        return List.of(HookPoint.PRE_FAILOVER);
    }

    /** The values to pass to the hooks at the given hook point, which is one of the {@link #preHooks}. */
    default HookContext hookValues(HookPoint point, HookContext context) {
        return context;
    }

    /** Blocks until the work has ended. */
    ProcedureResult run();

    /**
     * Fails the recovery for an external reason, such as a hook's veto. Records the reason and returns the failed
     * result.
     */
    RecoveryRecord.Result failed(String reason);

    /** @param mayContinue objects if the procedure had to stop: leadership was lost, or the recovery was cancelled */
    record ProcedureResult(RecoveryRecord.Result result, Verdict mayContinue) {}
}
