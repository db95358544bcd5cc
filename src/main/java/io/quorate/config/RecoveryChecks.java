package io.quorate.config;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Finds recovery keys that contradict each other, or that have no effect without another key. */
final class RecoveryChecks {

    private RecoveryChecks() {}

    static void check(Configuration config, Checks checks) {
        checkPrerequisites(config, checks);
        checkIsolationFencing(config, checks);
        if (config.get(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)
                && config.get(RecoveryKeys.DELAY_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)) {
            checks.error(
                    RecoveryKeys.DELAY_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE,
                    "DelayMasterPromotionIfSQLThreadNotUpToDate and FailMasterPromotionIfSQLThreadNotUpToDate are both"
                            + " true; set only one",
                    RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE);
        }
        if (config.get(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) > 0
                && config.get(ClassificationKeys.REPLICATION_LAG_QUERY).isEmpty()) {
            checks.error(
                    RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES,
                    "FailMasterPromotionOnLagMinutes is "
                            + config.get(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES)
                            + " but ReplicationLagQuery is empty; without it, a replica's lag is unknown once its source is dead",
                    ClassificationKeys.REPLICATION_LAG_QUERY);
        }
        if (config.get(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS)
                && config.get(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER)) {
            checks.warn(
                    RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER,
                    "RecoverLockedSemiSyncMaster has no effect with EnforceExactSemiSyncReplicas, which covers the same case",
                    RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS);
        }
        if (config.get(HookKeys.PROCESSES_SHELL_COMMAND).isBlank()) {
            checks.error(
                    HookKeys.PROCESSES_SHELL_COMMAND,
                    "ProcessesShellCommand is empty; expected the shell that runs hooks, such as \"bash\"");
        }
    }

    /**
     * A key that has no effect without another key is an error, because an operator who sets it relies on it.
     */
    private static void checkPrerequisites(Configuration config, Checks checks) {
        if (!ClassificationKeys.detectsDataCenters(config)) {
            requirePrerequisite(
                    config,
                    checks,
                    RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER,
                    ClassificationKeys.DETECT_DATA_CENTER_QUERY,
                    ClassificationKeys.DATA_CENTER_PATTERN);
        }
        requirePrerequisite(
                config,
                checks,
                RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER,
                ClassificationKeys.DETECT_REGION_QUERY,
                ClassificationKeys.REGION_PATTERN);
        requirePrerequisite(
                config,
                checks,
                RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER,
                ClassificationKeys.DETECT_SEMI_SYNC_ENFORCED_QUERY);
        requirePrerequisite(
                config,
                checks,
                RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS,
                ClassificationKeys.DETECT_SEMI_SYNC_ENFORCED_QUERY);
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only read
    private static void requirePrerequisite(
            Configuration config, Checks checks, Key<Boolean> key, Key<String>... prerequisites) {
        if (config.get(key)
                && Arrays.stream(prerequisites)
                        .allMatch(prerequisite -> config.get(prerequisite).isEmpty())) {
            checks.error(
                    key,
                    key + " has no effect without "
                            + Arrays.stream(prerequisites).map(Key::name).collect(Collectors.joining(" or "))
                            + "; set that, or remove " + key,
                    prerequisites);
        }
    }

    private static void checkIsolationFencing(Configuration config, Checks checks) {
        if (config.get(RecoveryKeys.FENCE_ISOLATED_PRIMARY) && !RecoveryKeys.canFenceIsolatedPrimary(config)) {
            checks.error(
                    RecoveryKeys.FENCE_ISOLATED_PRIMARY,
                    "FenceIsolatedPrimary needs Raft and known data centers; set RaftEnabled, DataCenter, and"
                            + " DataCenterPattern or DetectDataCenterQuery",
                    RaftKeys.DATA_CENTER);
        }
    }
}
