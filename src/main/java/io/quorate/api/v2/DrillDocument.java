package io.quorate.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.jobs.plan.drill.DrillResult;
import io.quorate.jobs.plan.drill.LastDrill;
import java.time.Instant;
import java.util.Optional;

@ApiDoc("The result of a drill. The figures cover the takeovers that were measured, and are null if none was.")
public record DrillDocument(
        @ApiDoc("The ID of the drill's job.") long job,
        Instant startedAt,
        DrillResult.Verdict verdict,
        @JsonProperty("sentence") String description,

        @ApiDoc("The longest time without an acknowledged write.")
        Optional<Long> longestPauseMilliseconds,

        @ApiDoc("The writes that were refused or failed.") Optional<Long> errors,

        @ApiDoc("The acknowledged writes that the primary lacked afterwards; null if unknown.")
        Optional<Long> lostRows) {

    public static DrillDocument of(LastDrill drill) {
        DrillResult result = drill.result();
        return new DrillDocument(
                drill.jobId(),
                drill.startedAt(),
                result.verdict(),
                result.describe(),
                result.figures().map(DrillResult.Figures::longestPauseMilliseconds),
                result.figures().map(DrillResult.Figures::errors),
                result.figures().flatMap(DrillResult.Figures::lostRows));
    }
}
