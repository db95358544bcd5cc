package io.quorate.service.api.v2;

import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import java.time.Instant;
import java.util.List;

@ApiDoc("A failure detection, as the event stream sends it.")
public record DetectionEvent(
        long id,
        String cluster,
        String alias,
        @ApiDoc("The failed server.") String failed,
        String analysis,
        String description,
        List<String> evidence,
        boolean isActionable,
        Instant at) {

    public static DetectionEvent of(DetectionRecord detection) {
        FailureSummary failure = detection.failure();
        return new DetectionEvent(
                detection.id(),
                failure.clusterName(),
                failure.clusterAlias(),
                failure.key().toString(),
                failure.analysis(),
                failure.description(),
                failure.evidence(),
                detection.isActionable(),
                detection.startedAt());
    }
}
