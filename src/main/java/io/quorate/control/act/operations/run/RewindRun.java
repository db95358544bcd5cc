package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.executor.RewindCalls;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.plan.erase.RewindRules;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import java.util.Optional;

/** Keeps the record of a rewind in step with its destructive step. */
record RewindRun(Reversal reversal, RewindRules rules, CopyTracker tracker) implements RewindCalls.Journal {

    @Override
    public String explain(Irreversible obstacle) {
        return rules.refusal(obstacle).message();
    }

    @Override
    public void onRowsMayHaveChanged() {
        tracker.onDataMayHaveChanged();
    }

    @Override
    public void recordUndo() throws StepFailure {
        Optional<String> failure = tracker.recordPhase(PendingCopy.Phase.RESETTING)
                .or(() -> rules.ownProof().flatMap(tracker::dropProof));
        if (failure.isPresent()) {
            throw new StepFailure(failure.get());
        }
    }
}
