package io.quorate.app;

import static io.quorate.app.FailoverFixture.stopReceiving;
import static io.quorate.app.FailoverFixture.waiting;
import static io.quorate.app.ThreeServers.assertCode;
import static io.quorate.app.ThreeServers.purgeBinaryLogs;
import static io.quorate.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.sandbox.ServerDistribution.MYSQL_8_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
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
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4)) {
            s.a.execute("SET GLOBAL gtid_domain_id = 1");
            s.b.execute("SET GLOBAL gtid_domain_id = 2");
            s.c.execute("SET GLOBAL gtid_domain_id = 3");
            s.rows.write(s.a, 5);
            s.takeOver(s.a, s.b);
            s.rows.write(s.b, 5);
            s.fixture.awaitHealthy(s.b, 2);
            s.takeOver(s.b, s.c);
            s.rows.write(s.c, 5);
            s.rows.awaitOn(s.a, s.b);
            s.fixture.awaitHealthy(s.c, 2);

            s.rows.write(s.failOver(s.c), 5);

            s.rows.awaitOn(s.a, s.b);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-20122
    @Test
    void aLocalTransactionUnderCurrentPosSkipsNoRows() {
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4, builder -> builder.with("gtid-strict-mode=OFF"))) {
            for (SandboxServer replica : List.of(s.b, s.c)) {
                replica.execute("STOP SLAVE", "CHANGE MASTER TO MASTER_USE_GTID = current_pos", "START SLAVE");
            }
            s.rows.write(s.a, 5);
            s.rows.awaitOn(s.b, s.c);
            s.c.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.fixture.awaitProbeRounds(2);

            RecoveryRecord recovery = s.kill(s.a);

            s.rows.write(s.fixture.assertThatRecovery(recovery).promoted(), 5);
            s.rows.awaitOn(s.b, s.c);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-32020
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aPreparedXaTransactionCommitsAfterATakeoverAndAFailover(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            s.a.execute(
                    "XA START 'x'", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)", "XA END 'x'", "XA PREPARE 'x'");
            s.rows.write(s.a, 5);
            s.takeOver(s.a, s.b);
            s.rows.write(s.b, 5);
            s.rows.awaitOn(s.a, s.c);
            s.fixture.awaitHealthy(s.b, 2);

            SandboxServer promoted = s.failOver(s.b);

            promoted.execute("XA COMMIT 'x'");
            s.rows.write(promoted, 5);
            s.rows.awaitOn(s.a, s.c);
            assertThat(List.of(s.a, s.c))
                    .allMatch(server -> ServerInspector.of(server).hasRow(-1));
        }
    }

    // https://github.com/signal18/replication-manager/issues/788
    @Test
    void aPrivilegedWriterLeavesNoExtraRowsOnTheOldPrimary() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            CompletableFuture<Integer> acknowledged = CompletableFuture.supplyAsync(() -> writeUntilRefused(s.a));
            waiting("the root account's rows reach the replica").until(() -> ServerInspector.of(s.b).hasRow(-10));

            s.takeOver(s.a, s.b);

            int last = acknowledged.orTimeout(100, TimeUnit.SECONDS).join();
            assertThat(ServerInspector.of(s.b).rowsUpTo(-1)).isGreaterThanOrEqualTo(last);
            s.rows.write(s.b, 5);
            s.rows.awaitOn(s.a, s.c);
            assertThat(ServerInspector.of(s.a).rowsUpTo(-1))
                    .isEqualTo(ServerInspector.of(s.b).rowsUpTo(-1));
        }
    }

    // https://github.com/signal18/replication-manager/issues/284
    @Test
    void aTargetThatPurgedAnErrantTransactionDoesNotTakeOver() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.b.execute("SET GLOBAL super_read_only = OFF", "FLUSH PRIVILEGES");
            purgeBinaryLogs(s.b);
            s.fixture.awaitProbeRounds(2);

            assertCode(s.requestTakeover(s.a, s.b), "ERROR");

            assertThat(s.fixture.writable()).containsExactly(s.a);
            s.rows.write(s.a, 5);
            s.rows.awaitOn(s.b, s.c);
        }
    }

    // https://github.com/cybozu-go/moco/issues/370
    @Test
    void aFailoverFollowsATakeoverWithNothingRetrievedInBetween() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.takeOver(s.a, s.b);
            assertThat(s.a.replication().status("Retrieved_Gtid_Set").orElse(""))
                    .isEmpty();

            s.rows.write(s.failOver(s.b), 5);

            s.rows.awaitOn(s.a, s.c);
        }
    }

    // https://github.com/vitessio/vitess/issues/16724
    @Test
    void rowsOfAnEarlierPrimaryThatOneReplicaLacksAreNotErrant() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            s.takeOver(s.a, s.b);
            s.fixture.awaitHealthy(s.b, 2);
            stopReceiving(s.c);
            s.rows.write(s.b, 10);
            s.rows.awaitOn(s.a);
            s.takeOver(s.b, s.a);
            s.rows.write(s.a, 10);
            s.rows.awaitOn(s.b);
            assertThat(s.rows.areOn(s.c)).isFalse();

            assertThat(s.failOver(s.a)).isSameAs(s.c);

            s.rows.write(s.c, 5);
            s.rows.awaitOn(s.b, s.c);
        }
    }

    // https://github.com/vitessio/vitess/issues/20078
    @Test
    void aFormerPrimaryThatIsWritableAgainFollowsTheSuccessorAndIsReported() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            s.takeOver(s.a, s.b);
            s.fixture.awaitHealthy(s.b, 2);
            s.a.execute("SET GLOBAL read_only = OFF");
            s.fixture.awaitDiagnosis(s.a, "WriteableReplica", "");

            SandboxServer promoted = s.failOver(s.b);

            s.rows.write(promoted, 5);
            s.rows.awaitOn(s.a, s.c);
            s.fixture.awaitHealthy(promoted, 1);
            s.fixture.awaitDiagnosis(s.a, "WriteableReplica", "");
        }
    }

    // https://github.com/vitessio/vitess/issues/19261
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void rowsThatOnlyAReplicaWithoutAutoPositioningHasSurvive(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            s.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            s.b.execute(
                    "STOP SLAVE",
                    "CHANGE MASTER TO "
                            + (distribution.isMariaDb() ? "MASTER_USE_GTID = no" : "MASTER_AUTO_POSITION = 0"),
                    "START SLAVE");
            stopReceiving(s.c);
            s.rows.write(s.a, 20);
            s.rows.awaitOn(s.b);
            s.fixture.awaitProbeRounds(2);

            RecoveryRecord recovery = s.kill(s.a);

            SandboxServer promoted = s.fixture.assertThatRecovery(recovery).promoted();
            s.rows.assertOn(promoted);
            s.rows.write(promoted, 5);
            SandboxServer other = s.otherReplica(promoted);
            if (!recovery.result().orElseThrow().lostReplicas().contains(other.key())) {
                other.replication().start();
                s.rows.awaitOn(other);
            }
        }
    }

    // https://github.com/vitessio/vitess/issues/20199
    @Test
    void losesNoRowsWhenBothReplicasHaveErrantTransactions() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            s.b.execute("SET GLOBAL super_read_only = OFF", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.c.execute("SET GLOBAL super_read_only = OFF", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-2)");
            stopReceiving(s.c);
            s.rows.write(s.a, 20);
            s.rows.awaitOn(s.b);
            s.fixture.awaitProbeRounds(2);
            assertThat(s.readiness(s.a).findValuesAsText("kind")).contains("last_resort");

            SandboxServer promoted = s.failOver(s.a);

            assertThat(s.fixture.writable()).containsExactly(promoted);
            assertThat(ServerInspector.of(s.b).hasRow(-1)).isTrue();
            assertThat(ServerInspector.of(s.c).hasRow(-2)).isTrue();
        }
    }

    /** Inserts -1, -2, -3 … as root, and returns how many of them were acknowledged. */
    private static int writeUntilRefused(SandboxServer primary) {
        int acknowledged = 0;
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            while (true) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + -(acknowledged + 1) + ")");
                acknowledged++;
                statement.execute("DO SLEEP(0.01)");
            }
        } catch (SQLException refused) {
            return acknowledged;
        }
    }
}
