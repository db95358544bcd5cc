package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.List;

/** What {@link Convergence} decides for one server, or {@link PrimaryWrites} for a cluster without a writable primary. */
public sealed interface NextAction {

    /** The server is as intended. */
    record Done() implements NextAction {}

    /** An operator has changed the server, and that change stays. */
    record Adopt(String change) implements NextAction {}

    record Wait(String reason) implements NextAction {}

    /** The intent cannot be reached, and the server is left as it is. */
    record NeedsOperator(String reason) implements NextAction {}

    /** @param isLast whether the intent is reached if the plan succeeds; otherwise the server is read again */
    record Run(Plan plan, boolean isLast) implements NextAction {

        static Run of(List<Step> steps, boolean isLast) {
            InstanceKey key = steps.get(0).key();
            return new Run(
                    Plan.of(
                            "Bring " + key + " to its intended state",
                            new ServerSteps(key, ServerSteps.FailurePolicy.ABORT, steps)),
                    isLast);
        }

        static Run first(Step step) {
            return of(List.of(step), /* isLast= */ false);
        }
    }

    /** The server has no source and may have taken writes, so it needs the checks of the {@code rejoin} operation. */
    record RejoinBelow(InstanceKey source) implements NextAction {}

    /** The recovery has ended undecided, and the probes now show whether to complete it or to roll it back. */
    record Resume(RecoveryRecord recovery) implements NextAction {}
}
