package io.quorate.control.act.operations.plan;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The result of planning an operation: a plan or a refusal. */
public sealed interface PlanningResult {

    <T> T fold(Function<Ready, T> ready, Function<Refusal, T> refusal);

    /** The operation can run. The plan is empty if the servers are already in the requested state. */
    record Ready(Plan plan, Prediction prediction) implements PlanningResult {
        @Override
        public <T> T fold(Function<Ready, T> ready, Function<Refusal, T> refusal) {
            return ready.apply(this);
        }
    }

    /**
     * The operation cannot run. Nothing was changed.
     *
     * @param reason one sentence that includes the observed values
     * @param remedy one sentence that tells the operator what to do; may be empty
     * @param causes the failed preconditions, for callers that distinguish them
     */
    record Refusal(RefusalCode code, String reason, String remedy, List<Cause.Detail> causes)
            implements PlanningResult {

        public Refusal(RefusalCode code, String reason, String remedy) {
            this(code, reason, remedy, List.of());
        }

        public Refusal because(Cause.Detail cause) {
            return because(List.of(cause));
        }

        public Refusal because(List<Cause.Detail> additionalCauses) {
            return new Refusal(
                    code,
                    reason,
                    remedy,
                    Stream.concat(causes.stream(), additionalCauses.stream()).toList());
        }

        public static Refusal of(RefusalCode code, String reason) {
            return new Refusal(code, reason, "");
        }

        /** The reason, followed by the remedy. */
        public String message() {
            return remedy.isEmpty() ? reason : reason + "; " + remedy;
        }

        @Override
        public <T> T fold(Function<Ready, T> ready, Function<Refusal, T> refusal) {
            return refusal.apply(this);
        }
    }
}
