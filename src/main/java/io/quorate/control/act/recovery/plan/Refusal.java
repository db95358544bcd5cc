package io.quorate.control.act.recovery.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The result when no replica can be promoted.
 *
 * @param reasons one sentence each, most important first
 * @param remedy what the operator can do; present only if a lossless cluster could lose an acknowledged commit
 */
public record Refusal(List<String> reasons, List<CandidateVerdict> verdicts, Optional<String> remedy)
        implements PlanResult, Preparation {

    public Refusal {
        reasons = List.copyOf(reasons);
        verdicts = List.copyOf(verdicts);
    }

    public Refusal(List<String> reasons, List<CandidateVerdict> verdicts) {
        this(reasons, verdicts, Optional.empty());
    }

    public static Refusal of(String reason, List<CandidateVerdict> verdicts) {
        return new Refusal(List.of(reason), verdicts);
    }

    @Override
    public <T> T fold(Function<RecoveryPlan, T> plan, Function<Refusal, T> refusal) {
        return refusal.apply(this);
    }

    @Override
    public <T> T foldPreparation(Function<Freeze, T> freeze, Function<Refusal, T> refusal) {
        return refusal.apply(this);
    }
}
