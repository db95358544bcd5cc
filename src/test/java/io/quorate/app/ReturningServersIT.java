package io.quorate.app;

import static io.quorate.app.FailoverFixture.stopReceiving;
import static io.quorate.app.FailoverFixture.waiting;
import static io.quorate.app.ThreeServers.assertCode;
import static io.quorate.app.ThreeServers.awaitReceived;
import static io.quorate.app.ThreeServers.isSuccessful;
import static io.quorate.app.ThreeServers.path;
import static io.quorate.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.sandbox.ServerDistribution.MYSQL_8_0;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.LosslessSemiSync;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.StallableLink;
import io.quorate.sandbox.TopologyBuilder;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node notices when a server returns with more or fewer transactions than the rest of its cluster. */
@Tag("long")
class ReturningServersIT {

    /** After a crash, MariaDB then removes from its binary log the commits that were still waiting for a replica. */
    private static final String[] TRUNCATING = {
        "init-rpl-role=SLAVE", "sync-binlog=1", "innodb-flush-log-at-trx-commit=1"
    };

    // https://github.com/signal18/replication-manager/issues/46
    @Test
    void aMariaDbPrimaryWithUnsentRowsIsNotRejoinedAfterItsSuccessorOvertookIt() {
        try (ThreeServers s = ThreeServers.of(
                MARIADB_11_4, builder -> builder.with("gtid-strict-mode=OFF").behindLinks())) {
            s.a.link().orElseThrow().cut();
            s.a.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.a.kill();
            SandboxServer promoted =
                    s.fixture.assertThatRecovery(s.fixture.awaitRecovery()).promoted();
            s.rows.write(promoted, 20);
            s.a.link().orElseThrow().restore();

            assertCode(s.startAndRejoin(s.a), "ERROR");

            assertThat(s.a.replication().source()).isEmpty();
            assertThat(ServerInspector.of(s.a).hasRow(-1)).isTrue();
            assertThat(s.fixture.writable()).containsExactly(promoted);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-21117
    @Test
    void aPrimaryThatTruncatedAnUnacknowledgedCommitRejoins() {
        try (ThreeServers s = ThreeServers.lossless(MARIADB_11_4, TRUNCATING)) {
            CompletableFuture<Boolean> acknowledged = blockCommit(s);
            s.a.kill();
            s.b.replication().start();
            s.c.replication().start();
            SandboxServer promoted =
                    s.fixture.assertThatRecovery(s.fixture.awaitRecovery()).promoted();
            s.rows.write(promoted, 5);

            assertCode(s.startAndRejoin(s.a), "OK");

            s.rows.awaitOn(s.a, s.b, s.c);
            assertThat(acknowledged.join()).isFalse();
            assertThat(List.of(s.a, s.b, s.c))
                    .noneMatch(server -> ServerInspector.of(server).hasRow(-1));
        }
    }

    // https://github.com/MariaDB/server/pull/3099 (MDEV-33465)
    @Test
    void aPrimaryThatTruncatedAReplicatedCommitIsDiagnosed() {
        try (ThreeServers s = ThreeServers.lossless(MARIADB_11_4, TRUNCATING)) {
            s.fixture.operator().disableRecoveries();
            s.b.execute("SET GLOBAL rpl_semi_sync_slave_enabled = OFF");
            s.c.execute("SET GLOBAL rpl_semi_sync_slave_enabled = OFF");
            CompletableFuture<Boolean> acknowledged = blockCommit(s);
            for (SandboxServer replica : List.of(s.b, s.c)) {
                replica.replication().start();
                waiting(replica + " has the commit")
                        .until(() -> ServerInspector.of(replica).hasRow(-1));
            }
            s.a.kill();
            assertThat(acknowledged.join()).isFalse();
            // Because they are stopped meanwhile, the replicas take the new transaction for the old one with the same
            // GTID and report no error.
            s.fixture.stopReplicas(List.of(s.b, s.c));

            s.a.start();
            s.rows.write(s.a, 5);
            s.b.replication().start();
            s.c.replication().start();

            assertThat(ServerInspector.of(s.a).hasRow(-1)).isFalse();
            s.fixture.awaitDiagnosis(s.a, "MasterIdentityChanged", "");
        }
    }

    // https://github.com/cybozu-go/moco/issues/813
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aCommitThatWaitsDuringAForcedFailoverIsNotAcknowledgedOrRejoined(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.lossless(distribution)) {
            CompletableFuture<Boolean> acknowledged = blockCommit(s);

            s.fixture.operator().command("force-master-failover/" + path(s.a));

            RecoveryRecord recovery = s.fixture.awaitRecovery();
            SandboxServer promoted = s.fixture.server(recovery.successor().orElseThrow());
            s.rows.assertOn(promoted);
            waiting("the old primary is read-only").until(s.a::isSeenReadOnly);
            boolean isOnSuccessor = ServerInspector.of(promoted).hasRow(-1);
            assertThat(acknowledged.orTimeout(100, TimeUnit.SECONDS).join() && !isOnSuccessor)
                    .as("the commit was acknowledged but is missing on the successor")
                    .isFalse();
            assertCode(s.fixture.operator().read("rejoin/" + path(s.a)), isOnSuccessor ? "OK" : "ERROR");
        }
    }

    // https://github.com/signal18/replication-manager/issues/306
    @Test
    void aFailoverToAStaleReplicaAfterAFullOutageIsUnsuccessful() {
        try (ThreeServers s = ThreeServers.lossless(MARIADB_11_4)) {
            s.c.kill();
            s.rows.write(s.a, 20);
            s.rows.awaitOn(s.b);
            s.fixture.awaitProbeRounds(3);
            s.b.kill();
            s.a.kill();
            s.fixture.awaitDiagnosis(s.a, "DeadMasterAndReplicas", "");

            s.c.start();

            RecoveryRecord recovery = s.fixture.awaitRecovery();
            assertThat(s.rows.areOn(s.c)).isFalse();
            assertThat(isSuccessful(recovery))
                    .as("%s", s.fixture.steps(recovery))
                    .isFalse();
        }
    }

    // https://github.com/signal18/replication-manager/issues/1696
    @Test
    void aFailoverToAReplicaThatLostItsRelayLogsIsUnsuccessful() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0)) {
            s.c.kill();
            s.b.execute("STOP REPLICA SQL_THREAD");
            s.rows.write(s.a, 20);
            awaitReceived(s.b, s.a);
            s.fixture.awaitProbeRounds(3);
            s.b.kill();
            s.a.kill();
            s.fixture.awaitDiagnosis(s.a, "DeadMasterAndReplicas", "");

            s.b.start();

            RecoveryRecord recovery = s.fixture.awaitRecovery();
            assertThat(s.rows.areOn(s.b)).isFalse();
            assertThat(isSuccessful(recovery))
                    .as("%s", s.fixture.steps(recovery))
                    .isFalse();
        }
    }

    // https://github.com/signal18/replication-manager/issues/1696, with the report's two servers
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyReplicaLosesItsRelayLogsAndTheLossIsRecorded(boolean isSemiSync) {
        try (FailoverFixture fixture = FailoverFixture.start(
                MARIADB_11_4,
                builder -> (isSemiSync ? builder.with(LosslessSemiSync.options(MARIADB_11_4)) : builder).replicas(1),
                Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            if (isSemiSync) {
                LosslessSemiSync.setSourceEnabled(primary, true);
            }
            NumberedRows rows = NumberedRows.create(fixture);
            rows.write(primary, 1);
            rows.awaitOn(replica);
            replica.execute("STOP REPLICA SQL_THREAD");
            rows.write(primary, 20);
            awaitReceived(replica, primary);
            fixture.awaitProbeRounds(3);
            replica.kill();
            primary.kill();
            fixture.awaitDiagnosis(primary, "DeadMasterAndReplicas", "");

            replica.start();

            RecoveryRecord.Result result = fixture.awaitRecovery().result().orElseThrow();
            assertThat(rows.areOn(replica)).isFalse();
            assertThat(result.loss().flatMap(RecoveryRecord.Loss::count)).contains(20L);
            // The loss makes the recovery unsuccessful only if semi-sync had guaranteed these rows.
            assertThat(result.isSuccessful()).isEqualTo(!isSemiSync);
        }
    }

    // https://github.com/signal18/replication-manager/issues/145
    @Test
    void aReplicaThatWasDownDuringTheFailoverRejoinsTheSuccessor() {
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4)) {
            s.b.kill();
            s.rows.write(s.a, 5);
            s.rows.awaitOn(s.c);
            s.rows.write(s.failOver(s.a), 5);

            assertCode(s.startAndRejoin(s.b), "OK");
            assertCode(s.startAndRejoin(s.a), "OK");

            s.rows.awaitOn(s.a, s.b);
            assertThat(s.b.replication().source()).contains(s.c.key());
            assertThat(s.fixture.writable()).containsExactly(s.c);
        }
    }

    // https://github.com/signal18/replication-manager/issues/345
    @ParameterizedTest
    @EnumSource(names = {"MARIADB_10_11", "MARIADB_11_4"})
    void theFirstPrimaryRejoinsAfterTwoFailovers(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            SandboxServer second = s.failOver(s.a);
            SandboxServer third = s.otherReplica(second);
            s.rows.write(second, 5);
            s.rows.awaitOn(third);
            s.fixture.awaitHealthy(second, 1);
            s.rows.write(s.failOver(second), 5);

            assertCode(s.startAndRejoin(s.a), "OK");
            assertCode(s.startAndRejoin(second), "OK");

            s.rows.awaitOn(s.a, second);
            assertThat(s.fixture.writable()).containsExactly(third);
        }
    }

    // https://github.com/yandex/mysync/pull/185
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aReplicaMovedBelowASourceThatIsBehindItAppliesNothingTwice(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            stopReceiving(s.b);
            s.rows.write(s.a, 20);
            s.rows.awaitOn(s.c);
            s.fixture.awaitProbeRounds(2);

            JsonNode answer = s.fixture.operator().read("relocate/" + path(s.c) + "/" + path(s.b));

            SandboxServer source = answer.path("Code").asText().equals("OK") ? s.b : s.a;
            assertThat(s.c.replication().source()).contains(source.key());
            s.b.replication().start();
            s.rows.write(s.a, 5);
            s.rows.awaitOn(s.b, s.c);
        }
    }

    // https://github.com/cybozu-go/moco/issues/419
    @Test
    void aShortDisconnectionMakesNoReplicaErrant() {
        try (ThreeServers s = ThreeServers.of(MYSQL_8_0, TopologyBuilder::behindLinks)) {
            StallableLink link = s.a.link().orElseThrow();
            s.fixture.awaitProbeRounds(2);
            // The replicas get ahead of the last probe of the primary.
            link.reject("quorate");
            s.rows.write(s.a, 20);
            s.rows.awaitOn(s.b, s.c);
            s.fixture.awaitProbeRounds(2);
            assertThat(s.readiness(s.a).findValuesAsText("kind")).doesNotContain("last_resort");
            link.resume();
            s.fixture.awaitHealthy(s.a, 2);

            s.fixture.assertNothingWasDone();
            s.takeOver(s.a, s.b);
            s.rows.write(s.b, 5);
            s.rows.awaitOn(s.a, s.c);
        }
    }

    /** Stops both I/O threads, and returns when the insertion of -1 waits for their acknowledgement. */
    private static CompletableFuture<Boolean> blockCommit(ThreeServers s) {
        stopReceiving(s.b);
        stopReceiving(s.c);
        CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
        Thread client = new Thread(() -> {
            try (Connection connection = s.a.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                acknowledged.complete(true);
            } catch (SQLException noAnswer) {
                acknowledged.complete(false);
            }
        });
        client.setDaemon(true);
        client.start();
        waiting("the commit waits for a semi-sync acknowledgement")
                .until(() -> s.a.queryOne(
                                "SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        return acknowledged;
    }
}
