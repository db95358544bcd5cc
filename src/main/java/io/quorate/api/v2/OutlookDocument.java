package io.quorate.api.v2;

import io.quorate.analysis.DiagnosisCode;
import io.quorate.api.v2.OperationDocument.Left;
import io.quorate.api.v2.OperationDocument.PlannedStep;
import io.quorate.operations.plan.Preview;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import io.quorate.recovery.plan.outlook.Outlook;
import io.quorate.recovery.plan.outlook.Succession;
import java.util.List;
import java.util.Optional;

/** What becomes of one failure. */
@Says("The preconditions and expected result of recovering one server.")
public record OutlookDocument(
        String instance,
        DiagnosisCode code,

        @Says("The server has not failed; this is a prediction.")
        boolean isSupposed,

        @Says("A recovery starts automatically.") boolean isRepaired,

        @Says("The first failed precondition, if any.") Optional<Gate> obstacle,

        @Says("All preconditions, in evaluation order.") List<CheckDocument> checks,

        @Says("The expected successor; null if there is no candidate.")
        Optional<String> successor,

        @Says("The assessment of each replica, best first.") List<VerdictDocument> candidates,

        @Says("Transactions that are known to be lost.") List<String> losses,

        @Says("Replicas that could not replicate from the successor.")
        List<Left> left,

        @Says("The steps in order; steps of one stage run in parallel.")
        List<PlannedStep> steps) {

    /** What became of one gate. */
    @Says("The result of one precondition.")
    public record CheckDocument(
            Gate gate,
            String question,
            Check.Result result,

            @Says("One sentence with the values that decided.")
            String seen,

            @Says("The configuration keys or command that control the precondition, if any.")
            Optional<String> setBy,

            @Says("The remedy; null if the precondition is met or only waiting helps.")
            Optional<String> remedy) {

        static CheckDocument of(Check check) {
            return new CheckDocument(
                    check.gate(),
                    check.gate().question(),
                    check.result(),
                    check.seen(),
                    text(check.setBy()),
                    text(check.remedy()));
        }
    }

    /** What was thought of a replica. */
    @Says("The assessment of a replica.")
    public record VerdictDocument(
            String instance,
            boolean isChosen,

            @Says("The replica cannot be promoted at all.") boolean isBarred,

            List<String> reasons) {

        static VerdictDocument of(CandidateVerdict verdict) {
            return new VerdictDocument(
                    verdict.key().toString(), verdict.isChosen(), verdict.isBarred(), verdict.reasons());
        }
    }

    /** @param lines the steps of its script, as the servers would be sent them; may be empty */
    public static OutlookDocument of(Outlook outlook, List<Preview.Line> lines) {
        Succession succession = outlook.succession();
        return new OutlookDocument(
                outlook.server().toString(),
                outlook.diagnosis().code(),
                outlook.isSupposed(),
                outlook.isRepaired(),
                outlook.obstacle().map(Check::gate),
                outlook.checks().stream().map(CheckDocument::of).toList(),
                succession.successor().map(Object::toString),
                succession.candidates().stream().map(VerdictDocument::of).toList(),
                succession.losses(),
                Left.of(succession.left()),
                lines.stream().map(PlannedStep::of).toList());
    }

    static Optional<String> text(String text) {
        return Optional.of(text).filter(t -> !t.isEmpty());
    }
}
