package io.quorate.control.act.operations.executor;

/** How one step ended. */
public sealed interface StepOutcome {

    /** The step succeeded. */
    record Succeeded() implements StepOutcome {}

    /**
     * The step failed, or its result is unknown.
     *
     * @param isEffectUnknown whether the statement may have taken effect, because the reply was lost
     */
    record Failed(String reason, boolean isEffectUnknown) implements StepOutcome {}

    /** The step did not run, because the {@link StepGuard} rejected it. */
    record RejectedByGuard(String reason) implements StepOutcome {}

    static StepOutcome succeeded() {
        return new Succeeded();
    }

    default boolean isSuccessful() {
        return this instanceof Succeeded;
    }

    default boolean isRejectedByGuard() {
        return this instanceof RejectedByGuard;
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
