package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import java.util.Optional;
import java.util.function.Function;

/**
 * Either a value that has passed all preconditions so far, or the first refusal. Planners chain their checks in the
 * order in which problems should be reported to the operator.
 */
public final class Checked<T> {

    private final Optional<T> value;
    private final Optional<Refusal> refusal;

    private Checked(Optional<T> value, Optional<Refusal> refusal) {
        this.value = value;
        this.refusal = refusal;
    }

    public static <T> Checked<T> of(T value) {
        return new Checked<>(Optional.of(value), Optional.empty());
    }

    public static <T> Checked<T> refused(Refusal refusal) {
        return new Checked<>(Optional.empty(), Optional.of(refusal));
    }

    public static <T> Checked<T> refused(RefusalCode code, String reason) {
        return refused(Refusal.of(code, reason));
    }

    /** Applies another precondition, which returns a refusal if it is not met. */
    public Checked<T> check(Function<T, Optional<Refusal>> precondition) {
        return value.flatMap(precondition).<Checked<T>>map(Checked::refused).orElse(this);
    }

    /** Continues with a computation that has preconditions of its own. */
    public <U> Checked<U> then(Function<T, Checked<U>> next) {
        return value.map(next).orElseGet(() -> refused(refusal.orElseThrow()));
    }

    public <U> Checked<U> map(Function<T, U> next) {
        return then(v -> Checked.of(next.apply(v)));
    }

    /** Passes the value to the planner, or returns the refusal. */
    public PlanningResult plan(Function<T, PlanningResult> planner) {
        return value.map(planner).orElseGet(refusal::orElseThrow);
    }

    /** Empty if all checks passed. */
    public Optional<Refusal> refusal() {
        return refusal;
    }

    /** Empty if a check failed. */
    public Optional<T> value() {
        return value;
    }
}
