package io.quorate.control.act.recovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a restarted primary is made writable again, with its earlier semi-sync settings and scheduled events. */
class RoleRestorationTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final String RESTARTED_PRIMARY =
            "db1 primary runs-event=tidy tag=role-before-restart=semi-sync:3600000ms/1/wait_no_replica/AFTER_SYNC;events:on";

    private static PlanningResult plan(String topologyText) {
        return new WritabilityAdjustment(DB1)
                .plan(new PlanContext(Topologies.parse(topologyText), OperationPolicy.DEFAULTS, Topologies.NOW));
    }

    private static List<Step> steps(String topologyText) {
        return plan(topologyText)
                .fold(
                        ready -> ready.plan().stages().stream()
                                .flatMap(stage -> stage.stepsPerServer().stream())
                                .flatMap(serverSteps -> serverSteps.steps().stream())
                                .toList(),
                        refusal -> List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"isolation-fence=binlog.000001:4", "acknowledgers=count:1;required:1;servers:db2:3306"})
    void aPrimaryWhoseSemiSyncAnIsolatedNodeMayHaveDisabledIsNotOpened(String tag) {
        assertThat(plan("db1 primary read-only\n+ db2")).isInstanceOf(PlanningResult.Ready.class);
        assertThat(plan("db1 primary read-only tag=" + tag + "\n+ db2")).isInstanceOf(PlanningResult.Refusal.class);
    }

    @Test
    void restoresSemiSyncThenMakesThePrimaryWritableThenEnablesScheduledEvents() {
        List<ScheduledEvents.Name> events = Topologies.parse(RESTARTED_PRIMARY)
                .member(DB1)
                .orElseThrow()
                .instance()
                .orElseThrow()
                .events()
                .running();

        assertThat(steps(RESTARTED_PRIMARY + " read-only after-commit semi-sync-timeout=10s\n+ db2"))
                .containsExactly(
                        new SettingStep.ConfigureSemiSync(
                                DB1, new SemiSyncSettings(Duration.ofHours(1), 1, true, true)),
                        new Step.SetSemiSync(DB1, Step.SetSemiSync.Side.SOURCE, true),
                        new Step.SetReadOnly(DB1, false, false, Step.STATEMENT_TIMEOUT),
                        new SettingStep.SetEventsEnabled(DB1, events, true));
    }

    @Test
    void aPrimaryStaysReadOnlyIfItLostTransactionsThatAReplicaReceived() {
        assertThat(steps("db1 read-only gtid=1-995\n+ db2 gtid=1-990 retrieved=1-1000"))
                .isEmpty();
        assertThat(steps("db1 mariadb read-only gtid=0-1-995\n+ db2 mariadb gtid=0-1-1000"))
                .isEmpty();
        assertThat(steps("db1 read-only gtid=1-1000\n+ db2 gtid=1-990 retrieved=1-1000 errant=1-2"))
                .hasSize(1);
        assertThat(steps("db1 mariadb read-only gtid=0-1-1000\n+ db2 mariadb gtid=0-1-1000,7-9-5"))
                .hasSize(1);
    }

    @Test
    void aPrimaryStaysReadOnlyIfItLostTransactionsOfThePreviousPrimary() {
        String predecessorUuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
        String primary = "db1 read-only gtid=" + predecessorUuid + ":1-995\n";

        assertThat(steps(primary + "+ db2 gtid=" + predecessorUuid + ":1-1000")).isEmpty();
        assertThat(steps(primary + "+ db2 gtid=" + predecessorUuid + ":1-990 retrieved=" + predecessorUuid
                        + ":991-1000"))
                .isEmpty();
        assertThat(steps("db1 mariadb read-only gtid=0-77-995\n+ db2 mariadb gtid=0-77-1000"))
                .isEmpty();
    }

    @Test
    void errantTransactionsOfAReplicaDoNotKeepThePrimaryReadOnly() {
        String unrelatedUuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

        assertThat(steps("db1 read-only gtid=1-1000\n+ db2 gtid=1-1000," + unrelatedUuid + ":1-3"))
                .hasSize(1);
        assertThat(steps("db1 read-only gtid=1-1000,db2:1-5\n+ db2 gtid=1-1000,db2:1-6"))
                .hasSize(1);
        assertThat(steps("db1 mariadb read-only gtid=0-1-1000\n+ db2 mariadb gtid=0-2-1001"))
                .hasSize(1);
    }

    @Test
    void restoresSemiSyncOnAWritablePrimaryOnlyIfAReplicaCanAcknowledge() {
        assertThat(steps(RESTARTED_PRIMARY + "\n+ db2 semi-sync-replica"))
                .contains(new Step.SetSemiSync(DB1, Step.SetSemiSync.Side.SOURCE, true));
        assertThat(plan(RESTARTED_PRIMARY + "\n+ db2\n+ db3 semi-sync-replica io-error"))
                .isInstanceOf(PlanningResult.Refusal.class);
    }
}
