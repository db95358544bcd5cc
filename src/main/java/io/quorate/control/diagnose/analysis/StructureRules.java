package io.quorate.control.diagnose.analysis;

import io.quorate.model.SemiSync;
import java.util.EnumSet;
import java.util.Set;

/** The condition of each {@link StructureWarning}. Also evaluated for unreachable servers. */
final class StructureRules {

    private static final StructureWarning[] ALL = StructureWarning.values();

    private StructureRules() {}

    static Set<StructureWarning> matchingWarnings(Facts facts) {
        Set<StructureWarning> warnings = Set.of();
        for (StructureWarning warning : ALL) {
            if (matches(warning, facts)) {
                warnings = warnings.isEmpty() ? EnumSet.noneOf(StructureWarning.class) : warnings;
                warnings.add(warning);
            }
        }
        return warnings;
    }

    static boolean matches(StructureWarning warning, Facts facts) {
        ReplicaCounts replicas = facts.replicaCounts();
        return switch (warning) {
            case NO_LOGGING_REPLICAS -> facts.isPrimary() && replicas.count() > 1 && replicas.withBinlog() == 0;
            case NO_FAILOVER_SUPPORT -> facts.isPrimary() && replicas.count() > 1 && !facts.canRegroupReplicas();
            case STATEMENT_AND_MIXED_LOGGING_REPLICAS ->
                facts.isPrimary() && replicas.withStatementFormat() > 0 && replicas.withMixedFormat() > 0;
            case STATEMENT_AND_ROW_LOGGING_REPLICAS ->
                facts.isPrimary() && replicas.withStatementFormat() > 0 && replicas.withRowFormat() > 0;
            case MIXED_AND_ROW_LOGGING_REPLICAS ->
                facts.isPrimary() && replicas.withMixedFormat() > 0 && replicas.withRowFormat() > 0;
            case MULTIPLE_MAJOR_VERSIONS_LOGGING_REPLICAS -> facts.isPrimary() && replicas.releaseSeriesCount() > 1;
            case DIFFERENT_GTID_MODES -> facts.wasEverSeen() && replicas.count() > 0 && gtidModesDiffer(facts);
            case ERRANT_GTID -> !replicas.sampleErrantGtidSet().isEmpty();
            case NO_WRITABLE_PRIMARY -> facts.isPrimary() && facts.isReadOnly();
            case NOT_ENOUGH_VALID_SEMI_SYNC_REPLICAS -> facts.isPrimary() && hasFallenBackToAsync(facts.semiSync());
        };
    }

    private static boolean gtidModesDiffer(Facts facts) {
        return !facts.gtidMode().equals(facts.replicaCounts().minGtidMode())
                || !facts.gtidMode().equals(facts.replicaCounts().maxGtidMode());
    }

    private static boolean hasFallenBackToAsync(SemiSync semiSync) {
        return semiSync.sourceEnabled()
                && !semiSync.sourceActive()
                && semiSync.waitForReplicas() > 0
                && semiSync.sourceClients() < semiSync.waitForReplicas();
    }
}
