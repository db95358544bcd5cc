package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.StepFailure;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Waits for proposals to the replicated log. */
final class Commits {

    private Commits() {}

    /** A proposal whose outcome is unknown counts as refused. */
    static Outcome await(Tasks tasks, CompletionStage<Outcome> proposal, Duration limit) {
        return tasks.await(
                        proposal.exceptionally(failure -> Outcome.refused(String.valueOf(failure.getMessage()))), limit)
                .orElseGet(() -> Outcome.refused("the change was not committed within " + limit.toSeconds() + " s"));
    }

    /** @param prefix precedes the reason of the failure */
    static void require(Outcome outcome, String prefix) throws StepFailure {
        if (outcome instanceof Outcome.Refused(String reason)) {
            throw new StepFailure(prefix + reason);
        }
    }
}
