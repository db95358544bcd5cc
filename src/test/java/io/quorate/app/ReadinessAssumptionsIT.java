package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the readiness report and the failover result when real servers violate one of Quorate's assumptions. */
class ReadinessAssumptionsIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_11_4;
    private static final ServerDistribution MYSQL = ServerDistribution.MYSQL_8_4;
    private static final String DISABLE_BINLOG = "SET SESSION sql_log_bin = 0";
    private static final String CREATE_HEARTBEAT_TABLE = "CREATE TABLE beat.heartbeat SELECT 1 AS seconds";

    @Test
    void aFailedLagQueryIsRepeatedByTheNextProbeAndByTheRecovery(@TempDir Path folder) throws IOException {
        Path releaseHookFile = folder.resolve("proceed");
        Map<String, ?> settings = Map.of(
                "ReplicationLagQuery",
                "SELECT seconds FROM beat.heartbeat",
                "FailMasterPromotionOnLagMinutes",
                1,
                "PreFailoverProcesses",
                List.of("while [ -d '" + folder + "' ] && [ ! -e '" + releaseHookFile + "' ]; do sleep 0.1; done"));
        try (FailoverFixture fixture = FailoverFixture.start(MARIADB, builder -> builder.replicas(1), settings)) {
            SandboxServer replica = fixture.server("replica1");
            replica.execute(
                    DISABLE_BINLOG,
                    "CREATE DATABASE beat",
                    CREATE_HEARTBEAT_TABLE,
                    "GRANT SELECT ON beat.heartbeat TO quorate");
            awaitSummary(fixture, "state", "ready");

            replica.execute(DISABLE_BINLOG, "DROP TABLE beat.heartbeat");
            awaitSummary(fixture, "state", "not_ready");
            awaitWarning(fixture, "unanswered_query", replica, "ReplicationLagQuery");

            replica.execute(DISABLE_BINLOG, CREATE_HEARTBEAT_TABLE);
            fixture.awaitProbeRounds(3);
            assertThat(readinessSummary(fixture).path("state").asText()).isEqualTo("ready");

            replica.execute(DISABLE_BINLOG, "DROP TABLE beat.heartbeat");
            awaitSummary(fixture, "state", "not_ready");
            fixture.primary().kill();
            awaitThat("the recovery starts").until(() -> !fixture.recoveries().isEmpty());
            replica.execute(DISABLE_BINLOG, CREATE_HEARTBEAT_TABLE);
            Files.createFile(releaseHookFile);

            RecoveryRecord.Result result = fixture.awaitRecovery().result().orElseThrow();
            replica.execute(DISABLE_BINLOG, "REVOKE SELECT ON beat.heartbeat FROM quorate");
            assertThat(result.successor()).as("%s", result.errors()).contains(replica.key());
        }
    }

    @Test
    void aFailoverIsNotSuccessfulIfTheOnlyAcknowledgingReplicaRestarted() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(
                MARIADB,
                builder -> builder.with(LosslessSemiSync.options(MARIADB))
                        .replica(ReplicaSpec.named("acknowledging"))
                        .replica(ReplicaSpec.named("async").with("rpl_semi_sync_slave_enabled=OFF")))) {
            SandboxServer semiSyncReplica = fixture.server("acknowledging");
            SandboxServer asyncReplica = fixture.server("async");
            LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
            awaitSummary(fixture, "maxLoss", "none");
            fixture.setPromotionRule("async", PromotionRule.PREFER);
            fixture.operator().command("disable-global-recoveries");
            FailoverFixture.stopIoThread(asyncReplica);
            try (Connection connection = semiSyncReplica.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("FLUSH TABLES WITH READ LOCK");
                fixture.awaitMoreRows(5);
                fixture.load().stop();
                fixture.primary().kill();
                semiSyncReplica.kill();
            }
            semiSyncReplica.start();
            fixture.awaitProbeRounds(2);
            fixture.operator().command("enable-global-recoveries");

            RecoveryRecord.Result result = fixture.awaitRecovery().result().orElseThrow();

            SandboxServer promotedServer = fixture.server(result.successor().orElseThrow());
            assertThat(promotedServer
                            .queryOne("SELECT COUNT(*) FROM " + WriteLoad.TABLE)
                            .map(Long::parseLong))
                    .hasValueSatisfying(
                            rows -> assertThat(rows).isLessThan(fixture.load().lastAcknowledgedRow()));
            assertThat(result.isSuccessful()).as("%s", result.errors()).isFalse();
            assertThat(result.errors()).anyMatch(error -> error.contains(semiSyncReplica.key() + " restarted"));
        }
    }

    @Test
    void readinessWarnsOfPersistedSettingsMissingCredentialsAndIdempotentMode() {
        try (FailoverFixture fixture = FailoverFixture.start(
                MYSQL, builder -> builder.with(LosslessSemiSync.options(MYSQL)).replicas(2))) {
            SandboxServer replica = fixture.server("replica2");
            LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
            awaitSummary(fixture, "maxLoss", "none");
            assertThat(readinessSummary(fixture).path("state").asText()).isEqualTo("ready");
            assertThat(readinessSummary(fixture).findValuesAsText("kind"))
                    .doesNotContain("unanswered_query", "persisted_setting", "replication_account");
            try {
                replica.execute("SET PERSIST_ONLY read_only = 0");
                replica.execute(
                        "STOP REPLICA",
                        "CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = ''",
                        "START REPLICA USER = 'repl' PASSWORD = 'repl'");
                awaitWarning(fixture, "replication_account", replica, "ReplicationCredentialsQuery");
                awaitSummary(fixture, "maxLoss", "none");

                replica.execute("SET GLOBAL replica_exec_mode = IDEMPOTENT");
                awaitWarning(fixture, "unsafe_setting", replica, "replica_exec_mode");
                assertThat(readinessSummary(fixture).path("maxLoss").asText()).isEqualTo("unreceived");

                awaitWarning(fixture, "persisted_setting", replica, "read_only=OFF");
                assertThat(readinessSummary(fixture).path("state").asText()).isEqualTo("ready");

                fixture.load().stop();
                fixture.primary().execute("SET GLOBAL read_only = 1");
                awaitSummary(fixture, "state", "not_ready");
            } finally {
                replica.execute("RESET PERSIST", "SET GLOBAL replica_exec_mode = STRICT");
            }
        }
    }

    @Tag("long")
    @EachVersion
    void theDocumentedGrantsSufficeToRunEveryProbeQueryAndDetectUnsafeSettings(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(version, builder -> builder.replicas(2))) {
            awaitSummary(fixture, "state", "ready");
            fixture.awaitProbeRounds(2);

            assertThat(readinessSummary(fixture).path("warnings")).isEmpty();

            SandboxServer replica = fixture.server("replica2");
            String variable = version.isMariaDb() ? "tx_read_only" : "transaction_read_only";
            replica.execute("SET GLOBAL " + variable + " = 1");
            try {
                awaitWarning(fixture, "unsafe_setting", replica, "transaction_read_only");
            } finally {
                replica.execute("SET GLOBAL " + variable + " = 0");
            }
        }
    }

    private static JsonNode readinessSummary(FailoverFixture fixture) {
        return fixture.operator()
                .read("v2/clusters/" + fixture.primary().key() + "/readiness")
                .path("summary");
    }

    private static void awaitSummary(FailoverFixture fixture, String field, String value) {
        awaitThat(field + " is " + value).untilAsserted(() -> {
            JsonNode summary = readinessSummary(fixture);
            assertThat(summary.path(field).asText()).as("%s", summary).isEqualTo(value);
        });
    }

    private static void awaitWarning(FailoverFixture fixture, String kind, SandboxServer server, String expectedText) {
        awaitThat("readiness reports the warning " + kind)
                .untilAsserted(() -> assertThat(readinessSummary(fixture).path("warnings"))
                        .anySatisfy(warning -> {
                            assertThat(warning.path("kind").asText()).isEqualTo(kind);
                            assertThat(warning.path("sentence").asText())
                                    .contains(server.key().toString(), expectedText);
                        }));
    }
}
