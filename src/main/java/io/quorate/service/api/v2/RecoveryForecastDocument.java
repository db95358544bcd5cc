package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.SuccessorForecast;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.service.api.v2.OperationDocument.PlannedStep;
import io.quorate.service.api.v2.OperationDocument.ServerReason;
import java.util.List;
import java.util.Optional;

@ApiDoc("The preconditions and expected result of recovering one server.")
public record RecoveryForecastDocument(
        String instance,
        DiagnosisCode code,

        @JsonProperty("isSupposed") @ApiDoc("True if the failure is hypothetical: the server has not actually failed.")
        boolean isSimulated,

        @JsonProperty("isRepaired") @ApiDoc("Whether a recovery would start automatically.")
        boolean isRecoveredAutomatically,

        @JsonProperty("obstacle") @ApiDoc("The first failed precondition, if any.")
        Optional<Gate> failedPrecondition,

        @ApiDoc("All preconditions, in evaluation order.") List<CheckDocument> checks,

        @ApiDoc("The expected successor; null if there is no candidate.")
        Optional<String> successor,

        @ApiDoc("The assessment of each replica, best first.")
        List<VerdictDocument> candidates,

        @ApiDoc("Transactions that are known to be lost.") List<String> losses,

        @JsonProperty("left") @ApiDoc("Replicas that could not replicate from the successor.")
        List<ServerReason> lostReplicas,

        @ApiDoc("The steps in order; steps of one stage run in parallel.")
        List<PlannedStep> steps) {

    @ApiDoc("The result of one precondition.")
    public record CheckDocument(
            Gate gate,
            String question,
            Check.Result result,

            @JsonProperty("seen") @ApiDoc("One sentence with the observed values that determined the result.")
            String message,

            @ApiDoc("The configuration keys or command that control the precondition, if any.")
            Optional<String> setBy,

            @ApiDoc("The remedy; null if the precondition is met or only waiting helps.")
            Optional<String> remedy) {

        static CheckDocument of(Check check) {
            return new CheckDocument(
                    check.gate(),
                    check.gate().question(),
                    check.result(),
                    check.message(),
                    nonEmpty(check.controllingSetting()),
                    nonEmpty(check.remedy()));
        }
    }

    @ApiDoc("The assessment of a replica.")
    public record VerdictDocument(
            String instance,
            boolean isChosen,

            @JsonProperty("isBarred") @ApiDoc("Whether the replica is excluded from promotion.")
            boolean isIneligible,

            List<String> reasons) {

        static VerdictDocument of(CandidateVerdict verdict) {
            return new VerdictDocument(
                    verdict.key().toString(), verdict.isChosen(), verdict.isIneligible(), verdict.reasons());
        }
    }

    /** @param lines the planned steps with their SQL statements; may be empty */
    public static RecoveryForecastDocument of(ReadinessForecast readinessForecast, List<Preview.Line> lines) {
        SuccessorForecast successorForecast = readinessForecast.successorForecast();
        return new RecoveryForecastDocument(
                readinessForecast.server().toString(),
                readinessForecast.diagnosis().code(),
                readinessForecast.isSimulated(),
                readinessForecast.isRecoveredAutomatically(),
                readinessForecast.blockingCheck().map(Check::gate),
                readinessForecast.checks().stream().map(CheckDocument::of).toList(),
                successorForecast.successor().map(Object::toString),
                successorForecast.candidates().stream().map(VerdictDocument::of).toList(),
                successorForecast.losses(),
                ServerReason.of(successorForecast.lostReplicas()),
                lines.stream().map(PlannedStep::of).toList());
    }

    static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(t -> !t.isEmpty());
    }
}
