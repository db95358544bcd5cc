package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.ErasePermit;
import java.util.Optional;

/**
 * The only check that admits a {@link io.quorate.control.act.operations.plan.DestructiveStep}. It runs twice: when the
 * operation is planned, and on a new reading just before the destructive statement or hook.
 *
 * @param planned the reading from which the request got its permit, unless it has one from an earlier attempt
 */
public record ErasureGate(Erasure erasure, ErasureFacts planned) {

    /** The server and state that the request covers. Empty for an interrupted copy that recorded none. */
    public Optional<ErasePermit> permit() {
        return erasure.earlierAttempt().isPresent()
                ? erasure.earlierAttempt().get().request().permit()
                : Optional.of(ErasePermit.of(planned.server()));
    }

    /** The source that the request found. Empty if only binary logs are deleted. */
    public Optional<CopySource> source() {
        return erasure.earlierAttempt().isPresent()
                ? erasure.earlierAttempt().get().request().source()
                : planned.source()
                        .filter(source -> erasure.copy().isPresent())
                        .flatMap(source -> planned.context().member(source.key()))
                        .map(CopySource::of);
    }

    /** The first check. The plan has yet to stop replication, and to set an empty server read-only. */
    public Optional<Refusal> checkPlan() {
        return check(planned, /* isLastCheck= */ false);
    }

    /** The last check. The transactions that only the server had at the first check have been exported or discarded. */
    public Optional<Refusal> checkBeforeErasing(ErasureFacts current) {
        return check(current, /* isLastCheck= */ true);
    }

    /** Each line is one check. The simulation removes the lines one by one, and must notice each removal. */
    private Optional<Refusal> check(ErasureFacts facts, boolean isLastCheck) {
        PermitRules permit = new PermitRules(erasure, permit(), source(), planned, facts);
        UsageRules usage = new UsageRules(erasure, facts, isLastCheck);
        AutomaticErasureRules automatic = new AutomaticErasureRules(erasure, facts);
        DataLossRules loss = new DataLossRules(erasure, planned, facts);
        RewindRules rewind = new RewindRules(erasure, planned);
        return Optional.<Refusal>empty()
                .or(permit::checkSameServer)
                .or(permit::checkSameGtids)
                .or(permit::checkSameSource)
                .or(automatic::checkIsFailedServer)
                .or(automatic::checkRecoverySucceeded)
                .or(usage::checkConditions)
                .or(usage::checkNoReplicas)
                .or(usage::checkNotDonor)
                .or(permit::checkEmptyUnlessConfirmed)
                .or(loss::checkRelayLogs)
                .or(loss::checkExported)
                .or(rewind::checkReversible)
                .or(rewind::checkProvedOrConfirmed)
                .or(loss::checkDonor);
    }
}
