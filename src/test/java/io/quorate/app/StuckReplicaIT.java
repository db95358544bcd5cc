package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_0;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_9;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A source dies while a session holds a lock on a replica. Each lock is held until the test releases it. */
class StuckReplicaIT {

    private static final String READ_LOCK = "FLUSH TABLES WITH READ LOCK";

    @Test
    void anUnlockedReplicaIsPromotedInsteadOfALockedPreferredOne() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer lockedReplica = fixture.server("replica1");
            SandboxServer unlockedReplica = fixture.server("replica2");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            RecoveryRecord recovery;
            try (Connection backupSession = lockedReplica.connect()) {
                execute(backupSession, READ_LOCK);
                killPrimaryOnceReplicaHasAllRows(fixture, unlockedReplica);

                recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

                assertThat(recovery.successor()).contains(unlockedReplica.key());
                awaitThat("the locked replica is repointed to the new primary")
                        .until(() -> lockedReplica.replication().source().equals(Optional.of(unlockedReplica.key())));
            }
            fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow());
        }
    }

    @Test
    void promotesTheFirstReplicaToBeUnlockedWhenBothAreLocked() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer preferredReplica = fixture.server("replica1");
            SandboxServer otherReplica = fixture.server("replica2");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            RecoveryRecord recovery;
            try (Connection longBackupSession = preferredReplica.connect()) {
                execute(longBackupSession, READ_LOCK);
                try (Connection shortBackupSession = otherReplica.connect()) {
                    execute(shortBackupSession, READ_LOCK);
                    fixture.awaitMoreRows(20);
                    fixture.load().stop();
                    Optional<String> endPosition = fixture.primary().queryColumn("SHOW MASTER STATUS", "Position");
                    awaitThat("both replicas have received all rows")
                            .until(() -> Stream.of(preferredReplica, otherReplica)
                                    .allMatch(replica -> replica.replication()
                                            .status("Read_Source_Log_Pos")
                                            .equals(endPosition)));
                    fixture.primary().kill();
                    awaitThat("the I/O thread is stopped")
                            .until(() -> otherReplica
                                    .replication()
                                    .status("Replica_IO_Running")
                                    .equals(Optional.of("No")));
                    fixture.awaitProbeRounds(2);
                    assertThat(fixture.writableServers()).isEmpty();
                }

                recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

                assertThat(recovery.successor()).contains(otherReplica.key());
            }
            fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void aPrimaryThatRestartsWhileAllReplicasAreLockedCanCommitAgain(ServerDistribution distribution)
            throws SQLException {
        try (FailoverFixture fixture = startWithSemiSync(distribution)) {
            SandboxServer primary = fixture.primary();
            try (Connection firstLockHolder = fixture.server("replica1").connect();
                    Connection secondLockHolder = fixture.server("replica2").connect()) {
                execute(firstLockHolder, READ_LOCK);
                execute(secondLockHolder, READ_LOCK);
                fixture.awaitMoreRows(20);
                fixture.load().stop();
                primary.kill();
                awaitThat("the I/O threads are stopped")
                        .until(() -> fixture.servers().replicas().stream().allMatch(StuckReplicaIT::isIoStopped));

                primary.start();
                LosslessSemiSync.setSourceEnabled(primary, true);

                assertThat(fixture.awaitRecovery().successor()).isEmpty();
                assertThat(CompletableFuture.runAsync(
                                () -> primary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (2000000000)")))
                        .succeedsWithin(Duration.ofMinutes(1));
            }
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            fixture.assertReplicasUntouched();
            assertThat(fixture.writableServers()).containsExactly(primary);
        }
    }

    private static boolean isIoStopped(SandboxServer replica) {
        String column = replica.distribution().isMariaDb() ? "Slave_IO_Running" : "Replica_IO_Running";
        return replica.replication().status(column).equals(Optional.of("No"));
    }

    @Test
    void aReplicaUnderABackupLockSendsSemiSyncAcksToTheNewPrimary() throws SQLException {
        try (FailoverFixture fixture = startWithSemiSync(MYSQL_9);
                Connection backupSession = fixture.server("replica2").connect()) {
            execute(backupSession, "LOCK INSTANCE FOR BACKUP");
            fixture.setPromotionRule("replica2", PromotionRule.PREFER_NOT);
            killPrimaryOnceReplicaHasAllRows(fixture, fixture.server("replica1"));

            RecoveryRecord recovery = fixture.awaitRecovery();

            assertThat(recovery.result().orElseThrow().lostReplicas()).isEmpty();
            assertThat(LosslessSemiSync.isSourceEnabled(fixture.server("replica1")))
                    .isTrue();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
        }
    }

    @Test
    void reportsAFailedRecoveryAndRepointsTheLockedReplicaAfterANodeRestart() throws SQLException {
        try (FailoverFixture fixture = startWithSemiSync(MARIADB_11_4)) {
            SandboxServer lockedReplica = fixture.server("replica1");
            SandboxServer unlockedReplica = fixture.server("replica2");
            try (Connection backupSession = lockedReplica.connect()) {
                execute(backupSession, "BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT");
                killPrimaryOnceReplicaHasAllRows(fixture, unlockedReplica);

                RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

                assertThat(recovery.successor()).contains(unlockedReplica.key());
                assertThat(recovery.result().orElseThrow().isSuccessful()).isFalse();
                assertThat(recovery.result().orElseThrow().lostReplicas()).isEmpty();
                fixture.node().restart();
            }
            fixture.awaitHealthy(unlockedReplica, 1);
            unlockedReplica.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (2000000000)");
            awaitThat("the row is replicated")
                    .until(() -> ServerInspector.of(lockedReplica).hasRow(2_000_000_000));
        }
    }

    @Test
    void theFailoverWaitsForRowsThatOnlyALockedReplicaAcknowledged() throws SQLException {
        try (FailoverFixture fixture = startWithSemiSync(MARIADB_11_4)) {
            SandboxServer lockedReplica = fixture.server("replica1");
            SandboxServer laggingReplica = fixture.server("replica2");
            try (Connection backupSession = lockedReplica.connect()) {
                execute(backupSession, READ_LOCK);
                FailoverFixture.stopIoThread(laggingReplica);
                fixture.awaitMoreRows(30);
                fixture.load().stop();
                fixture.primary().kill();
                awaitThat("a candidate is chosen")
                        .until(() -> fixture.recoveries().stream()
                                .flatMap(recovery -> recovery.intent().stream())
                                .anyMatch(intent -> intent.successor().isPresent()));
                fixture.awaitProbeRounds(4);

                assertThat(fixture.writableServers()).isEmpty();
            }
            SandboxServer newPrimary =
                    fixture.server(fixture.awaitRecovery().successor().orElseThrow());
            long lastRow = fixture.load().lastAcknowledgedRow();
            assertThat(ServerInspector.of(newPrimary).countRowsUpTo(lastRow)).isEqualTo(lastRow);
        }
    }

    @Test
    void withoutGtidsAReplicaBlockedByARowLockIsRepointedLater() throws SQLException {
        try (FailoverFixture fixture =
                FailoverFixture.startWithoutGtid(MYSQL_8_0, builder -> builder.replicas(2), Map.of())) {
            SandboxServer lockedReplica = fixture.server("replica1");
            RecoveryRecord recovery;
            try (Connection reader = lockedReplica.connect()) {
                execute(reader, "BEGIN", "SELECT * FROM " + WriteLoad.TABLE + " LOCK IN SHARE MODE");
                killPrimaryOnceReplicaHasAllRows(fixture, fixture.server("replica2"));

                recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

                assertThat(lockedReplica.replication().source())
                        .contains(fixture.primary().key());
            }
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.StuckReplicaTest
    void aHungReplicaIsRepointedWhenItResumes() {
        try (FailoverFixture fixture = FailoverFixture.start(MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer hungReplica = fixture.server("replica1");
            hungReplica.pause();
            killPrimaryOnceReplicaHasAllRows(fixture, fixture.server("replica2"));
            RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());

            hungReplica.resume();

            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
            awaitThat("the downtime of the resumed replica ends")
                    .until(() -> !fixture.node()
                            .readModel()
                            .state()
                            .metadata()
                            .downtimes()
                            .containsKey(hungReplica.key()));
        }
    }

    @Test
    void aLockedReplicaOfADeadIntermediateSourceGetsANewSource() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                MYSQL_8_0,
                builder -> builder.replicas(1).replica(ReplicaSpec.named("low").below("replica1")),
                Map.of("RecoverIntermediateMasterClusterFilters", List.of("*")))) {
            SandboxServer lockedReplica = fixture.server("low");
            try (Connection backupSession = lockedReplica.connect()) {
                execute(backupSession, READ_LOCK);
                fixture.awaitMoreRows(20);
                fixture.server("replica1").kill();

                fixture.awaitHooksFinished(fixture.awaitRecovery());

                assertThat(lockedReplica.replication().source())
                        .contains(fixture.primary().key());
            }
            fixture.load().stop();
            long lastRow = fixture.load().lastAcknowledgedRow();
            awaitThat("the replica has all rows after the lock is released")
                    .until(() -> ServerInspector.of(lockedReplica).countRowsUpTo(lastRow) == lastRow);
        }
    }

    /** The relay log survives the change of source, and ends with half a transaction. */
    @Test
    @Tag("long")
    void aLockedReplicaRollsBackAPartiallyReceivedTransaction() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(MYSQL_8_0, builder -> builder.replicas(2));
                Connection backupSession = fixture.server("replica1").connect()) {
            SandboxServer lockedReplica = fixture.server("replica1");
            fixture.load().stop();
            fixture.primary().execute("CREATE TABLE app.wide (id INT PRIMARY KEY, content LONGTEXT)");
            fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
            execute(backupSession, "LOCK INSTANCE FOR BACKUP");
            Optional<String> positionBefore = lockedReplica.replication().status("Read_Source_Log_Pos");
            fixture.primary()
                    .execute("INSERT INTO app.wide WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                            + " WHERE i < 100) SELECT i, REPEAT('x', 1000000) FROM n");
            awaitThat("the locked replica has started to receive the transaction")
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> !lockedReplica
                            .replication()
                            .status("Read_Source_Log_Pos")
                            .equals(positionBefore));
            fixture.primary().kill();

            SandboxServer newPrimary = fixture.assertThatRecovery(fixture.awaitRecovery())
                    .replicatesToAllReplicas()
                    .promotedServer();

            String countQuery = "SELECT COUNT(*) FROM app.wide";
            assertThat(lockedReplica.queryOne(countQuery)).isEqualTo(newPrimary.queryOne(countQuery));
        }
    }

    private static FailoverFixture startWithSemiSync(ServerDistribution distribution) {
        FailoverFixture fixture = FailoverFixture.start(
                distribution, builder -> builder.replicas(2).with(LosslessSemiSync.options(distribution)));
        LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
        awaitThat("the node sees semi-sync")
                .until(() -> fixture.member(fixture.primary())
                        .instance()
                        .orElseThrow()
                        .semiSync()
                        .sourceActive());
        return fixture;
    }

    /** Writes more rows first, so that a locked applier has a transaction to block on. */
    private static void killPrimaryOnceReplicaHasAllRows(FailoverFixture fixture, SandboxServer replica) {
        fixture.awaitMoreRows(20);
        fixture.load().stop();
        awaitThat(replica + " has all rows")
                .until(() -> ServerInspector.of(replica).hasRow(fixture.load().lastAcknowledgedRow()));
        fixture.primary().kill();
    }

    private static void execute(Connection session, String... statements) throws SQLException {
        try (Statement statement = session.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
