package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.reconcile.Reconcilers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Recoveries of a running primary that is read-only or has the wrong number of semi-sync replicas, on in-memory
 * servers.
 */
class SettingsAdjustmentTest {

    private static final String LOCKED_SEMI_SYNC = """
            db1 primary semi-sync-active wait=2 clients=1
            + db2 semi-sync-replica priority=3
            + db3 priority=2
            + db4 priority=1
            + db5 semi-sync-replica priority=0
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private static Incident semiSyncIncident(String topologyText, SemiSyncRule rule) {
        Incident incident =
                new Incident(EXECUTOR, topologyText).withFailure(RecoveryKind.SEMI_SYNC, "LockedSemiSyncMaster", "db1");
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        OperationPolicy operationPolicy = new OperationPolicy(
                defaults.compatibility(),
                defaults.thresholds(),
                defaults.maxConcurrency(),
                defaults.replicaTimeout(),
                defaults.catchUpTimeout(),
                rule,
                defaults.useSuperReadOnly(),
                defaults.isExcludedFromPromotion(),
                defaults.pseudoGtidSettings(),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
        incident.policy = withOtherFailuresPolicy(
                RecoveryPolicy.DEFAULT, new RecoveryPolicy.OtherFailures(true, false, operationPolicy));
        // The reconciler runs the forced reconnects.
        var _ = Reconcilers.of(incident.services(), _ -> Optional.empty());
        return incident;
    }

    private static Incident readOnlyIncident(String topologyText, boolean makesWritable) {
        Incident incident = new Incident(EXECUTOR, topologyText)
                .withFailure(RecoveryKind.WRITABILITY, "NoWriteableMasterStructureWarning", "db1");
        incident.policy = withOtherFailuresPolicy(
                RecoveryPolicy.DEFAULT,
                new RecoveryPolicy.OtherFailures(true, makesWritable, OperationPolicy.DEFAULTS));
        return incident;
    }

    private static List<String> semiSyncCalls(Incident incident, String server) {
        return incident.servers.server(server).calls().stream()
                .filter(call -> call.startsWith("setSemiSync"))
                .toList();
    }

    @Test
    void semiSyncRuleAtLeastEnablesOnlyAsManyReplicasAsNeeded() {
        Incident incident = semiSyncIncident(LOCKED_SEMI_SYNC, SemiSyncRule.AT_LEAST);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).as("%s", incident.timeline()).isTrue();
        assertThat(result.successor()).contains(key("db1"));
        assertThat(semiSyncCalls(incident, "db3")).containsExactly("setSemiSyncReplica true");
        assertThat(semiSyncCalls(incident, "db4")).isEmpty();
        assertThat(semiSyncCalls(incident, "db5")).isEmpty();
        assertThat(incident.servers.server("db3").calls()).contains("stop IO", "start IO");
    }

    @Test
    void semiSyncRuleExactLeavesOnlyTheBestRankedReplicasEnabled() {
        Incident incident = semiSyncIncident(LOCKED_SEMI_SYNC, SemiSyncRule.EXACT);
        assertThat(result(incident.recover()).isSuccessful()).isTrue();
        assertThat(semiSyncCalls(incident, "db2")).isEmpty();
        assertThat(semiSyncCalls(incident, "db3")).containsExactly("setSemiSyncReplica true");
        assertThat(semiSyncCalls(incident, "db4")).isEmpty();
        assertThat(semiSyncCalls(incident, "db5")).containsExactly("setSemiSyncReplica false");
    }

    @Test
    void aSemiSyncAdjustmentRunsOnlyTheDetectionAndPostFailoverHooks() {
        Incident incident = semiSyncIncident(LOCKED_SEMI_SYNC, SemiSyncRule.EXACT);
        incident.recover();
        assertThat(incident.hookPointsRun).containsExactly(HookPoint.ON_FAILURE_DETECTION, HookPoint.POST_FAILOVER);
    }

    @Test
    void anAdjustmentNeverBlocksAFailover() {
        Incident incident = semiSyncIncident(LOCKED_SEMI_SYNC, SemiSyncRule.EXACT);
        incident.recover();
        assertThat(incident.record().blocks(RecoveryKind.PRIMARY, key("db1"), "db1:3306"))
                .isFalse();
        assertThat(incident.record().blocks(RecoveryKind.SEMI_SYNC, key("db1"), "db1:3306"))
                .isTrue();
    }

    @Test
    void noRecoveryIsRegisteredIfSemiSyncRecoveryIsDisabled() {
        Incident incident = semiSyncIncident(LOCKED_SEMI_SYNC, SemiSyncRule.ALL);
        assertThat(incident.recover())
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason())
                                .contains("RecoverLockedSemiSyncMaster or EnforceExactSemiSyncReplicas"));
        assertThat(incident.log.changeTypes()).containsExactly("RegisterDetection");
    }

    @Test
    void nothingIsRegisteredIfNoSettingHasToChange() {
        Incident incident = semiSyncIncident("""
                db1 primary semi-sync-active wait=2 clients=1
                + db2 semi-sync-replica priority=3
                + db3 priority=0
                """, SemiSyncRule.AT_LEAST);
        assertThat(incident.recover())
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason())
                                .startsWith("db1:3306 waits for 2 acknowledgements and has 1 replica with semi-sync"));
        assertThat(incident.log.changeTypes()).containsExactly("RegisterDetection");
    }

    @Test
    void aReadOnlyPrimaryIsMadeWritable() {
        Incident incident = readOnlyIncident("db1 primary read-only\n+ db2", true);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db1"));
        assertThat(incident.servers.server("db1").isWritable()).isTrue();
        assertThat(incident.hookPointsRun)
                .containsExactly(HookPoint.ON_FAILURE_DETECTION, HookPoint.PRE_FAILOVER, HookPoint.POST_FAILOVER);
    }

    @Test
    void semiSyncIsEnabledBeforeTheFirstWrite() {
        Incident incident = readOnlyIncident("db1 primary read-only semi-sync-replica priority=1\n+ db2", true);
        incident.recover();
        assertThat(incident.servers.server("db1").calls())
                .containsSubsequence("setSemiSyncSource true", "setReadOnly false");
    }

    @Test
    void aReadOnlyPrimaryStaysReadOnlyIfItsRecoveryIsDisabled() {
        Incident incident = readOnlyIncident("db1 primary read-only\n+ db2", false);
        assertThat(incident.recover())
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason()).contains("RecoverNonWriteableMaster"));
    }

    @Test
    void aHookVetoKeepsThePrimaryReadOnly() {
        Incident incident = readOnlyIncident("db1 primary read-only\n+ db2", true)
                .withHook(HookPoint.PRE_FAILOVER, "exit 1", Duration.ofSeconds(10));
        assertThat(result(incident.recover()).isSuccessful()).isFalse();
        assertThat(incident.servers.server("db1").isWritable()).isFalse();
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
