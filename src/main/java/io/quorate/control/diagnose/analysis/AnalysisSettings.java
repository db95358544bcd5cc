package io.quorate.control.diagnose.analysis;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import java.time.Duration;
import java.util.List;

/**
 * The operator's settings for failure analysis.
 *
 * @param pollPeriod the interval between full probes ({@code InstancePollSeconds})
 * @param maxProbeDuration a probe that runs longer counts as hung ({@code ReasonableInstanceCheckSeconds})
 * @param reasonableLag a replica that is further behind counts as lagging ({@code ReasonableReplicationLagSeconds})
 * @param semiSyncLockThreshold how long commits must wait for semi-sync before the primary counts as locked
 *     ({@code ReasonableLockedSemiSyncMasterSeconds}); zero means {@code reasonableLag}
 * @param enforcesExactSemiSync {@code EnforceExactSemiSyncReplicas}
 * @param recoversReadOnlyPrimary {@code RecoverNonWriteableMaster}
 * @param replacesPrimaryThatCannotWrite whether a reachable primary that cannot write is replaced
 *     ({@code ReplacePrimaryThatCannotWrite})
 * @param refusalTimeout how long a primary may refuse clients because of too many connections before it is replaced
 *     ({@code ReplacePrimaryRefusingClientsSeconds}); zero disables the replacement
 * @param skipsHealthyLeafServers whether to skip healthy servers without replicas
 *     ({@code ReduceReplicationAnalysisCount})
 * @param ignoredHosts host name patterns; a matching server is neither recovered nor shown by the v1 API
 *     ({@code RecoveryIgnoreHostnameFilters})
 * @param confirmation the evidence that a recovery requires
 * @param hungAfter how long a server must be unresponsive before its replicas are made to reconnect
 * @param stuckAfter how long a replica must make no progress to count as stuck; zero disables the check
 *     ({@code StuckReplicaSeconds})
 * @param reconnectTimeout how long a replica may try to connect without reporting an error before the attempt counts as
 *     failed
 */
public record AnalysisSettings(
        Duration pollPeriod,
        Duration maxProbeDuration,
        Duration reasonableLag,
        Duration semiSyncLockThreshold,
        boolean enforcesExactSemiSync,
        boolean recoversReadOnlyPrimary,
        boolean replacesPrimaryThatCannotWrite,
        Duration refusalTimeout,
        boolean skipsHealthyLeafServers,
        List<UserPattern> ignoredHosts,
        Confirmation confirmation,
        Duration hungAfter,
        Duration stuckAfter,
        Duration reconnectTimeout) {

    public static final AnalysisSettings DEFAULT = new AnalysisSettings(
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            false,
            false,
            false,
            Duration.ZERO,
            true,
            List.of(),
            Confirmation.DEFAULT,
            Duration.ofMillis(800),
            Duration.ofSeconds(90),
            Duration.ofMillis(1500));

    public AnalysisSettings {
        ignoredHosts = List.copyOf(ignoredHosts);
        if (semiSyncLockThreshold.isZero()) {
            semiSyncLockThreshold = reasonableLag;
        }
        requirePositive("InstancePollSeconds", pollPeriod);
        requirePositive("ReasonableInstanceCheckSeconds", maxProbeDuration);
        requirePositive("the time after which a server counts as hung", hungAfter);
        requirePositive("the time a replica may take to connect", reconnectTimeout);
    }

    public static AnalysisSettings of(Values values) {
        return new AnalysisSettings(
                values.duration(DiscoveryKeys.INSTANCE_POLL_SECONDS),
                values.duration(DiscoveryKeys.REASONABLE_INSTANCE_CHECK_SECONDS),
                values.duration(ClassificationKeys.REASONABLE_REPLICATION_LAG_SECONDS),
                values.duration(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS),
                values.get(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS),
                values.get(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER),
                values.get(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE),
                values.duration(RecoveryKeys.REPLACE_PRIMARY_REFUSING_CLIENTS_SECONDS),
                values.get(RecoveryKeys.REDUCE_REPLICATION_ANALYSIS_COUNT),
                values.patterns(RecoveryKeys.RECOVERY_IGNORE_HOSTNAME_FILTERS),
                confirmation(values),
                DEFAULT.hungAfter(),
                values.duration(DiscoveryKeys.STUCK_REPLICA_SECONDS),
                DEFAULT.reconnectTimeout());
    }

    private static Confirmation confirmation(Values values) {
        return new Confirmation(
                values.get(RecoveryKeys.FAILURE_CONFIRMATION_ATTEMPTS),
                values.duration(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS),
                values.get(RecoveryKeys.FAILURE_CONFIRMATION_REPLICAS),
                values.duration(RecoveryKeys.PRIMARY_STALL_SECONDS),
                values.overrides().containsKey(RecoveryKeys.PRIMARY_STALL_SECONDS.name()),
                DurabilityKeys.policyIn(values));
    }

    private static void requirePositive(String name, Duration value) {
        if (value.isZero() || value.isNegative()) {
            throw new IllegalArgumentException(name + " must be above 0, not " + value);
        }
    }

    /** Whether the host name, without the port, matches {@code RecoveryIgnoreHostnameFilters}. */
    public boolean ignoresHost(String host) {
        for (UserPattern pattern : ignoredHosts) {
            if (pattern.mayBeFoundIn(host)) {
                return true;
            }
        }
        return false;
    }

    /** How long probes must keep failing before a recovery starts, if this process has never reached the server. */
    public Duration failureWindowForUnseenServer() {
        return pollPeriod.multipliedBy(3);
    }
}
