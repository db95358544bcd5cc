package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.RewindCalls;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.erase.RewindRules;
import io.quorate.control.act.operations.plan.provision.PendingCopy.Phase;
import io.quorate.model.Instance;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The destructive step of a rewind. Until the rows are undone, the server's binary log shows what is left to do. That log is
 * deleted only once the rewind's record shows it instead.
 */
record RewindRun(Rewinding.Writer server, Reversal reversal, RewindRules rules, CopyTracker tracker) {

    /** Returns the reason for a failure. Blocks. */
    Optional<String> run(Supplier<Checked<Instance>> gate) throws ServerException {
        Optional<Refusal> refusal = gate.get().refusal();
        if (refusal.isEmpty()) {
            refusal = undo();
        }
        Optional<String> failure = refusal.map(Refusal::message)
                .or(() -> tracker.recordPhase(Phase.RESETTING))
                .or(() -> rules.ownProof().flatMap(tracker::dropProof))
                .or(() -> gate.get().refusal().map(Refusal::message));
        if (failure.isPresent()) {
            return failure;
        }
        server.resetBinaryLogs(reversal);
        return RewindCalls.restoreGtids(server, reversal.target());
    }

    private Optional<Refusal> undo() throws ServerException {
        Optional<Irreversible> obstacle = Optional.empty();
        try {
            obstacle = server.undo(reversal);
        } finally {
            if (obstacle.isEmpty()) {
                tracker.onDataMayHaveChanged();
            }
        }
        return obstacle.map(rules::refusal);
    }
}
