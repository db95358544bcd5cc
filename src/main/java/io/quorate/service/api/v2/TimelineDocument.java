package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.TimelineEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

@ApiDoc("One event on a timeline: an audited change, a detected failure, a recovery or a planned takeover.")
public record TimelineDocument(
        Instant at,
        TimelineEntry.Kind kind,

        @ApiDoc("The cluster's alias; null if the event belongs to no single cluster.")
        Optional<String> cluster,

        @ApiDoc("The server that was changed or that failed, if any.")
        Optional<String> server,

        @ApiDoc("Null if the caller was anonymous, or if Quorate acted automatically.")
        Optional<String> user,

        @ApiDoc("The caller's address, or 'JMX'; null if Quorate acted automatically.")
        Optional<String> origin,

        @ApiDoc("What happened, in one sentence.") String summary,

        @ApiDoc("True for a detected failure, and for a request or recovery that failed.")
        boolean isFailure,

        @ApiDoc("The recovery that the event belongs to, if any.")
        Optional<String> recoveryUid,

        @ApiDoc(RecoveryDocument.WRITE_OUTAGE_DOC) Optional<Long> writeOutageMillis) {

    public static TimelineDocument of(TimelineEntry entry, Optional<Duration> writeOutage) {
        return new TimelineDocument(
                entry.at(),
                entry.kind(),
                entry.cluster(),
                entry.server().map(InstanceKey::toString),
                entry.user(),
                entry.origin(),
                entry.summary(),
                entry.isFailure(),
                entry.recoveryUid(),
                writeOutage.map(Duration::toMillis));
    }
}
