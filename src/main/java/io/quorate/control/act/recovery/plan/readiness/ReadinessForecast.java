package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * The predicted outcome of one failure.
 *
 * @param diagnosis the current diagnosis, or the one that a failure of the server would get
 * @param isSimulated true if the failure is hypothetical, false if the server has really failed
 * @param checks the result for each precondition ({@link Gate}) of a recovery, in the order of checking
 * @param successorForecast which server would replace the failed one, and how
 */
public record ReadinessForecast(
        Diagnosis diagnosis, boolean isSimulated, List<Check> checks, SuccessorForecast successorForecast) {

    public ReadinessForecast {
        checks = List.copyOf(checks);
    }

    public InstanceKey server() {
        return diagnosis.key();
    }

    public boolean isRecoveredAutomatically() {
        return blockingCheck().isEmpty();
    }

    /**
     * The check to report as the reason why no recovery would start: the first failed check, or else the first
     * undecided check; empty if there is neither. The block period after an earlier recovery is reported only if no
     * other check has failed, because that period expires automatically.
     */
    public Optional<Check> blockingCheck() {
        return Check.firstFailed(checks.stream()
                        .filter(check -> check.gate() != Gate.EARLIER_RECOVERY)
                        .toList())
                .or(() -> Check.firstFailed(checks))
                .or(() -> checks.stream()
                        .filter(check -> check.result() == Check.Result.UNKNOWN)
                        .findFirst());
    }

    public int failedCheckCount() {
        return (int) checks.stream().filter(Check::hasFailed).count();
    }
}
