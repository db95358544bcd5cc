package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A former primary returns after a failover. */
class RejoinIT {

    private static String rejoinPath(SandboxServer server) {
        return "rejoin/" + server.key().host() + "/" + server.key().port();
    }

    @Test
    void aFormerPrimaryWithoutErrantTransactionsRejoinsItsSuccessor() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer formerPrimary = fixture.primary();
            for (SandboxServer replica : fixture.servers().replicas()) {
                replica.replication().retryEvery(Duration.ofSeconds(7));
                SandboxTopology.awaitReplicating(replica, Duration.ofMinutes(1));
            }
            stopWrites(fixture);
            formerPrimary.kill();
            SandboxServer promotedServer =
                    fixture.assertThatRecovery(fixture.awaitRecovery()).promotedServer();
            formerPrimary.start();
            FailoverFixture.awaitThat("the node can reach the former primary again")
                    .until(() -> fixture.member(formerPrimary).isLastCheckValid());

            JsonNode preview = fixture.operator().command(rejoinPath(formerPrimary) + "?dryRun=true");
            assertThat(preview.path("Details").toString()).contains("SOURCE_PORT = " + promotedServer.port());
            assertThat(formerPrimary.replication().source()).isEmpty();

            fixture.operator().command(rejoinPath(formerPrimary));
            assertThat(formerPrimary.replication().isRunning()).isTrue();
            assertThat(formerPrimary.replication().source()).contains(promotedServer.key());
            assertThat(formerPrimary.queryOne("SELECT @@global.read_only")).contains("1");
            assertThat(formerPrimary.replication().status("Connect_Retry"))
                    .as("Connect_Retry is copied from the other replicas")
                    .contains("7");
            promotedServer.execute("CREATE DATABASE later");
            FailoverFixture.awaitThat("the former primary replicates from the new primary")
                    .until(() -> formerPrimary
                            .queryOne("SHOW DATABASES LIKE 'later'")
                            .isPresent());
            fixture.awaitHealthy(promotedServer, 2);
            assertThat(fixture.operator()
                            .read(rejoinPath(formerPrimary))
                            .path("Message")
                            .asText())
                    .contains("replicates from " + promotedServer.key());
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RejoinTest
    void automaticRejoinAttachesTheFormerPrimaryAndALostReplica() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3), Map.of("AutomaticRejoin", "attach"))) {
            SandboxServer formerPrimary = fixture.primary();
            SandboxServer lostReplica = fixture.server("replica3");
            stopWrites(fixture);
            lostReplica.kill();
            formerPrimary.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promotedServer = fixture.server(recovery.successor().orElseThrow());
            lostReplica.start();
            formerPrimary.start();
            fixture.awaitHealthy(promotedServer, 3);
            for (SandboxServer rejoinedServer : List.of(formerPrimary, lostReplica)) {
                FailoverFixture.awaitThat("a recovery step reports the rejoin")
                        .untilAsserted(() -> assertThat(fixture.steps(recovery))
                                .contains(rejoinedServer.key() + " rejoined: it replicates from "
                                        + promotedServer.key()));
                assertThat(rejoinedServer.queryOne("SELECT @@global.read_only")).contains("1");
                assertThat(fixture.node().readModel().state().metadata().downtimes())
                        .doesNotContainKey(rejoinedServer.key());
            }
        }
    }

    @Test
    void aMariaDbFormerPrimaryWithoutErrantTransactionsRejoins() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.replicas(2),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            SandboxServer formerPrimary = fixture.primary();
            fixture.load().stop();
            String lastPosition =
                    formerPrimary.queryOne("SELECT @@gtid_binlog_pos").orElseThrow();
            FailoverFixture.awaitThat("the replicas have the primary's last GTID")
                    .until(() -> fixture.servers().replicas().stream()
                            .allMatch(replica ->
                                    replica.queryOne("SELECT @@gtid_binlog_pos").equals(Optional.of(lastPosition))));
            formerPrimary.kill();
            SandboxServer promotedServer =
                    fixture.assertThatRecovery(fixture.awaitRecovery()).promotedServer();
            promotedServer.execute("CREATE DATABASE later");
            formerPrimary.start();
            FailoverFixture.awaitThat("the node can reach the former primary again")
                    .until(() -> fixture.member(formerPrimary).isLastCheckValid());
            fixture.operator().command(rejoinPath(formerPrimary));
            assertThat(formerPrimary.replication().source()).contains(promotedServer.key());
            FailoverFixture.awaitThat("the former primary replicates from the new primary")
                    .until(() -> formerPrimary
                            .queryOne("SHOW DATABASES LIKE 'later'")
                            .isPresent());
        }
    }

    /**
     * A recovery retries fencing for a minute. The test restarts the node to end those retries, so that the node knows
     * of the fence only from the replicated log.
     */
    @Test
    void aFormerPrimaryIsFencedUntilAnOperatorMakesItWritable() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            SandboxServer formerPrimary = fixture.primary();
            formerPrimary.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery).promotedServer();
            fixture.node().restart();
            formerPrimary.start();
            FailoverFixture.awaitThat("the former primary is read-only").until(formerPrimary::reportsReadOnly);
            FailoverFixture.awaitThat("a recovery step reports that the former primary came back writable")
                    .untilAsserted(() -> assertThat(fixture.steps(recovery))
                            .anyMatch(step -> step.contains(formerPrimary.key() + " came back writable")));

            fixture.operator().command("set-writeable/" + formerPrimary.key().host() + "/" + formerPrimary.port());
            assertThat(fixture.operator().read("v2/fences").path("items")).isEmpty();
            fixture.awaitProbeRounds(1);
            assertThat(formerPrimary.queryOne("SELECT @@global.read_only")).contains("0");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aServerWithErrantTransactionsCannotRejoinButTheTransactionsCanBeExported(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer formerPrimary = fixture.primary();
            stopWrites(fixture);
            formerPrimary.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promotedServer = fixture.assertThatRecovery(recovery).promotedServer();
            formerPrimary.start();
            awaitFenced(fixture, recovery, formerPrimary);
            fixture.operator().command("release-fence/" + formerPrimary.key().host() + "/" + formerPrimary.port());
            formerPrimary.execute(
                    "SET GLOBAL read_only = 0",
                    "CREATE DATABASE errant_db",
                    "CREATE TABLE errant_db.t (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20), more JSON)",
                    "INSERT INTO errant_db.t (name, more) VALUES ('it''s', '{\"a\": 1}'), ('\u00e4', NULL)",
                    "UPDATE errant_db.t SET name = CONCAT(name, '!')",
                    "DELETE FROM errant_db.t WHERE id = 2");
            FailoverFixture.awaitThat("the node can reach the former primary again")
                    .until(() -> fixture.member(formerPrimary).isLastCheckValid());

            JsonNode refusalResponse = fixture.operator().read(rejoinPath(formerPrimary));
            assertThat(refusalResponse.path("Code").asText()).isEqualTo("ERROR");
            assertThat(refusalResponse.path("Message").asText())
                    .contains(formerPrimary
                            .queryOne(distribution.isMariaDb() ? "SELECT @@gtid_binlog_pos" : "SELECT @@server_uuid")
                            .orElseThrow())
                    .contains("export-transactions");
            assertThat(formerPrimary.replication().source()).isEmpty();
            assertExportReplaysOnSuccessor(fixture, formerPrimary, promotedServer);
        }
    }

    private static void assertExportReplaysOnSuccessor(
            FailoverFixture fixture, SandboxServer formerPrimary, SandboxServer promotedServer) {
        FailoverFixture.awaitThat("the former primary is listed as quarantined")
                .untilAsserted(() -> assertThat(
                                fixture.operator().read("v2/quarantined").path("items"))
                        .singleElement()
                        .satisfies(server -> {
                            assertThat(server.path("instance").asText())
                                    .isEqualTo(formerPrimary.key().toString());
                            if (formerPrimary.distribution().isMariaDb()) {
                                assertThat(server.toString())
                                        .contains(formerPrimary
                                                .queryOne("SELECT @@gtid_binlog_pos")
                                                .orElseThrow());
                            } else {
                                assertThat(server.path("count").asInt()).isEqualTo(5);
                            }
                        }));
        List<String> statements = new ArrayList<>();
        String path = "v2/instances/" + formerPrimary.key() + "/own-transactions?limit=2";
        int pages = 0;
        while (!path.isEmpty()) {
            JsonNode page = fixture.operator().read(path);
            assertThat(page.path("items")).as("%s", page).isNotEmpty();
            assertThat(page.path("total").asInt()).isEqualTo(5);
            page.path("items").forEach(transaction -> {
                // The "trouble" field is set if the transaction could not be exported.
                assertThat(transaction.path("trouble").isNull()).isTrue();
                transaction.path("statements").forEach(statement -> statements.add(statement.asText()));
            });
            path = page.path("next").isNull() ? "" : page.path("next").asText().replaceFirst("^/api/", "");
            pages++;
        }
        assertThat(pages).isEqualTo(3);
        promotedServer.execute(statements.toArray(String[]::new));
        if (promotedServer.distribution().isMariaDb()) {
            assertThat(promotedServer.queryOne("SELECT @@gtid_binlog_pos LIKE CONCAT('%-', @@server_id, '-%')"))
                    .as("the successor logs the changes as its own")
                    .contains("1");
        }
        String contentsQuery = "SELECT GROUP_CONCAT(id, name, more) FROM errant_db.t";
        assertThat(promotedServer.queryOne(contentsQuery)).isPresent().isEqualTo(formerPrimary.queryOne(contentsQuery));
    }

    /** No process supervisor restarts a sandbox server, so the test must restart the server after the clone. */
    @Test
    void rejoinByCloneCopiesTheSuccessorsDataToTheFormerPrimary() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_9, builder -> builder.replicas(2))) {
            SandboxServer formerPrimary = fixture.primary();
            formerPrimary.execute(
                    "GRANT BACKUP_ADMIN, REFERENCES ON *.* TO quorate@'%'",
                    "GRANT INSERT ON mysql.plugin TO quorate@'%'");
            fixture.awaitMoreRows(1);
            formerPrimary.kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer promotedServer = fixture.assertThatRecovery(recovery).promotedServer();
            formerPrimary.start();
            awaitFenced(fixture, recovery, formerPrimary);
            formerPrimary.execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE errant_db");
            FailoverFixture.awaitThat("the former primary is listed as quarantined")
                    .untilAsserted(() -> assertThat(
                                    fixture.operator().read("v2/quarantined").path("items"))
                            .hasSize(1));

            assertThat(fixture.operator()
                            .read(rejoinPath(formerPrimary) + "?clone=true&dryRun=true")
                            .path("Message")
                            .asText())
                    .contains("GRANT CLONE_ADMIN");
            assertThat(fixture.operator()
                            .read(rejoinPath(formerPrimary) + "?clone=true")
                            .path("Message")
                            .asText())
                    .contains("CLONE_ADMIN", "GRANT that privilege to the topology account");
            assertThat(formerPrimary.queryOne("SHOW DATABASES LIKE 'errant_db'"))
                    .isPresent();

            formerPrimary.execute("SET GLOBAL super_read_only = 0", "GRANT CLONE_ADMIN ON *.* TO quorate@'%'");
            JsonNode preview = fixture.operator().command(rejoinPath(formerPrimary) + "?clone=true&dryRun=true");
            assertThat(preview.path("Details").toString()).contains("ALL DATA", "CLONE INSTANCE");
            CompletableFuture<JsonNode> cloneResponse = CompletableFuture.supplyAsync(
                    () -> fixture.operator().command(rejoinPath(formerPrimary) + "?clone=true"));
            FailoverFixture.awaitThat("the clone has finished and the server has shut down")
                    .until(() -> cloneResponse.isDone() || !formerPrimary.isRunning());
            assertThat(cloneResponse).isNotDone();
            formerPrimary.start();
            cloneResponse.join();
            assertThat(formerPrimary.replication().source()).contains(promotedServer.key());
            assertThat(isReadOnly(formerPrimary)).isTrue();
            assertThat(formerPrimary.queryOne("SHOW DATABASES LIKE 'errant_db'"))
                    .isEmpty();
            promotedServer.execute("CREATE DATABASE later");
            FailoverFixture.awaitThat("the former primary replicates from the new primary")
                    .until(() -> formerPrimary
                            .queryOne("SHOW DATABASES LIKE 'later'")
                            .isPresent());
            fixture.awaitHealthy(promotedServer, 2);
            assertThat(fixture.operator().read("v2/quarantined").path("items")).isEmpty();
        }
    }

    /** Waits until the recovery has finished fencing the server and will disconnect no more clients. */
    private static void awaitFenced(FailoverFixture fixture, RecoveryRecord recovery, SandboxServer formerPrimary) {
        FailoverFixture.awaitThat("the former primary is fenced")
                .untilAsserted(() -> assertThat(fixture.steps(recovery))
                        .anyMatch(step -> step.startsWith(formerPrimary.key() + ": disconnect its clients: "))
                        .anyMatch(step -> step.startsWith(formerPrimary.key() + " came back")));
    }

    /** A primary that is killed under load may hold a commit that no replica received, and then cannot rejoin. */
    private static void stopWrites(FailoverFixture fixture) {
        fixture.awaitMoreRows(1);
        fixture.load().stop();
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
    }

    private static boolean isReadOnly(SandboxServer server) {
        return server.queryOne("SELECT @@global.read_only").equals(Optional.of("1"));
    }
}
