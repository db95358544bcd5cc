package io.quorate.control.act.operations.executor;

import io.quorate.model.Verdict;

/** How one step ended. */
public sealed interface StepOutcome {

    /**
     * The step succeeded.
     *
     * @param note what the step had to do beyond its description; usually empty
     */
    record Succeeded(String note) implements StepOutcome {}

    /**
     * The step failed, or its result is unknown.
     *
     * @param isEffectUnknown whether the statement may have taken effect, because the reply was lost
     * @param lease objects if the node no longer led when the connection broke. The next leader may have killed the session
     */
    record Failed(String reason, boolean isEffectUnknown, Verdict lease) implements StepOutcome {

        public Failed(String reason, boolean isEffectUnknown) {
            this(reason, isEffectUnknown, Verdict.allowed());
        }
    }

    /** The step did not run, because the {@link StepGuard} rejected it. */
    record RejectedByGuard(String reason) implements StepOutcome {}

    static StepOutcome succeeded() {
        return new Succeeded("");
    }

    default boolean isSuccessful() {
        return this instanceof Succeeded;
    }

    default boolean isRejectedByGuard() {
        return this instanceof RejectedByGuard;
    }

    /** After an objection, the work must be resumed instead of being recorded as failed. */
    default Verdict mayContinue() {
        return this instanceof Failed failed ? failed.lease() : Verdict.refusedIf(isRejectedByGuard(), reason());
    }

    /** Whether the step may have taken effect although it failed. */
    default boolean isEffectUnknown() {
        return this instanceof Failed failed && failed.isEffectUnknown();
    }

    /** Why the step did not succeed; empty if it did. */
    default String reason() {
        if (this instanceof Failed failed) {
            return failed.reason();
        }
        return this instanceof RejectedByGuard rejected ? rejected.reason() : "";
    }
}
