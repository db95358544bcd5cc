package io.quorate.control.act.recovery.plan;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.model.ClusterFilter;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The operator's settings for recoveries.
 *
 * @param scope which clusters are recovered automatically, and how often
 * @param constraints which replicas may be promoted
 * @param promotion what is done to the promoted server
 * @param lostServers what is done to the failed primary and to replicas that cannot be repointed
 * @param compatibility which servers can replicate from which
 * @param otherFailures what is done about failures other than a dead primary
 * @param failsOnHookFailure whether a failed post-failover hook fails the recovery
 *     ({@code FailRecoveryOnFailedPostFailoverProcesses})
 * @param durability the semi-sync guarantee that Quorate maintains
 */
public record RecoveryPolicy(
        Scope scope,
        Constraints constraints,
        Promotion promotion,
        LostServers lostServers,
        ReplicationCompatibility compatibility,
        OtherFailures otherFailures,
        boolean failsOnHookFailure,
        DurabilityPolicy durability) {

    public static final RecoveryPolicy DEFAULT = new RecoveryPolicy(
            Scope.DEFAULT,
            Constraints.NONE,
            Promotion.DEFAULT,
            LostServers.DEFAULT,
            ReplicationCompatibility.DEFAULT,
            OtherFailures.DEFAULT,
            false);

    /** Creates a policy that leaves semi-sync to the operator. */
    public RecoveryPolicy(
            Scope scope,
            Constraints constraints,
            Promotion promotion,
            LostServers lostServers,
            ReplicationCompatibility compatibility,
            OtherFailures otherFailures,
            boolean failsOnHookFailure) {
        this(
                scope,
                constraints,
                promotion,
                lostServers,
                compatibility,
                otherFailures,
                failsOnHookFailure,
                DurabilityPolicy.UNMANAGED);
    }

    /**
     * Reads the policy from configuration values.
     *
     * @param owner the owner of the downtime given to lost servers
     */
    public static RecoveryPolicy of(Values values, String owner) {
        OtherFailures otherFailures = otherFailures(values);
        return new RecoveryPolicy(
                scope(values),
                constraints(values),
                promotion(values),
                lostServers(values, owner),
                otherFailures.operationPolicy().compatibility(),
                otherFailures,
                values.get(RecoveryKeys.FAIL_RECOVERY_ON_FAILED_POST_FAILOVER_PROCESSES),
                DurabilityKeys.policyIn(values));
    }

    private static Scope scope(Values values) {
        return new Scope(
                values.clusterFilter(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS),
                values.clusterFilter(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS),
                values.duration(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS),
                values.duration(RecoveryKeys.FAILURE_DETECTION_PERIOD_BLOCK_MINUTES),
                values.get(RecoveryKeys.OBSERVE_ONLY));
    }

    private static Constraints constraints(Values values) {
        return new Constraints(
                values.get(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER),
                values.get(RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER),
                values.optionalDuration(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES),
                relayLogPolicy(values),
                values.patterns(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS),
                KnownLossPolicy.of(values),
                new LastResort(
                        values.get(RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION),
                        values.get(RecoveryKeys.ALLOW_FILTERED_PROMOTION)),
                values.overrides());
    }

    private static RelayLogPolicy relayLogPolicy(Values values) {
        if (values.get(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)) {
            return RelayLogPolicy.REFUSE;
        }
        return values.get(RecoveryKeys.DELAY_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)
                ? RelayLogPolicy.WAIT_LONG
                : RelayLogPolicy.WAIT;
    }

    private static Promotion promotion(Values values) {
        return new Promotion(
                values.get(RecoveryKeys.APPLY_MYSQL_PROMOTION_AFTER_MASTER_FAILOVER),
                values.get(RecoveryKeys.MASTER_FAILOVER_DETACH_REPLICA_MASTER_HOST),
                values.get(RecoveryKeys.MOVE_SCHEDULED_EVENTS),
                values.get(RecoveryKeys.DISCONNECT_BLOCKING_CLIENTS),
                values.get(RecoveryKeys.RELAX_SYNCING_DURING_CATCH_UP));
    }

    private static LostServers lostServers(Values values, String owner) {
        return new LostServers(
                values.get(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER),
                values.optionalDuration(RecoveryKeys.MASTER_FAILOVER_LOST_INSTANCES_DOWNTIME_MINUTES)
                        .orElse(LostServers.DEFAULT.downtime()),
                owner,
                values.duration(TopologyKeys.INSTANCE_BULK_OPERATIONS_WAIT_TIMEOUT_SECONDS),
                values.optionalDuration(RecoveryKeys.POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES),
                RejoinMode.of(values.get(RecoveryKeys.AUTOMATIC_REJOIN)));
    }

    private static OtherFailures otherFailures(Values values) {
        return new OtherFailures(
                values.get(RecoveryKeys.CO_MASTER_RECOVERY_MUST_PROMOTE_OTHER_CO_MASTER),
                values.get(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER),
                values.get(RecoveryKeys.RECONNECT_STUCK_REPLICAS),
                values.get(RecoveryKeys.RECOVER_WRITABLE_REPLICAS),
                OperationPolicy.of(values));
    }

    /**
     * How long a candidate may take to catch up. Never zero: if the policy does not wait for relay logs, the repoint
     * timeout is used instead.
     */
    public Duration catchUpTimeout() {
        Duration relayLogTimeout = constraints.relayLogPolicy().timeout();
        return relayLogTimeout.isZero() ? lostServers.repointTimeout() : relayLogTimeout;
    }

    /** Whether a read-only primary is made writable only if a restart has set it read-only. */
    public boolean reopensOnlyAfterRestart() {
        return durability.reopensPrimary() && !otherFailures.makesPrimaryWritable();
    }

    public RecoveryPolicy with(Constraints newConstraints) {
        return new RecoveryPolicy(
                scope,
                newConstraints,
                promotion,
                lostServers,
                compatibility,
                otherFailures,
                failsOnHookFailure,
                durability);
    }

    public RecoveryPolicy with(Promotion newPromotion) {
        return new RecoveryPolicy(
                scope,
                constraints,
                newPromotion,
                lostServers,
                compatibility,
                otherFailures,
                failsOnHookFailure,
                durability);
    }

    /**
     * Which clusters are recovered automatically, and how often.
     *
     * @param primaryFilter {@code RecoverMasterClusterFilters}
     * @param intermediateSourceFilter {@code RecoverIntermediateMasterClusterFilters}
     * @param recoveryBlockPeriod {@code RecoveryPeriodBlockSeconds}: how long a recovery blocks further automatic
     *     recoveries
     * @param detectionBlockPeriod {@code FailureDetectionPeriodBlockMinutes}: how long the same failure is not reported
     *     again
     */
    public record Scope(
            ClusterFilter primaryFilter,
            ClusterFilter intermediateSourceFilter,
            Duration recoveryBlockPeriod,
            Duration detectionBlockPeriod,
            boolean isObserveOnly) {
        public static final Scope DEFAULT =
                new Scope(ClusterFilter.NONE, ClusterFilter.NONE, Duration.ofHours(1), Duration.ofHours(1), false);
    }

    /**
     * Which replicas may be promoted.
     *
     * @param requiresSameDataCenter {@code PreventCrossDataCenterMasterFailover}
     * @param requiresSameRegion {@code PreventCrossRegionMasterFailover}
     * @param lagLimit {@code FailMasterPromotionOnLagMinutes}; a candidate with this lag or more, or with unknown lag,
     *     is not promoted; empty for no limit
     * @param relayLogPolicy what to do about unapplied relay logs
     * @param ignoredHosts {@code PromotionIgnoreHostnameFilters}, searched for in {@code host:port}
     * @param knownLoss {@code FailMasterPromotionOnKnownLoss}
     * @param lastResort which otherwise unsuitable replicas may be promoted if there is no better candidate
     * @param overrides maps each configuration key that the cluster's policy overrides to the name of the overriding
     *     setting
     */
    public record Constraints(
            boolean requiresSameDataCenter,
            boolean requiresSameRegion,
            Optional<Duration> lagLimit,
            RelayLogPolicy relayLogPolicy,
            List<UserPattern> ignoredHosts,
            KnownLossPolicy knownLoss,
            LastResort lastResort,
            Map<String, String> overrides) {
        public static final Constraints NONE = new Constraints(
                false,
                false,
                Optional.empty(),
                RelayLogPolicy.WAIT,
                List.of(),
                KnownLossPolicy.ASK,
                LastResort.DEFAULT,
                Map.of());

        public Constraints {
            ignoredHosts = List.copyOf(ignoredHosts);
            overrides = Map.copyOf(overrides);
        }

        /** Whether not even an operator can accept a known loss. */
        public boolean refusesKnownLoss() {
            return knownLoss == KnownLossPolicy.REFUSE;
        }

        public Constraints withSameDataCenter(boolean isEnabled) {
            return new Constraints(
                    isEnabled,
                    requiresSameRegion,
                    lagLimit,
                    relayLogPolicy,
                    ignoredHosts,
                    knownLoss,
                    lastResort,
                    overrides);
        }

        public Constraints withSameRegion(boolean isEnabled) {
            return new Constraints(
                    requiresSameDataCenter,
                    isEnabled,
                    lagLimit,
                    relayLogPolicy,
                    ignoredHosts,
                    knownLoss,
                    lastResort,
                    overrides);
        }

        public Constraints withLagLimit(Optional<Duration> limit) {
            return new Constraints(
                    requiresSameDataCenter,
                    requiresSameRegion,
                    limit,
                    relayLogPolicy,
                    ignoredHosts,
                    knownLoss,
                    lastResort,
                    overrides);
        }

        public Constraints withRelayLogPolicy(RelayLogPolicy newRelayLogPolicy) {
            return new Constraints(
                    requiresSameDataCenter,
                    requiresSameRegion,
                    lagLimit,
                    newRelayLogPolicy,
                    ignoredHosts,
                    knownLoss,
                    lastResort,
                    overrides);
        }

        public Constraints with(LastResort newLastResort) {
            return new Constraints(
                    requiresSameDataCenter,
                    requiresSameRegion,
                    lagLimit,
                    relayLogPolicy,
                    ignoredHosts,
                    knownLoss,
                    newLastResort,
                    overrides);
        }

        /**
         * Names the setting that an operator has to change, for use in a message. This is the configuration key, or the
         * setting of the cluster's policy that overrides the key.
         */
        public String describeSetting(Key<?> key) {
            return overrides.containsKey(key.name()) ? settingName(key) + " of the cluster's policy" : key.name();
        }

        /** As {@link #describeSetting}, but without the words "of the cluster's policy". */
        public String settingName(Key<?> key) {
            return overrides.getOrDefault(key.name(), key.name());
        }
    }

    /**
     * What to do if the best candidate has unapplied relay logs. They are never discarded: if the wait times out, the
     * candidate is not promoted.
     */
    public enum RelayLogPolicy {
        /** Wait for up to ten minutes. The default. */
        WAIT(Duration.ofMinutes(10)),
        /** Promote no replica with unapplied relay logs ({@code FailMasterPromotionIfSQLThreadNotUpToDate}). */
        REFUSE(Duration.ZERO),
        /** Wait for up to a day ({@code DelayMasterPromotionIfSQLThreadNotUpToDate}). */
        WAIT_LONG(Duration.ofHours(24));

        private final Duration timeout;

        RelayLogPolicy(Duration timeout) {
            this.timeout = timeout;
        }

        public Duration timeout() {
            return timeout;
        }
    }

    /**
     * What is done to the promoted server.
     *
     * @param appliesMySqlPromotion {@code ApplyMySQLPromotionAfterMasterFailover}: run {@code RESET REPLICA ALL} and
     *     make the server writable
     * @param detachesIfNotApplied {@code MasterFailoverDetachReplicaMasterHost}: if that promotion is off, detach
     *     the server from its old source
     * @param movesScheduledEvents {@code MoveScheduledEvents}: run scheduled events on the new primary instead of the
     *     old one
     * @param disconnectsBlockers {@code DisconnectBlockingClients}
     * @param relaxesSyncing {@code RelaxSyncingDuringCatchUp}
     */
    public record Promotion(
            boolean appliesMySqlPromotion,
            boolean detachesIfNotApplied,
            boolean movesScheduledEvents,
            boolean disconnectsBlockers,
            boolean relaxesSyncing) {
        public static final Promotion DEFAULT = new Promotion(true, false);

        public Promotion(boolean appliesMySqlPromotion, boolean detachesIfNotApplied) {
            this(
                    appliesMySqlPromotion,
                    detachesIfNotApplied,
                    /* movesScheduledEvents= */ true,
                    /* disconnectsBlockers= */ false,
                    /* relaxesSyncing= */ false);
        }
    }

    /**
     * What is done to the failed primary and to replicas that cannot be repointed.
     *
     * @param detachesLostReplicas {@code DetachLostReplicasAfterMasterFailover}
     * @param downtime {@code MasterFailoverLostInstancesDowntimeMinutes}: for the failed primary and lost replicas;
     *     zero for none
     * @param owner the owner of that downtime
     * @param repointTimeout how long a replica may take to stop, and separately how long it may take to start
     *     replicating from the new primary ({@code InstanceBulkOperationsWaitTimeoutSeconds})
     * @param postponeLagThreshold replicas with more lag or configured delay are repointed last
     *     ({@code PostponeReplicaRecoveryOnLagMinutes}); empty to postpone none
     * @param rejoinMode what happens automatically when a lost server returns ({@code AutomaticRejoin})
     */
    public record LostServers(
            boolean detachesLostReplicas,
            Duration downtime,
            String owner,
            Duration repointTimeout,
            Optional<Duration> postponeLagThreshold,
            RejoinMode rejoinMode) {
        /** Creates settings without automatic rejoin. */
        public LostServers(
                boolean detachesLostReplicas,
                Duration downtime,
                String owner,
                Duration repointTimeout,
                Optional<Duration> postponeLagThreshold) {
            this(detachesLostReplicas, downtime, owner, repointTimeout, postponeLagThreshold, RejoinMode.NEVER);
        }

        public static final LostServers DEFAULT =
                new LostServers(true, Duration.ofDays(365), "quorate", Duration.ofSeconds(10), Optional.empty());

        /**
         * Whether the replica is repointed after all others, because its lag or configured delay exceeds
         * {@code postponeLagThreshold}. If the lag is unknown, only the delay is compared.
         */
        public boolean isPostponed(Member replica) {
            Duration delay = replica.instance().map(Instance::configuredDelay).orElse(Duration.ZERO);
            Duration effectiveLag = replica.lag().fold(lag -> lag.compareTo(delay) > 0 ? lag : delay, () -> delay);
            return postponeLagThreshold
                    .filter(limit -> effectiveLag.compareTo(limit) > 0)
                    .isPresent();
        }
    }

    /** What happens automatically when a server that a recovery left behind returns. */
    public enum RejoinMode {
        /** The server waits for an operator. */
        NEVER,
        /** The server becomes a replica of the current primary, if it has no errant transactions. */
        ATTACH,
        /** As {@link #ATTACH}, but a server that cannot be attached is overwritten, after an export. */
        REBUILD,
        /** As {@link #ATTACH}, but errant transactions that no client saw succeed are first exported and undone. */
        REWIND;

        /**
         * Parses a configuration value, ignoring case.
         *
         * @throws IllegalArgumentException if the value names no constant
         */
        public static RejoinMode of(String value) {
            return valueOf(value.toUpperCase(Locale.ROOT));
        }
    }

    /**
     * What is done about failures other than a dead primary.
     *
     * @param mustPromoteOtherCoPrimary {@code CoMasterRecoveryMustPromoteOtherCoMaster}: only the other co-primary may
     *     replace a dead co-primary
     * @param makesPrimaryWritable {@code RecoverNonWriteableMaster}: a read-only primary is made writable
     * @param reconnectsStuckReplicas {@code ReconnectStuckReplicas}: a replica that has not noticed that its connection
     *     is dead is made to reconnect
     * @param recoversWritableReplicas {@code RecoverWritableReplicas}: a writable replica is set read-only
     * @param operationPolicy how replicas are moved and semi-sync is balanced; the same as for an operator's command
     */
    public record OtherFailures(
            boolean mustPromoteOtherCoPrimary,
            boolean makesPrimaryWritable,
            boolean reconnectsStuckReplicas,
            boolean recoversWritableReplicas,
            OperationPolicy operationPolicy) {
        /** Creates settings under which stuck and writable replicas are reported but not recovered. */
        public OtherFailures(
                boolean mustPromoteOtherCoPrimary, boolean makesPrimaryWritable, OperationPolicy operationPolicy) {
            this(mustPromoteOtherCoPrimary, makesPrimaryWritable, false, false, operationPolicy);
        }

        public static final OtherFailures DEFAULT = new OtherFailures(true, false, OperationPolicy.DEFAULTS);
    }
}
