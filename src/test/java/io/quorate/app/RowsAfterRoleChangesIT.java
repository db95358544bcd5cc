package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.FailoverFixture.stopIoThread;
import static io.quorate.app.ThreeServerFixture.assertCode;
import static io.quorate.app.ThreeServerFixture.purgeBinaryLogs;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takeovers and failovers in unusual circumstances leave every row on every server, exactly once. */
@Tag("long")
class RowsAfterRoleChangesIT {

    // https://github.com/signal18/replication-manager/issues/10
    @Test
    void losesNoRowsWhenEachServerHasItsOwnGtidDomain() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MARIADB_11_4)) {
            cluster.originalPrimary.execute("SET GLOBAL gtid_domain_id = 1");
            cluster.replica1.execute("SET GLOBAL gtid_domain_id = 2");
            cluster.replica2.execute("SET GLOBAL gtid_domain_id = 3");
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            cluster.rows.write(cluster.replica1, 5);
            cluster.fixture.awaitHealthy(cluster.replica1, 2);
            cluster.takeOver(cluster.replica1, cluster.replica2);
            cluster.rows.write(cluster.replica2, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica1);
            cluster.fixture.awaitHealthy(cluster.replica2, 2);

            cluster.rows.write(cluster.failOver(cluster.replica2), 5);

            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica1);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-20122
    @Test
    void aReplicaUsingCurrentPosSkipsNoRowsAfterALocalTransaction() {
        try (ThreeServerFixture cluster =
                ThreeServerFixture.of(MARIADB_11_4, builder -> builder.with("gtid-strict-mode=OFF"))) {
            for (SandboxServer replica : List.of(cluster.replica1, cluster.replica2)) {
                replica.execute("STOP SLAVE", "CHANGE MASTER TO MASTER_USE_GTID = current_pos", "START SLAVE");
            }
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
            cluster.replica2.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.fixture.awaitProbeRounds(2);

            RecoveryRecord recovery = cluster.killAndAwaitRecovery(cluster.originalPrimary);

            cluster.rows.write(cluster.fixture.assertThatRecovery(recovery).promotedServer(), 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-32020
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aPreparedXaTransactionCommitsAfterATakeoverAndAFailover(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            cluster.originalPrimary.execute(
                    "XA START 'x'", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)", "XA END 'x'", "XA PREPARE 'x'");
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            cluster.rows.write(cluster.replica1, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
            cluster.fixture.awaitHealthy(cluster.replica1, 2);

            SandboxServer promotedServer = cluster.failOver(cluster.replica1);

            promotedServer.execute("XA COMMIT 'x'");
            cluster.rows.write(promotedServer, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
            assertThat(List.of(cluster.originalPrimary, cluster.replica2))
                    .allMatch(server -> ServerInspector.of(server).hasRow(-1));
        }
    }

    // https://github.com/signal18/replication-manager/issues/788
    @Test
    void aPrivilegedWriterLeavesNoExtraRowsOnTheOldPrimary() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            CompletableFuture<Integer> writerResult =
                    CompletableFuture.supplyAsync(() -> writeUntilRefused(cluster.originalPrimary));
            awaitThat("the root account's rows reach the replica")
                    .until(() -> ServerInspector.of(cluster.replica1).hasRow(-10));

            cluster.takeOver(cluster.originalPrimary, cluster.replica1);

            int acknowledgedRows = writerResult.orTimeout(100, TimeUnit.SECONDS).join();
            assertThat(ServerInspector.of(cluster.replica1).countRowsUpTo(-1)).isGreaterThanOrEqualTo(acknowledgedRows);
            cluster.rows.write(cluster.replica1, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
            assertThat(ServerInspector.of(cluster.originalPrimary).countRowsUpTo(-1))
                    .isEqualTo(ServerInspector.of(cluster.replica1).countRowsUpTo(-1));
        }
    }

    // https://github.com/signal18/replication-manager/issues/284
    @Test
    void refusesATakeoverIfTheTargetPurgedAnErrantTransaction() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.replica1.execute("SET GLOBAL super_read_only = OFF", "FLUSH PRIVILEGES");
            purgeBinaryLogs(cluster.replica1);
            cluster.fixture.awaitProbeRounds(2);

            assertCode(cluster.requestTakeover(cluster.originalPrimary, cluster.replica1), "ERROR");

            assertThat(cluster.fixture.writableServers()).containsExactly(cluster.originalPrimary);
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
        }
    }

    // https://github.com/cybozu-go/moco/issues/370
    @Test
    void failsOverRightAfterATakeoverWhileRetrievedGtidSetIsEmpty() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            assertThat(cluster.originalPrimary
                            .replication()
                            .status("Retrieved_Gtid_Set")
                            .orElse(""))
                    .isEmpty();

            cluster.rows.write(cluster.failOver(cluster.replica1), 5);

            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
        }
    }

    // https://github.com/vitessio/vitess/issues/16724
    @Test
    void anEarlierPrimarysRowsAreNotTreatedAsErrantWhenOneReplicaLacksThem() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            cluster.fixture.awaitHealthy(cluster.replica1, 2);
            stopIoThread(cluster.replica2);
            cluster.rows.write(cluster.replica1, 10);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary);
            cluster.takeOver(cluster.replica1, cluster.originalPrimary);
            cluster.rows.write(cluster.originalPrimary, 10);
            cluster.rows.awaitAllPresentOn(cluster.replica1);
            assertThat(cluster.rows.areAllPresentOn(cluster.replica2)).isFalse();

            assertThat(cluster.failOver(cluster.originalPrimary)).isSameAs(cluster.replica2);

            cluster.rows.write(cluster.replica2, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
        }
    }

    // https://github.com/vitessio/vitess/issues/20078
    @Test
    void aWritableFormerPrimaryIsReportedAndRepointedByTheNextFailover() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            cluster.fixture.awaitHealthy(cluster.replica1, 2);
            cluster.originalPrimary.execute("SET GLOBAL read_only = OFF");
            cluster.fixture.awaitDiagnosis(cluster.originalPrimary, "WriteableReplica", "");

            SandboxServer promotedServer = cluster.failOver(cluster.replica1);

            cluster.rows.write(promotedServer, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
            cluster.fixture.awaitHealthy(promotedServer, 1);
            cluster.fixture.awaitDiagnosis(cluster.originalPrimary, "WriteableReplica", "");
        }
    }

    // https://github.com/vitessio/vitess/issues/19261
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void losesNoRowsWhenTheMostAdvancedReplicaLacksAutoPositioning(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            cluster.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            cluster.replica1.execute(
                    "STOP SLAVE",
                    "CHANGE MASTER TO "
                            + (distribution.isMariaDb() ? "MASTER_USE_GTID = no" : "MASTER_AUTO_POSITION = 0"),
                    "START SLAVE");
            stopIoThread(cluster.replica2);
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.rows.awaitAllPresentOn(cluster.replica1);
            cluster.fixture.awaitProbeRounds(2);

            RecoveryRecord recovery = cluster.killAndAwaitRecovery(cluster.originalPrimary);

            SandboxServer promotedServer =
                    cluster.fixture.assertThatRecovery(recovery).promotedServer();
            cluster.rows.assertAllPresentOn(promotedServer);
            cluster.rows.write(promotedServer, 5);
            SandboxServer otherReplica = cluster.otherReplica(promotedServer);
            if (!recovery.result().orElseThrow().lostReplicas().contains(otherReplica.key())) {
                otherReplica.replication().start();
                cluster.rows.awaitAllPresentOn(otherReplica);
            }
        }
    }

    // https://github.com/vitessio/vitess/issues/20199
    @Test
    void losesNoRowsWhenBothReplicasHaveErrantTransactions() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            cluster.replica1.execute(
                    "SET GLOBAL super_read_only = OFF", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.replica2.execute(
                    "SET GLOBAL super_read_only = OFF", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-2)");
            stopIoThread(cluster.replica2);
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.rows.awaitAllPresentOn(cluster.replica1);
            cluster.fixture.awaitProbeRounds(2);
            assertThat(cluster.readiness(cluster.originalPrimary).findValuesAsText("kind"))
                    .contains("last_resort");

            SandboxServer promotedServer = cluster.failOver(cluster.originalPrimary);

            assertThat(cluster.fixture.writableServers()).containsExactly(promotedServer);
            assertThat(ServerInspector.of(cluster.replica1).hasRow(-1)).isTrue();
            assertThat(ServerInspector.of(cluster.replica2).hasRow(-2)).isTrue();
        }
    }

    /** Inserts -1, -2, -3 … as root, and returns how many of them were acknowledged. */
    private static int writeUntilRefused(SandboxServer primary) {
        int acknowledgedRowCount = 0;
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            while (true) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + -(acknowledgedRowCount + 1) + ")");
                acknowledgedRowCount++;
                statement.execute("DO SLEEP(0.01)");
            }
        } catch (SQLException refused) {
            return acknowledgedRowCount;
        }
    }
}
