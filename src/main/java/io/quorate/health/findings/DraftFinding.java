package io.quorate.health.findings;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A finding as a rule produces it. {@link LiveFindings} adds the cluster, the ID and, if necessary, the start time.
 *
 * @param subject tells apart findings with the same code in one cluster, or in the service; usually the server
 * @param since empty if neither the replicated state nor a probe shows when the problem began
 * @param atFirst replaces this finding for its first {@link #SET_UP_TIME}
 */
record DraftFinding(
        FindingCode code,
        FindingSeverity severity,
        String subject,
        Optional<InstanceKey> server,
        String message,
        Optional<Instant> since,
        boolean isSilenced,
        FindingAction action,
        Optional<DraftFinding> atFirst) {

    /** Longer than Quorate needs to set up a healthy cluster. */
    static final Duration SET_UP_TIME = Duration.ofSeconds(30);

    /** A finding about a whole cluster or the service. */
    static DraftFinding of(FindingCode code, String message, FindingAction action) {
        return new DraftFinding(
                code,
                code.severity(),
                "",
                Optional.empty(),
                message,
                Optional.empty(),
                false,
                action,
                Optional.empty());
    }

    /** A finding about a server. An operator's downtime of the server or its cluster silences the finding. */
    static DraftFinding of(FindingCode code, Member server, Instant now, String message, FindingAction action) {
        return new DraftFinding(
                code,
                code.severity(),
                server.key().toString(),
                Optional.of(server.key()),
                message,
                Optional.empty(),
                hasOperatorDowntime(server, now),
                action,
                Optional.empty());
    }

    /** The downtime that a recovery sets on a server it left behind does not count: no operator has seen the problem. */
    static boolean hasOperatorDowntime(Member server, Instant now) {
        return server.annotations().clusterDowntimeAt(now).isPresent()
                || server.annotations()
                        .ownDowntimeAt(now)
                        .filter(downtime -> !downtime.isLostInRecovery())
                        .isPresent();
    }

    /** @param scope names the cluster or the service; may be empty */
    String id(String scope) {
        return Stream.of(code.incidentName(), scope, subject)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(":"));
    }

    DraftFinding withSeverity(FindingSeverity newSeverity) {
        return new DraftFinding(code, newSeverity, subject, server, message, since, isSilenced, action, atFirst);
    }

    DraftFinding asInfoIf(boolean condition) {
        return condition ? withSeverity(FindingSeverity.INFO) : this;
    }

    DraftFinding withAction(FindingAction newAction) {
        return new DraftFinding(code, severity, subject, server, message, since, isSilenced, newAction, atFirst);
    }

    DraftFinding withSubject(String newSubject) {
        return new DraftFinding(code, severity, newSubject, server, message, since, isSilenced, action, atFirst);
    }

    DraftFinding withSince(Optional<Instant> start) {
        return new DraftFinding(code, severity, subject, server, message, start, isSilenced, action, atFirst);
    }

    DraftFinding silencedIf(boolean condition) {
        return new DraftFinding(
                code, severity, subject, server, message, since, isSilenced || condition, action, atFirst);
    }

    DraftFinding precededBy(DraftFinding first) {
        return new DraftFinding(
                code, severity, subject, server, message, since, isSilenced, action, Optional.of(first));
    }

    /** What to report once the problem has lasted this long. */
    DraftFinding after(Duration age) {
        return age.compareTo(SET_UP_TIME) < 0 ? atFirst.orElse(this) : this;
    }
}
