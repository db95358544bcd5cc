package io.quorate.health.findings;

import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import java.util.function.Predicate;

/**
 * The configuration that the rules read.
 *
 * @param isExcludedFromProblems whether {@code ProblemIgnoreHostnameFilters} matches a server
 * @param topologyUser {@code MySQLTopologyUser}, for the suggested {@code GRANT} statement
 * @param hasWriteProbe whether {@code WriteProbeSeconds} is set
 * @param hasCopyHooks whether a cluster with this hook set has {@code CopyProcesses}
 */
public record FindingSettings(
        Thresholds thresholds,
        Predicate<InstanceKey> isExcludedFromProblems,
        String topologyUser,
        boolean hasWriteProbe,
        Predicate<String> hasCopyHooks) {

    public static final FindingSettings DEFAULTS = new FindingSettings(
            Thresholds.DEFAULTS, key -> false, "quorate", /* hasWriteProbe= */ false, hookSet -> false);
}
