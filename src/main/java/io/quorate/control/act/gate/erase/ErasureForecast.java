package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import java.util.Optional;

/** The checks of the {@link ErasureGate} that need only the last probes, for the advice of a finding. It admits nothing. */
public record ErasureForecast(Erasure erasure, ErasureFacts facts) {

    public Optional<Refusal> refusal() {
        UsageRules usage = new UsageRules(erasure, facts, /* isLastCheck= */ false);
        DataLossRules loss = new DataLossRules(erasure, facts, facts);
        return usage.checkConditions()
                .or(usage::checkNoReplicas)
                .or(loss::checkRelayLogs)
                .or(loss::checkExported)
                .or(new RewindRules(erasure, facts)::forecast);
    }
}
