package io.quorate.control.act.operations.plan;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The configuration that planners use.
 *
 * @param thresholds the limits for probe age and replication lag
 * @param maxConcurrency how many replicas are moved at a time ({@code MaxConcurrentReplicaOperations})
 * @param replicaTimeout how long a replica may take to connect to its new source, or to apply its relay logs before a
 *     move ({@code InstanceBulkOperationsWaitTimeoutSeconds})
 * @param catchUpTimeout how long a replica may take to reach given binlog coordinates of its source
 * @param semiSync the rule for how many replicas acknowledge commits
 * @param useSuperReadOnly whether making a server read-only also sets {@code super_read_only}
 *     ({@code UseSuperReadOnly})
 * @param isExcludedFromPromotion matches the servers that are never chosen as the source of their siblings
 *     ({@code PromotionIgnoreHostnameFilters})
 * @param ranking chooses the replica that becomes the source of its siblings
 * @param movesScheduledEvents whether the cluster of the given primary moves its scheduled events
 * @param blocksWrites whether Quorate makes the given primary wait while too few replicas acknowledge its commits
 */
public record OperationPolicy(
        ReplicationCompatibility compatibility,
        Thresholds thresholds,
        int maxConcurrency,
        Duration replicaTimeout,
        Duration catchUpTimeout,
        SemiSyncRule semiSync,
        boolean useSuperReadOnly,
        Predicate<InstanceKey> isExcludedFromPromotion,
        PseudoGtidSettings pseudoGtidSettings,
        ReplicaRanking ranking,
        Predicate<InstanceKey> movesScheduledEvents,
        Predicate<InstanceKey> blocksWrites) {

    public static final OperationPolicy DEFAULTS = new OperationPolicy(
            ReplicationCompatibility.DEFAULT,
            Thresholds.DEFAULTS,
            5,
            Duration.ofSeconds(10),
            Duration.ofSeconds(60),
            SemiSyncRule.ALL,
            false,
            key -> false,
            PseudoGtidSettings.NONE,
            ReplicaRanking.NONE,
            anyPrimary -> true,
            anyPrimary -> false);

    public OperationPolicy {
        if (maxConcurrency < 1) {
            throw new IllegalArgumentException(
                    "MaxConcurrentReplicaOperations must be at least 1, but is " + maxConcurrency);
        }
    }

    public static OperationPolicy of(Values values) {
        List<UserPattern> excludedPatterns = values.patterns(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS);
        return new OperationPolicy(
                new ReplicationCompatibility(
                        values.get(ClassificationKeys.VERIFY_REPLICATION_FILTERS),
                        values.duration(ClassificationKeys.REASONABLE_MAINTENANCE_REPLICATION_LAG_SECONDS),
                        values.get(ClassificationKeys.LOWER_REPLICA_VERSION_ALLOWED)),
                thresholds(values),
                values.get(TopologyKeys.MAX_CONCURRENT_REPLICA_OPERATIONS),
                values.duration(TopologyKeys.INSTANCE_BULK_OPERATIONS_WAIT_TIMEOUT_SECONDS),
                DEFAULTS.catchUpTimeout(),
                semiSync(values),
                values.get(TopologyKeys.USE_SUPER_READ_ONLY),
                key -> excludedPatterns.stream().anyMatch(p -> p.mayBeFoundIn(key.toString())),
                new PseudoGtidSettings(
                        pseudoGtidPattern(values),
                        values.get(PseudoGtidKeys.SKIP_BINLOG_EVENTS_CONTAINING).stream()
                                .filter(text -> !text.isEmpty())
                                .toList(),
                        values.get(PseudoGtidKeys.BINLOG_EVENTS_CHUNK_SIZE)),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
    }

    private static PseudoGtidPattern pseudoGtidPattern(Values values) {
        String monotonicHint = values.get(PseudoGtidKeys.PSEUDO_GTID_MONOTONIC_HINT);
        return values.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING)
                ? PseudoGtidPattern.ofSubstring(values.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN), monotonicHint)
                : PseudoGtidPattern.ofRegex(
                        UserPattern.compileGo(values.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN)), monotonicHint);
    }

    private static SemiSyncRule semiSync(Values values) {
        if (values.get(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS)) {
            return SemiSyncRule.EXACT;
        }
        return values.get(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER) ? SemiSyncRule.AT_LEAST : SemiSyncRule.ALL;
    }

    public static Thresholds thresholds(Values values) {
        return new Thresholds(
                values.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS),
                values.duration(ClassificationKeys.REASONABLE_REPLICATION_LAG_SECONDS),
                values.duration(ClassificationKeys.REASONABLE_MAINTENANCE_REPLICATION_LAG_SECONDS));
    }

    public OperationPolicy withRanking(ReplicaRanking newRanking) {
        return copy(semiSync, pseudoGtidSettings, newRanking, movesScheduledEvents, blocksWrites);
    }

    public OperationPolicy withMovesScheduledEvents(Predicate<InstanceKey> newMovesScheduledEvents) {
        return copy(semiSync, pseudoGtidSettings, ranking, newMovesScheduledEvents, blocksWrites);
    }

    public OperationPolicy withBlocksWrites(Predicate<InstanceKey> newBlocksWrites) {
        return copy(semiSync, pseudoGtidSettings, ranking, movesScheduledEvents, newBlocksWrites);
    }

    private OperationPolicy copy(
            SemiSyncRule newSemiSync,
            PseudoGtidSettings newPseudoGtidSettings,
            ReplicaRanking newRanking,
            Predicate<InstanceKey> newMovesScheduledEvents,
            Predicate<InstanceKey> newBlocksWrites) {
        return new OperationPolicy(
                compatibility,
                thresholds,
                maxConcurrency,
                replicaTimeout,
                catchUpTimeout,
                newSemiSync,
                useSuperReadOnly,
                isExcludedFromPromotion,
                newPseudoGtidSettings,
                newRanking,
                newMovesScheduledEvents,
                newBlocksWrites);
    }
}
