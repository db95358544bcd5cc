package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.Downtime;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The old primary or the target of a takeover fails before both have their new roles. */
class LeftoverTakeoversTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverSucceedsIfTheConvergenceRepairsAFailedStep(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db1", Kind.START_REPLICATION), StatementOutcome.FAIL);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            assertThat(sim.server("db1").isReplicating()).isTrue();
            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void aResumedTakeoverWaitsForItsLeaseBeforeItGivesUpOnAServer() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                script.crashLeader();
                sim.faults()
                        .beforeStatement(
                                on("db1", Kind.SET_READ_ONLY),
                                () -> sim.faults().suspendLease(Duration.ofSeconds(1)));
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            assertThat(sim.server("db2").source()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryThatRestartsWritableBelowItsAttachedTargetIsNotThePrimaryAgain(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            loseBothServersOfATakeover(sim);

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();
            assertThat(sim.server("db2").source()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTargetThatFailsWhileAttachedRejoinsBelowItsSuccessor(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            loseBothServersOfATakeover(sim);
            script.awaitCluster("db3");

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db3", "db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverIsNotRolledBackIfAReplicaHoldsAWriteThatItsTargetHasLost(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            Write write = script.commit("db2");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));

            script.restart("db2", /* isWritable= */ false, 1);
            sim.awaitRecovery();

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).allMatch(SimServer::isReadOnly);
            sim.await(sim.forceFailover("db2", Optional.empty()));
            sim.await(
                    "the write on a primary",
                    () -> sim.servers().stream().anyMatch(server -> server.isWritable() && server.hasRowOf(write)));
        });
    }

    /** Leaves db1 and db2 down, each with the other as its source. */
    private static void loseBothServersOfATakeover(Simulation sim) {
        sim.faults()
                .beforeStatement(
                        statement -> sim.server("db2").isWritable()
                                && statement.server().name().equals("db2"),
                        () -> sim.faults().kill("db2"));
        sim.faults()
                .beforeStatement(
                        on("db1", Kind.START_REPLICATION), () -> sim.faults().kill("db1"));
        var _ = sim.takeOver("db1", Optional.of("db2"));
        sim.awaitRecovery();
    }

    @Test
    void aTargetThatReturnsWithItsOldSourceIsNotOpenedWithoutSemiSync() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                sim.faults().beginOutage("db2", Outage.POWER_OFF);
                sim.faults().runAfter(Duration.ofMillis(5), script::crashLeader);
            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofMinutes(1));

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            assertThat(script.commit("db2").wasAcknowledgedByReplicas()).isTrue();
        });
    }

    @Test
    void aFormerPrimaryThatRestartsAsASemiSyncSourceDuringItsDemotionReplicates() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.faults().beforeStatement(on("db1", Kind.START_REPLICATION), () -> {
                sim.faults().kill("db1");
                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(800), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
                sim.faults()
                        .runAfter(Duration.ofMillis(2700), () -> sim.faults().endOutage("db2"));
            });
            sim.addLoad(Duration.ofMillis(100));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void theDowntimeOfALostReplicaDoesNotLeaveItsApplierBlockedBySemiSync() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.addLoad(Duration.ofMillis(100));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().stopReplica("db1");
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().kill("db1");
            sim.faults().kill("db2");
            sim.await("the promotion", sim.server("db3")::isWritable);
            sim.sleep(Duration.ofSeconds(3));

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").instance().semiSync().sourceEnabled()).isFalse();
        });
    }

    @Test
    void aDeadFormerReplicaDoesNotKeepSemiSyncEnabledOnTheFormerPrimary() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().kill("db3"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            script.restart("db1", /* isWritable= */ false, 0);

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").instance().semiSync().sourceEnabled()).isFalse();
        });
    }

    @Test
    void aTargetThatReturnsWithItsOldSourceKeepsTheCluster() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), () -> {
                                sim.faults().beginOutage("db1", Outage.ISOLATE);
                                sim.faults().beginOutage("db2", Outage.ISOLATE);
                            }));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.commit(new MetadataChange.BeginMaintenance(
                    sim.key("db2"), "dba", "check", sim.clock().instant(), Optional.empty()));

            sim.faults().endOutage("db1");
            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.state().clusters().findByName("db2:3306")).isPresent();
        });
    }

    @Test
    void anEarlierDowntimeDoesNotKeepTheOldPrimaryOfATakeoverOut() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            Instant now = sim.clock().instant();
            sim.commit(new MetadataChange.BeginDowntime(
                    new Downtime(sim.key("db1"), "dba", "patching", now, now.plus(Duration.ofHours(2)))));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            script.loseServerAt("db1", Kind.STOP_REPLICATION);
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db1");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverIsCompletedWhenItsTargetRestartsWithWrites(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            Write write = script.commit("db2");
            sim.faults().stopReplica("db3");
            sim.faults().kill("db2");
            sim.sleep(Duration.ofMinutes(1));
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db1");
            assertThat(sim.server("db1").hasRowOf(write)).isTrue();
        });
    }

    @Test
    void theOldPrimaryRejoinsOnceAHungTargetHasLeftIt() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db2", Outage.HANG)));
            sim.faults().beforeStatement(on("db1", Kind.STOP_REPLICATION), () -> {
                sim.faults().kill("db1");
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(5500), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
            });
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(Duration.ofMillis(10_100));

            sim.faults().endOutage("db2");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void aTargetThatRestartsDuringItsOwnFailoverIsReopened() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofMillis(20),
                                            () -> sim.faults().kill("db2")));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(2), values -> true);
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.await(
                    "the failover",
                    () -> sim.state().recoveries().running().stream()
                            .anyMatch(recovery -> recovery.intent()
                                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                                    .isPresent()));

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    private static void startWithSemiSyncInOptionFile(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.addCluster("db1", "db2", "db3");
        sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
        sim.server("db2").enableSemiSyncReplica();
        sim.server("db3").enableSemiSyncReplica();
        script.start();
    }

    @Test
    void aReplicaLeavesAHungTargetAlthoughItsFirstMoveIsStuck() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4", "db5");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            script.start();
            sim.faults().stopReplica("db4", ReplicationThreads.SQL);
            sim.faults().stopReplica("db5");
            sim.sleep(SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db4", Kind.START_REPLICATION), () -> {
                sim.faults().beginOutage("db2", Outage.HANG);
                sim.faults().runAfter(Duration.ofMillis(5), script::crashLeader);
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            sim.sleep(Duration.ofMinutes(3));
            assertThat(sim.server("db4").source()).isPresent().isNotEqualTo(Optional.of(sim.key("db2")));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverLeavesAPrimaryAloneThatHasRestartedSinceItsPlanning(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofSeconds(3), values -> true);
            sim.servers().forEach(server -> server.setConnectRetry(Duration.ofSeconds(1)));
            script.start();
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofMillis(500));

            script.restart("db1", /* isWritable= */ true, 0);

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.awaitCluster("db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatAnOperatorStartsJustBeforeItsRollbackKeepsRunning(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().onStatement(RoleChangeScript.on("db1", Kind.SET_READ_ONLY), StatementOutcome.FAIL);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db3")
                                    && sim.server("db3").source().equals(Optional.of(sim.key("db2"))),
                            () -> sim.faults().startReplica("db3"));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRollbackOpensNoLosslessPrimaryWithoutSemiSync(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.SET_SEMI_SYNC), () -> {
                sim.server("db1").disableSemiSyncSource();
                script.crashLeader();
            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await(
                    "the outage",
                    () -> sim.leader().isEmpty() && sim.server("db1").isReadOnly());
            AtomicBoolean hadSemiSync = new AtomicBoolean();
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.MAKE_WRITABLE),
                            () -> hadSemiSync.set(
                                    sim.server("db1").instance().semiSync().sourceEnabled()));

            script.awaitCluster("db1", "db2", "db3");

            assertThat(hadSemiSync).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryWithWritesThatTheTargetLacksIsNotAttached(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                script.restart("db1", /* isWritable= */ true, 0);
                sim.network().addClient("late").write(sim.server("db1"));
                sim.network().cut("db1", "db2");
            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.recoveries().get(0).result().orElseThrow().lostReplicas())
                    .contains(sim.key("db1"));
            assertThat(sim.server("db1").isReplicating()).isFalse();
            assertThat(sim.server("db1").source()).isNotEqualTo(Optional.of(sim.key("db2")));
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTargetThatIsSlowToAnswerIsNotOpenedBesideARestartedPrimary(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db2")
                                    && statement.text().contains("source_enabled = true"),
                            () -> {
                                sim.faults().kill("db1");
                                sim.faults()
                                        .runAfter(
                                                Duration.ofNanos(1),
                                                () -> sim.faults().beginOutage("db2", Outage.CUT_FROM_LEADER));
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(500),
                                                () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(900),
                                                () -> sim.faults().endOutage("db2"));
                            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.recoveries().get(0).successor()).isEmpty();
            script.awaitCluster("db1", "db2");
        });
    }
}
