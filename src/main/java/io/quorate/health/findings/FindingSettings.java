package io.quorate.health.findings;

import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The configuration that the rules read.
 *
 * @param isExcludedFromProblems whether {@code ProblemIgnoreHostnameFilters} matches a server
 * @param topologyUser {@code MySQLTopologyUser}, for the suggested {@code GRANT} statement
 * @param hasWriteProbe whether a cluster with these policy settings has the write probe
 */
public record FindingSettings(
        Thresholds thresholds,
        Predicate<InstanceKey> isExcludedFromProblems,
        String topologyUser,
        Predicate<Map<String, String>> hasWriteProbe) {

    public static final FindingSettings DEFAULTS =
            new FindingSettings(Thresholds.DEFAULTS, key -> false, "quorate", settings -> false);
}
