package io.quorate.config.mapping;

import io.quorate.config.Configuration;
import io.quorate.model.UserPattern;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.ReplicationCompatibility;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.pseudogtid.MarkerRule;
import io.quorate.operations.plan.pseudogtid.PseudoGtid;
import java.util.List;

/** What operations on topologies go by. */
public final class ToOperations {

    private ToOperations() {}

    public static OperationPolicy policy(Configuration c) {
        List<UserPattern> banned = c.patterns("PromotionIgnoreHostnameFilters");
        return new OperationPolicy(
                new ReplicationCompatibility(
                        c.flag("VerifyReplicationFilters"),
                        c.duration("ReasonableMaintenanceReplicationLagSeconds"),
                        c.flag("LowerReplicaVersionAllowed")),
                ToHttp.thresholds(c),
                Math.max(1, c.integer("MaxConcurrentReplicaOperations")),
                c.duration("InstanceBulkOperationsWaitTimeoutSeconds"),
                OperationPolicy.DEFAULTS.alignment(),
                semiSync(c),
                c.flag("UseSuperReadOnly"),
                key -> banned.stream().anyMatch(p -> p.mayBeFoundIn(key.toString())),
                new PseudoGtid(
                        markers(c),
                        texts(c, "SkipBinlogEventsContaining"),
                        Math.max(1, c.integer("BinlogEventsChunkSize"))));
    }

    private static MarkerRule markers(Configuration c) {
        String ascending = c.text("PseudoGTIDMonotonicHint");
        return c.flag("PseudoGTIDPatternIsFixedSubstring")
                ? MarkerRule.holding(c.text("PseudoGTIDPattern"), ascending)
                : MarkerRule.like(Configuration.asPattern(c.text("PseudoGTIDPattern")), ascending);
    }

    /** An empty text would be in every event. */
    private static List<String> texts(Configuration c, String key) {
        return c.texts(key).stream().filter(text -> !text.isEmpty()).toList();
    }

    private static SemiSyncRule semiSync(Configuration c) {
        if (c.flag("EnforceExactSemiSyncReplicas")) {
            return SemiSyncRule.EXACT;
        }
        return c.flag("RecoverLockedSemiSyncMaster") ? SemiSyncRule.ENOUGH : SemiSyncRule.ALL;
    }
}
