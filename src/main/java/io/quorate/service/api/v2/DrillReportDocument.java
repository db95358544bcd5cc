package io.quorate.service.api.v2;

import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.control.act.jobs.plan.drill.DrillResult.Figures;
import io.quorate.control.act.jobs.plan.drill.LastDrill;
import io.quorate.model.jobs.Job;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

@ApiDoc("What a drill's canary writer saw on one cluster. A number is null if it was not measured.")
public record DrillReportDocument(
        @ApiDoc("One of passed, failed and incomplete.") String verdict,
        Instant startedAt,
        Optional<Long> longestPauseMillis,
        Optional<Long> acknowledgedWrites,
        Optional<Long> errors,
        Optional<Long> lostRows,

        @ApiDoc("'direct', or the address of the proxy through which the canary wrote.")
        Optional<String> route,

        @ApiDoc("Why the drill did not pass.") Optional<String> reason,
        @ApiDoc("The ID of the drill's job.") long job,
        @ApiDoc("The verdict and the numbers as text.") String sentence) {

    /** Covers the drills among these jobs that have ended or stopped on a cluster. */
    public static Map<String, DrillReportDocument> latestByClusterId(List<Job> jobs) {
        return LastDrill.byCluster(jobs).entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> of(entry.getValue())));
    }

    public static DrillReportDocument of(LastDrill drill) {
        DrillResult result = drill.result();
        return new DrillReportDocument(
                result.verdict().apiName(),
                drill.startedAt(),
                result.figures().map(Figures::longestPauseMilliseconds),
                result.figures().map(Figures::writes),
                result.figures().map(Figures::errors),
                result.figures().flatMap(Figures::lostRows),
                Optional.of(result.route()).filter(route -> !route.isEmpty()),
                Optional.of(result.reason()).filter(reason -> !reason.isEmpty()),
                drill.jobId(),
                result.describe());
    }
}
