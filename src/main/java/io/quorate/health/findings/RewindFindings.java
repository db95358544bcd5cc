package io.quorate.health.findings;

import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import java.util.Optional;

/** Tells an operator before a crash where a rewind will not work. */
final class RewindFindings {

    private RewindFindings() {}

    static Optional<DraftFinding> notReady(ClusterFacts facts) {
        return facts.forecasts()
                .rewind()
                .map(forecast -> facts.finding(
                        FindingCode.REWIND_NOT_READY,
                        forecast.problem().replaceFirst("^a ", "A ").replaceFirst("^the ", "The "),
                        Actions.instruction(Kind.NONE, forecast.remedy())));
    }
}
