package io.quorate.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Thresholds;
import io.quorate.operations.plan.pseudogtid.PseudoGtid;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * The operator's settings that planners go by.
 *
 * @param compatibility who can replicate from whom
 * @param thresholds how fresh knowledge of a server must be, and how little it may lag
 * @param atOnce how many replicas are moved at a time ({@code MaxConcurrentReplicaOperations})
 * @param patience how long a replica may take to connect to its new source, or to stop nicely ({@code
 *     InstanceBulkOperationsWaitTimeoutSeconds})
 * @param alignment how long a replica may take to reach a position of its source's log
 * @param semiSync which replicas acknowledge commits
 * @param closesWithSuper whether a server that is closed refuses privileged accounts too ({@code UseSuperReadOnly})
 * @param mayNotLead servers that are never chosen as a source of their siblings ({@code
 *     PromotionIgnoreHostnameFilters})
 * @param pseudoGtid how logs are matched where there are no global transaction ids
 * @param ranking how a replica is chosen as the source of its siblings
 * @param movesEvents the {@code moveScheduledEvents} setting of the cluster with this primary
 */
public record OperationPolicy(
        ReplicationCompatibility compatibility,
        Thresholds thresholds,
        int atOnce,
        Duration patience,
        Duration alignment,
        SemiSyncRule semiSync,
        boolean closesWithSuper,
        Predicate<InstanceKey> mayNotLead,
        PseudoGtid pseudoGtid,
        ReplicaRanking ranking,
        Predicate<InstanceKey> movesEvents) {

    public static final OperationPolicy DEFAULTS = new OperationPolicy(
            ReplicationCompatibility.DEFAULT,
            Thresholds.DEFAULTS,
            5,
            Duration.ofSeconds(10),
            Duration.ofSeconds(60),
            SemiSyncRule.ALL,
            false,
            key -> false,
            PseudoGtid.NONE);

    public OperationPolicy {
        if (atOnce < 1) {
            throw new IllegalArgumentException("MaxConcurrentReplicaOperations must be at least 1, is " + atOnce);
        }
    }

    /** Without a ranking. */
    public OperationPolicy(
            ReplicationCompatibility compatibility,
            Thresholds thresholds,
            int atOnce,
            Duration patience,
            Duration alignment,
            SemiSyncRule semiSync,
            boolean closesWithSuper,
            Predicate<InstanceKey> mayNotLead,
            PseudoGtid pseudoGtid) {
        this(
                compatibility,
                thresholds,
                atOnce,
                patience,
                alignment,
                semiSync,
                closesWithSuper,
                mayNotLead,
                pseudoGtid,
                ReplicaRanking.NONE,
                primary -> true);
    }

    public OperationPolicy rankingBy(ReplicaRanking newRanking) {
        return new OperationPolicy(
                compatibility,
                thresholds,
                atOnce,
                patience,
                alignment,
                semiSync,
                closesWithSuper,
                mayNotLead,
                pseudoGtid,
                newRanking,
                movesEvents);
    }

    /** The same with another rule of who acknowledges commits. */
    public OperationPolicy with(SemiSyncRule rule) {
        return new OperationPolicy(
                compatibility,
                thresholds,
                atOnce,
                patience,
                alignment,
                rule,
                closesWithSuper,
                mayNotLead,
                pseudoGtid,
                ranking,
                movesEvents);
    }

    /** The same with markers to match logs by. */
    public OperationPolicy matchingBy(PseudoGtid rule) {
        return new OperationPolicy(
                compatibility,
                thresholds,
                atOnce,
                patience,
                alignment,
                semiSync,
                closesWithSuper,
                mayNotLead,
                rule,
                ranking,
                movesEvents);
    }

    public OperationPolicy movingEvents(Predicate<InstanceKey> isWanted) {
        return new OperationPolicy(
                compatibility,
                thresholds,
                atOnce,
                patience,
                alignment,
                semiSync,
                closesWithSuper,
                mayNotLead,
                pseudoGtid,
                ranking,
                isWanted);
    }
}
