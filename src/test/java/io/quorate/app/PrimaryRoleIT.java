package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Channel options, credentials, semi-sync and scheduled events move with the primary role. */
class PrimaryRoleIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PASSWORD = "'a\\\\b''{c}\\\\'";

    @EachVersion
    void aTakeoverPreservesTheChannelNameOptionsAndEscapedPassword(ServerDistribution version) {
        boolean isMariaDb = version.isMariaDb();
        Map<String, ?> settings =
                isMariaDb ? Map.of("ReplicationCredentialsQuery", "SELECT 'escaping_user', " + PASSWORD) : Map.of();
        try (FailoverFixture fixture = startWithoutLoad(version, 1, settings)) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            oldPrimary.execute(
                    "CREATE USER escaping_user IDENTIFIED BY " + PASSWORD + (isMariaDb ? "" : " REQUIRE X509"),
                    "GRANT REPLICATION SLAVE ON *.* TO escaping_user");
            SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
            target.replication().stop();
            target.replication().reset();
            String options = "SOURCE_HOST = '127.0.0.1', SOURCE_PORT = " + oldPrimary.port()
                    + ", SOURCE_USER = 'escaping_user', SOURCE_PASSWORD = " + PASSWORD
                    + ", SOURCE_CONNECT_RETRY = 7, SOURCE_HEARTBEAT_PERIOD = 3";
            if (isMariaDb) {
                target.execute(
                        "CHANGE MASTER 'shop' TO " + options.replace("SOURCE_", "MASTER_")
                                + ", MASTER_USE_GTID = slave_pos, MASTER_SSL = 0",
                        "START SLAVE 'shop'");
            } else {
                target.execute(
                        "CHANGE REPLICATION SOURCE TO " + options + ", SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1,"
                                + " SOURCE_SSL_CERT = 'client-cert.pem', SOURCE_SSL_KEY = 'client-key.pem', SOURCE_TLS_VERSION = 'TLSv1.2',"
                                + " SOURCE_COMPRESSION_ALGORITHMS = 'zstd' FOR CHANNEL 'shop'",
                        "START REPLICA");
            }
            fixture.awaitView(
                    "the named channel runs",
                    view -> view.member(target.key())
                            .flatMap(Member::instance)
                            .flatMap(Instance::channel)
                            .filter(channel -> channel.name().equals("shop") && channel.isReplicating())
                            .isPresent());

            assertTakeoverSucceeds(fixture);

            target.execute("CREATE TABLE app.later (id INT)");
            SandboxTopology.awaitCaughtUp(oldPrimary, target, TIMEOUT);
            if (isMariaDb) {
                assertThat(oldPrimary.queryColumn("SHOW SLAVE 'shop' STATUS", "Connect_Retry"))
                        .contains("7");
                oldPrimary.execute("STOP SLAVE 'shop'", "RESET SLAVE 'shop' ALL");
            } else {
                assertThat(oldPrimary.queryOne(
                                "SELECT CONCAT_WS(' ', channel_name, connection_retry_interval, heartbeat_interval, tls_version, compression_algorithm)"
                                        + " FROM performance_schema.replication_connection_configuration"))
                        .contains("shop 7 3.000 TLSv1.2 zstd");
            }
        }
    }

    @Test
    void aTakeoverTransfersSemiSyncSettingsEvenIfTheTargetHasNotCachedThePassword() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_4,
                builder -> builder.replicas(2).with("plugin-load-add=semisync_source.so;semisync_replica.so"))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            for (SandboxServer replica : fixture.servers().replicas()) {
                replica.execute(
                        "SET GLOBAL rpl_semi_sync_replica_enabled = 1",
                        "STOP REPLICA",
                        "CHANGE REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 0",
                        "START REPLICA");
                SandboxTopology.awaitReplicating(replica, TIMEOUT);
            }
            // Clears the target's caching_sha2_password cache.
            target.execute("FLUSH LOCAL PRIVILEGES");
            oldPrimary.execute(
                    "SET GLOBAL rpl_semi_sync_source_timeout = 3600000", "SET GLOBAL rpl_semi_sync_source_enabled = 1");
            fixture.awaitMoreRows(20);

            assertTakeoverSucceeds(fixture);

            fixture.awaitHealthy(target, 2);
            assertThat(target.queryOne(
                            "SELECT CONCAT_WS(' ', @@rpl_semi_sync_source_enabled, @@rpl_semi_sync_source_timeout)"))
                    .contains("1 3600000");
            assertThat(oldPrimary.queryOne(
                            "SELECT CONCAT_WS(' ', @@rpl_semi_sync_source_enabled, @@rpl_semi_sync_replica_enabled)"))
                    .contains("0 1");
        }
    }

    @Test
    void aTakeoverIsRefusedForBadCredentialsAndReportsAnErrorIfTheyChangeMidway(@TempDir Path folder) {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = startWithoutLoad(
                ServerDistribution.MYSQL_8_0,
                1,
                Map.of(
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', secret FROM meta.account",
                        "PreGracefulTakeoverProcesses",
                        List.of(gate.command())))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            assertThat(takeOver(fixture).path("Code").asText())
                    .as("ReplicationCredentialsQuery fails because its table is missing")
                    .isEqualTo("ERROR");
            oldPrimary.execute(
                    "CREATE DATABASE IF NOT EXISTS meta",
                    "CREATE TABLE meta.account (secret TEXT)",
                    "GRANT SELECT ON meta.account TO quorate",
                    "INSERT INTO meta.account VALUES (REPEAT('hunter2', 9))");
            SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
            assertThat(takeOver(fixture).toString())
                    .as("the password is too long")
                    .contains("ERROR")
                    .doesNotContain("hunter2");
            fixture.assertNothingWasDone();

            oldPrimary.execute("UPDATE meta.account SET secret = 'wrong'");
            SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
            assertThat(takeOver(fixture).toString())
                    .as("the test connection with the wrong password fails")
                    .contains("ERROR", "1045");
            fixture.assertNothingWasDone();

            oldPrimary.execute("UPDATE meta.account SET secret = 'repl'");
            CompletableFuture<JsonNode> takeover = CompletableFuture.supplyAsync(() -> {
                SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
                return takeOver(fixture);
            });
            gate.awaitStarted();
            oldPrimary.execute("UPDATE meta.account SET secret = 'changed after pre-flight'");
            SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
            gate.open();
            JsonNode response = takeover.join();

            assertThat(response.path("Code").asText()).isEqualTo("ERROR");
            assertThat(response.path("Details")
                            .path("SuccessorKey")
                            .path("Port")
                            .asInt())
                    .as(response.path("Message").asText())
                    .isEqualTo(target.port());
            assertThat(fixture.writableServers()).containsExactly(target);
        }
    }

    @EachVersion
    void enabledEventsFollowTakeoverFailoverAndRejoin(ServerDistribution version) {
        try (FailoverFixture fixture =
                startWithoutLoad(version, 2, Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            SandboxServer firstPrimary = fixture.primary();
            SandboxServer secondPrimary = fixture.server("replica1");
            // MariaDB does not let an account with the documented grants start the event scheduler.
            fixture.servers()
                    .replicas()
                    .forEach(replica ->
                            replica.execute("SET GLOBAL event_scheduler = " + (version.isMariaDb() ? "ON" : "OFF")));
            firstPrimary.execute(
                    "SET GLOBAL event_scheduler = ON",
                    "CREATE TABLE app.ticks (server BIGINT)",
                    "CREATE USER jobs",
                    "GRANT ALL ON app.* TO jobs",
                    "SET sql_mode = 'PIPES_AS_CONCAT', collation_connection = 'utf8mb4_bin'",
                    "CREATE DEFINER = jobs EVENT app.`ti``ck` ON SCHEDULE EVERY 1 SECOND DO INSERT INTO app.ticks SELECT @@server_id FROM DUAL"
                            + " WHERE NOT EXISTS (SELECT 1 FROM app.ticks WHERE server = @@server_id)",
                    "CREATE EVENT app.retired ON SCHEDULE EVERY 1 SECOND DISABLE DO DELETE FROM app.ticks",
                    "SET sql_mode = DEFAULT");
            awaitEventRun(firstPrimary);
            String events = enabledEvents(firstPrimary);
            fixture.servers().awaitCaughtUp(TIMEOUT);

            assertTakeoverSucceeds(fixture);

            assertThat(enabledEvents(secondPrimary)).isEqualTo(events);
            assertThat(enabledEvents(firstPrimary)).isEmpty();
            awaitEventRun(secondPrimary);
            SandboxServer thirdPrimary = fixture.server("replica2");
            SandboxTopology.awaitCaughtUp(thirdPrimary, secondPrimary, TIMEOUT);
            fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            fixture.awaitHealthy(secondPrimary, 2);
            fixture.awaitProbeRounds(2);

            secondPrimary.kill();

            assertThat(fixture.awaitRecovery(2).successor()).contains(thirdPrimary.key());
            awaitEventRun(thirdPrimary);
            assertThat(enabledEvents(thirdPrimary)).isEqualTo(events);

            secondPrimary.start();
            FailoverFixture.awaitThat("the old primary is fenced")
                    .until(() -> secondPrimary.reportsReadOnly()
                            && fixture.member(secondPrimary).isLastCheckValid());
            fixture.operator().command("rejoin/" + path(secondPrimary));

            assertThat(enabledEvents(secondPrimary)).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(thirdPrimary);
            assertThat(secondPrimary.replication().source()).contains(thirdPrimary.key());
        }
    }

    private static void awaitEventRun(SandboxServer server) {
        FailoverFixture.awaitThat("the event runs on " + server)
                .until(() -> server.queryOne("SELECT 1 FROM app.ticks WHERE server = @@server_id")
                        .isPresent());
    }

    private static String enabledEvents(SandboxServer server) {
        return server.queryOne(
                        "SELECT COALESCE(GROUP_CONCAT(event_name, definer, sql_mode, collation_connection), '') FROM information_schema.events WHERE status = 'ENABLED'")
                .orElse("");
    }

    private static FailoverFixture startWithoutLoad(ServerDistribution version, int replicas, Map<String, ?> settings) {
        FailoverFixture fixture = FailoverFixture.start(version, builder -> builder.replicas(replicas), settings);
        fixture.awaitMoreRows(1);
        fixture.load().stop();
        return fixture;
    }

    private static JsonNode takeOver(FailoverFixture fixture) {
        return fixture.operator()
                .read("graceful-master-takeover-auto/" + path(fixture.primary()) + "/"
                        + path(fixture.server("replica1")));
    }

    private static void assertTakeoverSucceeds(FailoverFixture fixture) {
        JsonNode response = takeOver(fixture);
        assertThat(response.path("Code").asText())
                .as(response.path("Message").asText())
                .isEqualTo("OK");
        assertThat(fixture.awaitRecovery().result().orElseThrow().errors()).isEmpty();
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
