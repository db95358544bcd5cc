package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import java.util.List;
import java.util.Optional;

@ApiDoc("A failover that starts as soon as its only obstacle is removed.")
public record PendingFailoverDocument(
        @ApiDoc("The cluster's alias.") String cluster,
        @ApiDoc("The failed primary.") String from,

        @ApiDoc("The expected successor; null if none is known.")
        Optional<String> to,

        FailoverObstacle blockedBy) {

    /** What an operator removes by acknowledging, by enabling recoveries, or by ending a downtime. */
    public enum FailoverObstacle {
        RECOVERY,
        RECOVERIES_DISABLED,
        DOWNTIME
    }

    /** Includes silenced findings, because ending the downtime that silences them starts the failover. */
    public static List<PendingFailoverDocument> listOf(FindingsReport report) {
        return report.all().stream().flatMap(finding -> of(finding).stream()).toList();
    }

    private static Optional<PendingFailoverDocument> of(Finding finding) {
        Optional<FailoverObstacle> obstacle = switch (finding.action().kind()) {
            case ACKNOWLEDGE -> Optional.of(FailoverObstacle.RECOVERY);
            case ENABLE_RECOVERIES -> Optional.of(FailoverObstacle.RECOVERIES_DISABLED);
            case END_DOWNTIME -> Optional.of(FailoverObstacle.DOWNTIME);
            default -> Optional.empty();
        };
        return finding.action()
                .failover()
                .flatMap(failover -> obstacle.map(blockedBy -> new PendingFailoverDocument(
                        finding.cluster().orElseThrow(),
                        failover.from().toString(),
                        failover.to().map(InstanceKey::toString),
                        blockedBy)));
    }
}
