package io.quorate.api.v2;

import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import java.util.Optional;

@ApiDoc("What a drill's canary writer saw on one cluster. A number is null if it was not measured.")
public record DrillReportDocument(
        @ApiDoc("One of passed, failed and incomplete.") String verdict,
        Optional<Long> longestPauseMillis,
        Optional<Long> acknowledgedWrites,
        Optional<Long> errors,
        Optional<Long> lostRows,

        @ApiDoc("How the canary writer reached the primary.")
        Optional<String> route,

        @ApiDoc("Why the drill did not pass.") Optional<String> reason) {

    public static Optional<DrillReportDocument> of(JobCluster work) {
        return work.steps().stream()
                .map(JobStep::progress)
                .filter(progress -> progress.result("verdict").isPresent())
                .reduce((earlier, later) -> later)
                .map(progress -> new DrillReportDocument(
                        progress.result("verdict").orElseThrow(),
                        number(progress, "longestPauseMillis"),
                        number(progress, "acknowledgedWrites"),
                        number(progress, "errors"),
                        number(progress, "lostRows"),
                        progress.result("route"),
                        progress.result("reason").filter(reason -> !reason.isEmpty())));
    }

    private static Optional<Long> number(StepProgress progress, String name) {
        return progress.result(name).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }
}
