package io.quorate.sim;

import static io.quorate.sim.RepairScript.GRACE_PERIOD;
import static io.quorate.sim.RepairScript.LONG_WAIT;
import static io.quorate.sim.server.Statement.Kind.CHANGE_SOURCE;
import static io.quorate.sim.server.Statement.Kind.SET_READ_ONLY;
import static io.quorate.sim.server.Statement.Kind.START_REPLICATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.reconcile.plan.ReplicationRepairRule;
import io.quorate.model.AuditRecord;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.GtidsOff;
import io.quorate.model.PromotionRule;
import io.quorate.model.RepairProgress;
import io.quorate.model.RepairProgress.State;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code RepairReplication} repairs, and what it leaves alone. */
class ReplicationRepairTest {

    private static final Duration WITHIN_GRACE_PERIOD = GRACE_PERIOD.minusSeconds(1);

    private static List<AuditRecord> audits(Simulation sim) {
        return sim.state().audits().records().stream()
                .filter(audit -> audit.type().equals("repair-replication"))
                .toList();
    }

    private static String clusterId(Simulation sim) {
        return sim.state().clusters().findByMember(sim.key("db2")).orElseThrow().id();
    }

    private static void setRepair(Simulation sim, boolean isOn) {
        sim.commit(new ClusterChange.SetPolicy(
                clusterId(sim), false, new TreeMap<>(Map.of("repairReplication", Boolean.toString(isOn)))));
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void restartsOnlyTheFailedThreadAndOnlyAfterTheGracePeriod(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2", "db3", "db4");
            sim.start();
            script.exhaustConnectionAttempts("db2");
            script.timeOutOnLock("db3", 1);
            sim.sleep(WITHIN_GRACE_PERIOD);
            assertThat(script.changesOf("db2")).isEmpty();
            assertThat(script.changesOf("db3")).isEmpty();

            script.awaitRepaired("db2");
            script.awaitRepaired("db3");

            assertThat(script.statementsOn("db2"))
                    .singleElement()
                    .matches(statement -> statement.text().contains("IO"));
            assertThat(script.statementsOn("db3"))
                    .singleElement()
                    .matches(statement -> statement.text().contains("SQL"));
            assertThat(audits(sim))
                    .map(AuditRecord::key)
                    .containsExactlyInAnyOrder(Optional.of(sim.key("db2")), Optional.of(sim.key("db3")));
            sim.settle();
        });
    }

    @Test
    void isOffUntilThePolicyTurnsItOn() {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, Flavor.MYSQL, "db2", "db3");
            sim.configure(RepairKeys.REPAIR_REPLICATION, RepairKeys.REPAIR_REPLICATION.defaultValue());
            sim.start();
            script.timeOutOnLock("db2", 100);
            sim.sleep(LONG_WAIT);
            assertThat(script.changesOf("db2")).isEmpty();
            assertThat(script.progress("db2")).isEmpty();

            setRepair(sim, true);
            script.awaitState("db2", State.ATTEMPTED);
            setRepair(sim, false);
            sim.await("the removal of the tag", () -> script.progress("db2").isEmpty());
        });
    }

    @Test
    void theLimitOnAttemptsSurvivesLeaderChangesAndEndsWithProgress() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            script.timeOutOnLock("db2", 100);
            sim.await("two attempts", () -> script.changesOf("db2").size() == 2);
            sim.faults().crashLeader(Duration.ofSeconds(5));
            script.awaitState("db2", State.FAILED);
            sim.faults().crashLeader(Duration.ofSeconds(5));
            sim.sleep(LONG_WAIT);

            assertThat(script.changesOf("db2")).hasSize(ReplicationRepairRule.MAX_ATTEMPTS);
            assertThat(script.statementsOn("db2").get(1).sentAtNanos()
                            - script.statementsOn("db2").get(0).sentAtNanos())
                    .isGreaterThan(GRACE_PERIOD.multipliedBy(2).toNanos());
            assertThat(audits(sim))
                    .isNotEmpty()
                    .allMatch(audit -> audit.message().startsWith("failed: "));

            sim.server("db2").setLockWaitTimeouts(0);
            sim.server("db2").startReplication(ReplicationThreads.SQL);
            script.awaitRepaired("db2");
            script.timeOutOnLock("db2", 1);
            script.awaitRepaired("db2");
            sim.settle();
        });
    }

    @Test
    void attemptsAreLimitedWhileTheReplicaAppliesItsBacklog() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            sim.faults().slowApplier("db2", Duration.ofSeconds(20));
            sim.sleep(Duration.ofSeconds(30));
            script.exhaustLogins("db2");
            sim.server("db2").setLoginRefused(true);

            script.awaitState("db2", State.FAILED);
            int appliedRows = sim.server("db2").rows().size();
            sim.sleep(LONG_WAIT);

            assertThat(sim.server("db2").rows()).hasSizeGreaterThan(appliedRows);
            assertThat(script.changesOf("db2")).hasSize(ReplicationRepairRule.MAX_ATTEMPTS);
        });
    }

    @Test
    void anIdleClusterDoesNotUseUpItsAttempts() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            script.stopLoad();
            for (int outage = 0; outage <= ReplicationRepairRule.MAX_ATTEMPTS; outage++) {
                script.exhaustConnectionAttempts("db2");
                script.awaitRepaired("db2");
            }
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void purgedBinaryLogsAreReportedAndNotRetried(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, flavor);
            script.exhaustLogins("db2");
            // The first purge keeps the file that db3 is reading.
            sim.server("db1").purgeBinaryLogs();
            sim.sleep(Duration.ofSeconds(2));
            sim.server("db1").purgeBinaryLogs();

            assertThat(script.awaitState("db2", State.FAILED).attempts()).isOne();
            sim.sleep(LONG_WAIT);

            assertThat(sim.server("db2").isRejectedBySource()).isTrue();
            assertThat(script.changesOf("db2")).containsExactly(START_REPLICATION);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aConflictingTransactionIsNeverSkippedOrRetried(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, flavor);
            script.causeConflict("db2");

            RepairProgress progress = script.awaitState("db2", State.FAILED);

            assertThat(script.changesOf("db2")).isEmpty();
            assertThat(progress.reason())
                    .contains(Integer.toString(script.channel("db2").sqlError().number()))
                    .doesNotContain(script.channel("db2").sqlError().message());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void deliberateStopsAreKept(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2", "db3", "db4", "db5", "db6");
            sim.start();
            sim.server("db2").stopReplication(ReplicationThreads.SQL);
            sim.faults().stopReplica("db3");
            script.timeOutOnLock("db4", 1);
            sim.faults().stopReplica("db4");
            // The I/O thread keeps its connection error, but had attempts left.
            sim.server("db5").setRetryLimit(1000);
            sim.network().cut("db5", "db1");
            sim.await(
                    "a connection error", () -> script.channel("db5").ioError().isPresent());
            sim.server("db5").stopReplication(ReplicationThreads.IO);
            sim.network().heal("db5", "db1");

            sim.sleep(LONG_WAIT);

            for (String host : List.of("db2", "db3", "db4", "db5")) {
                assertThat(sim.server(host).isReplicating()).as(host).isFalse();
                assertThat(script.changesOf(host)).as(host).isEmpty();
                assertThat(script.progress(host)).as(host).isEmpty();
            }
        });
    }

    enum Pause {
        DOWNTIME,
        CLUSTER_DOWNTIME,
        MAINTENANCE,
        RECOVERIES_DISABLED,
        BACKUP
    }

    @ParameterizedTest
    @EnumSource(Pause.class)
    void waitsForTheEndOf(Pause pause) {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            Instant now = sim.clock().instant();
            Instant end = now.plus(LONG_WAIT).plusSeconds(10);
            switch (pause) {
                case DOWNTIME ->
                    sim.commit(new MetadataChange.BeginDowntime(new Downtime(sim.key("db2"), "dba", "test", now, end)));
                case CLUSTER_DOWNTIME ->
                    sim.commit(new ClusterChange.SetDowntime(
                            clusterId(sim), Optional.of(new ClusterDowntime("dba", "test", now, end))));
                case MAINTENANCE ->
                    sim.commit(
                            new MetadataChange.BeginMaintenance(sim.key("db2"), "dba", "test", now, Optional.of(end)));
                case RECOVERIES_DISABLED -> sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
                case BACKUP -> sim.server("db2").setBackupLock(true);
            }
            script.timeOutOnLock("db2", 1);
            sim.sleep(LONG_WAIT);

            assertThat(script.changesOf("db2")).isEmpty();
            assertThat(script.progress("db2").map(RepairProgress::state))
                    .isEqualTo(pause == Pause.BACKUP ? Optional.of(State.WAITING) : Optional.empty());

            sim.commit(new RecoveryChange.SetRecoveriesDisabled(false));
            sim.server("db2").setBackupLock(false);
            script.awaitRepaired("db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPrimaryThatWaitsForSemiSyncGetsItsReplicaBack(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.start();
            script.exhaustConnectionAttempts("db2");
            assertThat(sim.server("db1").waitingCommits()).isPositive();

            script.awaitRepaired("db2");

            sim.settle();
            assertThat(audits(sim)).hasSize(1);
            assertThat(sim.server("db1").waitingCommits()).isZero();
            assertThat(sim.recoveries()).isEmpty();
        });
    }

    /** Stops both threads of {@code db2} with errors, and leaves transactions in its relay logs. */
    static RepairScript startWithUnappliedRelayLogs(Simulation sim, RepairScript script) {
        sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
        sim.start();
        sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
        script.timeOutOnLock("db2", 1);
        sim.sleep(Duration.ofSeconds(5));
        script.exhaustConnectionAttempts("db2");
        sim.commit(new RecoveryChange.SetRecoveriesDisabled(false));
        return script;
    }

    @Test
    void mariaDbKeepsItsRelayLogsWhileThePrimaryIsDownOrReadOnly() {
        Simulation.run(sim -> {
            RepairScript script = startWithUnappliedRelayLogs(sim, new RepairScript(sim, Flavor.MARIADB, "db2"));
            sim.faults().kill("db1");
            script.awaitState("db2", State.WAITING);
            sim.faults().endOutage("db1");
            sim.sleep(LONG_WAIT);
            assertThat(script.changesOf("db2")).isEmpty();

            sim.server("db1").setReadOnly(false);
            script.awaitRepaired("db2");
            sim.settle();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaIsNotReconnectedToAPrimaryThatLostItsTransactions(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = startWithUnappliedRelayLogs(sim, new RepairScript(sim, flavor, "db2"));
            int unreceived =
                    sim.server("db1").rows().size() - sim.server("db2").rows().size();
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, unreceived);

            script.awaitState("db2", State.FAILED);

            assertThat(script.changesOf("db2")).isEmpty();
        });
    }

    @Test
    void mariaDbAppliesTheOnlyOtherCopyOfAcknowledgedCommitsBeforeItReconnects() {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, Flavor.MARIADB, "db2");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            startWithUnappliedRelayLogs(sim, script);
            SimServer replica = sim.server("db2");
            Set<Long> held = replica.heldWrites();
            assertThat(replica.rows().values()).hasSizeLessThan(held.size());

            sim.await("the I/O thread to connect", () -> {
                assertThat(replica.heldWrites()).containsAll(held);
                return replica.isReplicating();
            });

            script.awaitRepaired("db2");
            sim.settle();
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void mariaDbUsesGtidsAgainAfterApplyingItsRelayLogsForLong(boolean isDelayed, boolean crashesLeader) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, Flavor.MARIADB, "db2");
            SimServer replica = sim.server("db2");
            replica.enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            startWithUnappliedRelayLogs(sim, script);
            Set<Long> held = replica.heldWrites();
            replica.setSqlDelay(Duration.ofSeconds(isDelayed ? 200 : 0));
            replica.setApplyTime(Duration.ofSeconds(25));

            assertThat(sim.waitUntil(() -> !script.channel("db2").usesGtid(), LONG_WAIT))
                    .isTrue();
            replica.setApplyTime(Duration.ofMillis(1));
            if (crashesLeader) {
                sim.faults().crashLeader(Duration.ofSeconds(5));
            }
            sim.await("the I/O thread to connect", () -> {
                assertThat(replica.heldWrites()).containsAll(held);
                return replica.isReplicating();
            });
            if (isDelayed) {
                replica.disableSemiSyncReplicaWithoutReconnect();
            }

            assertThat(sim.waitUntil(() -> !sim.tags("db2").containsKey(GtidsOff.TAG), Duration.ofMinutes(5)))
                    .isTrue();
            assertThat(script.channel("db2").usesGtid()).isTrue();
            assertThat(replica.isReplicating()).isTrue();
        });
    }

    @Test
    void mariaDbRestartsItsOnlyAcknowledgerOnceCommitsNoLongerWaitForIt() {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, Flavor.MARIADB, "db2");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(1));
            startWithUnappliedRelayLogs(sim, script);

            script.awaitRepaired("db2");

            sim.settle();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void repointsALostReplicaEvenAfterTheRejoinPeriod(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2", "db3");
            sim.configure(RecoveryKeys.AWAIT_FAILED_PRIMARY_HOURS, 1);
            sim.start();
            script.loseReplicaInFailover(Duration.ofMinutes(61));
            sim.sleep(WITHIN_GRACE_PERIOD);
            assertThat(script.changesOf("db3")).isEmpty();

            script.awaitRepaired("db3");

            assertThat(sim.server("db3").source()).contains(sim.key("db2"));
            assertThat(sim.state().recoveries().serverStatuses().of(sim.key("db3")))
                    .map(ServerStatus::state)
                    .contains(ServerStatus.State.REJOINED);
            assertThat(sim.state().metadata().downtimes()).doesNotContainKey(sim.key("db3"));
            sim.settle();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theClustersPolicyCoversAReplicaThatRunsBelowTheFencedPrimary(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2", "db3");
            sim.configure(RepairKeys.REPAIR_REPLICATION, false);
            sim.start();
            setRepair(sim, true);
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            script.stopLoad();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().endOutage("db1");
            // No recovery knows of this move, so the replica has no status.
            sim.server("db3").replicateFrom(sim.server("db1"));

            sim.await("the repoint", () -> sim.server("db3").source().equals(Optional.of(sim.key("db2"))));

            script.awaitRepaired("db3");
            assertThat(sim.server("db1").source()).isEmpty();
            sim.settle();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLostReplicaKeepsRelayLogsThatTheNewPrimaryLacks(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, flavor);
            SimServer replica = sim.server("db3");
            replica.setApplyTime(Duration.ofDays(1));
            sim.network().cut("db2", "db1");
            sim.sleep(Duration.ofSeconds(3));
            sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES);
            sim.sleep(Duration.ofSeconds(10));
            sim.faults().kill("db1");
            sim.await(sim.forceFailover("db2", Optional.of("db2")));
            Optional<GtidSet> retrieved = script.channel("db3").retrievedGtids();
            sim.faults().endOutage("db3");

            script.awaitState("db3", State.FAILED);

            assertThat(script.changesOf("db3")).doesNotContain(CHANGE_SOURCE, START_REPLICATION);
            assertThat(script.channel("db3").retrievedGtids()).isEqualTo(retrieved);
        });
    }

    @Test
    void aRepointThatWouldBeRefusedStopsNothing() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            script.loseReplicaInFailover();
            sim.server("db2").purgeBinaryLogs();

            script.awaitState("db3", State.FAILED);

            assertThat(script.changesOf("db3")).isEmpty();
            assertThat(script.channel("db3").ioThread()).isEqualTo(ThreadState.CONNECTING);
        });
    }

    @Test
    void noReplicaIsRepointedWhileTheNewPrimaryIsReadOnly() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            script.loseReplicaInFailover();
            sim.server("db2").setReadOnly(true);
            script.awaitState("db3", State.WAITING);
            sim.sleep(LONG_WAIT);
            assertThat(script.changesOf("db3")).isEmpty();

            sim.server("db2").setReadOnly(false);
            script.awaitRepaired("db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderFinishesARepointFromAnyStep(Flavor flavor) {
        for (int step = 1; step <= 16; step++) {
            int crashStep = step;
            Simulation.run(sim -> {
                RepairScript script = new RepairScript(sim, flavor, "db2", "db3");
                sim.configure(RepairKeys.GRACE_SECONDS, 15);
                sim.start();
                script.loseReplicaInFailover();
                sim.sleep(Duration.ofSeconds(12));
                sim.faults().atStep(crashStep, () -> sim.faults().crashLeader(Duration.ofSeconds(2)));

                script.awaitRepaired("db3");

                assertThat(sim.server("db3").source()).contains(sim.key("db2"));
                sim.settle();
            });
        }
    }

    @Test
    void anInterruptedRetryOfTheFailoverNeedsNoRepair() {
        Simulation.run(sim -> {
            RepairScript.start(sim, Flavor.MYSQL);
            sim.faults().beginOutage("db3", Outage.ISOLATE);
            sim.sleep(Duration.ofSeconds(10));
            sim.faults().kill("db1");
            sim.awaitRecovery();
            // The replica reconnects, so only the intent shows the next leader that the I/O thread should run.
            sim.faults().endOutage("db1");
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == CHANGE_SOURCE,
                            () -> sim.faults().crashLeader(Duration.ofSeconds(2)));
            sim.faults().endOutage("db3");
            sim.await("the repoint", () -> sim.server("db3").source().equals(Optional.of(sim.key("db2"))));

            sim.await("replication", sim.server("db3")::isReplicating);

            assertThat(audits(sim)).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void setsAReplicaReadOnlyEvenIfItsReplicationIsBroken(Flavor flavor) {
        Simulation.run(sim -> {
            RepairScript script = new RepairScript(sim, flavor, "db2", "db3");
            sim.configure(RepairKeys.GRACE_SECONDS, 1);
            sim.start();
            script.causeConflict("db2");
            script.awaitState("db2", State.FAILED);
            script.stopLoad();

            sim.server("db2").setReadOnly(false);
            sim.await("read_only", sim.server("db2")::isReadOnly);

            assertThat(script.changesOf("db2")).containsOnly(SET_READ_ONLY);
        });
    }

    @Test
    void theOnlyWritableServerStaysWritable() {
        Simulation.run(sim -> {
            RepairScript script = RepairScript.start(sim, Flavor.MYSQL);
            script.stopLoad();
            sim.server("db1").setReadOnly(true);
            sim.server("db2").setReadOnly(false);

            script.awaitState("db2", State.WAITING);
            sim.sleep(LONG_WAIT);

            assertThat(sim.server("db2").isWritable()).isTrue();
        });
    }

    @Test
    void aLostStartIsNotRepeatedOnceItWouldDiscardRelayLogs() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            RepairScript script = RepairScript.start(sim, Flavor.MARIADB);
            sim.server("db2").setRetryLimit(1);
            sim.server("db2").setConnectRetry(Duration.ofMillis(200));
            script.timeOutOnLock("db2", 1);
            Predicate<Statement> isStart = RoleChangeScript.on("db2", Statement.Kind.START_REPLICATION);
            sim.faults().beforeStatement(isStart, () -> sim.faults().kill("db1"));
            sim.faults().onStatement(isStart, StatementOutcome.LOSE_REQUEST);

            sim.await("the repair", () -> !sim.server("db1").isRunning());
            Set<Long> held = sim.server("db2").heldWrites();
            sim.sleep(Duration.ofSeconds(5));

            assertThat(sim.server("db2").heldWrites()).containsAll(held);
        });
    }
}
