package io.quorate.model.findings;

import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A problem of a cluster or of the Quorate service.
 *
 * @param id identifies the problem on every node, for as long as the problem lasts
 * @param code the kind of problem, such as {@code failover_blocked}
 * @param cluster the cluster's alias; empty for a problem of the service
 * @param message one sentence, without a duration
 * @param isSilenced whether an operator's downtime covers the server or cluster
 */
public record Finding(
        String id,
        String code,
        FindingSeverity severity,
        Optional<String> cluster,
        Optional<InstanceKey> server,
        String message,
        Instant since,
        boolean isSilenced,
        FindingAction action) {

    private static final Set<String> CODES_THAT_STOP_WRITES = namesOf(FindingCode::stopsWrites);
    private static final Set<String> CODES_ABOUT_DATA = namesOf(FindingCode::isAboutData);

    /** Silenced findings come last. Among equally severe findings, an outage comes first, then a server's data, and then the oldest. */
    public static final Comparator<Finding> WORST_FIRST = Comparator.comparing(Finding::isSilenced)
            .thenComparing(Finding::severity, Comparator.reverseOrder())
            .thenComparing(Finding::stopsWrites, Comparator.reverseOrder())
            .thenComparing(finding -> !CODES_ABOUT_DATA.contains(finding.code()))
            // A loss is over, while any other finding may describe harm that goes on.
            .thenComparing(finding -> finding.is(FindingCode.COMMITS_LOST))
            .thenComparing(Finding::since)
            .thenComparing(Finding::id);

    private static Set<String> namesOf(Predicate<FindingCode> selection) {
        return Stream.of(FindingCode.values())
                .filter(selection)
                .map(FindingCode::apiName)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The severity that counts towards a verdict. */
    public FindingSeverity effectiveSeverity() {
        return isSilenced ? FindingSeverity.OK : severity;
    }

    /** See {@link FindingCode#stopsWrites}. */
    public boolean stopsWrites() {
        return CODES_THAT_STOP_WRITES.contains(code);
    }

    public boolean is(FindingCode kind) {
        return code.equals(kind.apiName());
    }
}
