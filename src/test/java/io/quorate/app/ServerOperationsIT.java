package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs single-server operations over HTTP under load. Afterwards, replication must still be running and all
 * servers must have the same data.
 */
@Tag(Rotation.TAG)
class ServerOperationsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @EachVersion
    void controlsReplicationThreadsDelayBinaryLogsAndReadOnly(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(2))) {
            checkStopAndStart(fixture);
            checkDelay(fixture);
            checkFlushAndPurge(fixture);
            checkReadOnlySwitch(fixture);
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    private static void checkStopAndStart(RelocationFixture fixture) {
        SandboxServer replica = fixture.server("replica1");
        List<String> statements =
                detailStrings(fixture.command("restart-replica-statements/%s?q=SELECT%%201", "replica1"));
        assertThat(statements).hasSize(5).contains("SELECT 1;").allMatch(text -> text.endsWith(";"));
        JsonNode stopResponse = fixture.command("stop-slave/%s", "replica1");
        assertThat(replica.replication().isRunning()).isFalse();
        assertThat(stopResponse.path("Details").path("Slave_SQL_Running").asBoolean())
                .isFalse();
        assertThat(stopResponse.path("Details").path("Key").path("Port").asInt())
                .isEqualTo(replica.port());
        assertThat(detailStrings(fixture.command("restart-slave-statements/%s?q=SELECT%%201", "replica1")))
                .containsExactly("SELECT 1;");
        if (!replica.distribution().isMariaDb()) {
            fixture.command("change-master-credentials/%s", "replica1");
        }
        fixture.command("start-replica/%s", "replica1");
        assertThat(replica.replication().isRunning()).isTrue();
        fixture.command("stop-replica-nice/%s", "replica1");
        assertThat(replica.replication().isRunning()).isFalse();
        fixture.command("restart-replica/%s", "replica1");
        assertThat(replica.replication().isRunning()).isTrue();
        assertThat(fixture.expectRefusal("stop-replica/%s", "primary")).contains("not a replica");
        assertThat(fixture.expectRefusal("skip-query/%s", "replica1")).contains("nothing to skip");
    }

    private static void checkDelay(RelocationFixture fixture) {
        SandboxServer replica = fixture.server("replica1");
        JsonNode delayResponse = fixture.command("delay-replication/%s/3600", "replica1");
        assertThat(delayResponse.path("Details").asLong()).isEqualTo(3600);
        assertThat(replica.replication().isRunning()).isTrue();
        JsonNode dryRunResponse = fixture.command("delay-replication/%s/0?dryRun=true", "replica1");
        assertThat(dryRunResponse.path("Details").toString()).contains("DELAY = 0");
        fixture.command("delay-replication/%s/0", "replica1");
        assertThat(fixture.expectRefusal("delay-replication/%s/-1", "replica1")).contains("must not be negative");
        assertThat(replica.replication().isRunning()).isTrue();
    }

    private static void checkFlushAndPurge(RelocationFixture fixture) {
        fixture.command("flush-binary-logs/%s", "primary");
        JsonNode flushResponse = fixture.command("flush-binary-logs/%s", "primary");
        String binlogFile = flushResponse
                .path("Details")
                .path("SelfBinlogCoordinates")
                .path("LogFile")
                .asText();
        fixture.command("stop-replica/%s", "replica1");
        fixture.command("flush-binary-logs/%s", "primary");
        assertThat(fixture.expectRefusal("purge-binary-logs/%s/latest", "primary"))
                .contains("may still be needed");
        assertThat(fixture.expectRefusal("purge-binary-logs/%s/nonsense.000001", "primary"))
                .contains("is not a binary log");
        fixture.command("start-replica/%s", "replica1");
        await("replicas have read beyond " + binlogFile)
                .atMost(TIMEOUT)
                .until(() -> fixture.request("purge-binary-logs/%s/" + binlogFile, "primary")
                        .path("Code")
                        .asText()
                        .equals("OK"));
        assertThat(fixture.server("primary").queryOne("SHOW BINARY LOGS")).contains(binlogFile);
        assertThat(fixture.expectRefusal("kill-query/%s/0", "primary")).contains("greater than 0");
    }

    private static void checkReadOnlySwitch(RelocationFixture fixture) {
        SandboxServer replica = fixture.server("replica2");
        JsonNode dryRunResponse = fixture.command("set-writeable/%s?dryRun=true", "replica2");
        assertThat(dryRunResponse.path("Details").toString()).contains("is writable too");
        JsonNode setWritableResponse = fixture.command("set-writeable/%s", "replica2");
        assertThat(setWritableResponse.path("Details").path("ReadOnly").asBoolean())
                .isFalse();
        fixture.command("set-read-only/%s", "replica2");
        assertThat(replica.queryOne("SELECT @@global.read_only")).contains("1");
    }

    @EachVersion
    void skipsATransactionThatStoppedTheSqlThread(ServerDistribution distribution) {
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer brokenReplica = fixture.server("replica1");
            fixture.server("primary").execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT PRIMARY KEY)");
            await("the replica has the table")
                    .atMost(TIMEOUT)
                    .until(() -> brokenReplica.queryOne("SHOW TABLES IN work").isPresent());
            causeDuplicateKeyError(fixture, distribution);
            await("replication breaks")
                    .atMost(TIMEOUT)
                    .until(() -> !brokenReplica.replication().isRunning());
            if (distribution.isMariaDb()) {
                // The account that the manual recommends lacks the privilege to skip a transaction (error 1227).
                // After the refusal, Quorate restarts the replication threads that were running.
                assertThat(fixture.expectRefusal("skip-query/%s", "replica1")).contains("1227");
                brokenReplica.execute("STOP SLAVE", "SET GLOBAL sql_slave_skip_counter = 1", "START SLAVE");
            } else {
                JsonNode skipResponse = fixture.command("skip-query/%s", "replica1");
                assertThat(skipResponse.path("Details").path("LastSQLError").asText())
                        .isEmpty();
            }
            fixture.assertConsistent();
            assertThat(brokenReplica.queryOne("SELECT COUNT(*) FROM work.t")).contains("2");
            fixture.assertChecksumsMatch();
        }
    }

    /**
     * Inserts the same row on the replica and then on the primary. On MySQL, also gives the replica a GTID of an
     * unrelated server, whose UUID sorts last.
     */
    private static void causeDuplicateKeyError(RelocationFixture fixture, ServerDistribution distribution) {
        SandboxServer brokenReplica = fixture.server("replica1");
        if (!distribution.isMariaDb()) {
            brokenReplica.execute(
                    "SET SESSION GTID_NEXT = 'ffffffff-ffff-4fff-8fff-ffffffffffff:1'",
                    "BEGIN",
                    "COMMIT",
                    "SET SESSION GTID_NEXT = 'AUTOMATIC'",
                    "SET GLOBAL super_read_only = 0");
        }
        brokenReplica.execute("SET SESSION sql_log_bin = 0", "INSERT INTO work.t VALUES (1)");
        fixture.server("primary").execute("INSERT INTO work.t VALUES (1)", "INSERT INTO work.t VALUES (2)");
    }

    @Test
    void repairsErrantTransactionsByInjectionAndByReset() {
        ServerDistribution distribution = ServerDistribution.MYSQL_8_0;
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(2))) {
            writeErrantTransactions(fixture, "replica1");
            assertThat(detailStrings(fixture.request("locate-gtid-errant/%s", "replica1")))
                    .hasSize(1);
            JsonNode dryRunResponse = fixture.command("gtid-errant-inject-empty/%s?dryRun=true", "replica1");
            assertThat(dryRunResponse.path("Details").toString()).contains("SET SESSION GTID_NEXT");
            assertThat(fixture.expectRefusal("gtid-errant-inject-empty/%s?limit=1", "replica1"))
                    .contains("?limit=2");
            fixture.command("gtid-errant-inject-empty/%s", "replica1");
            assertThat(fixture.expectRefusal("locate-gtid-errant/%s", "replica1"))
                    .contains("no errant transactions");

            writeErrantTransactions(fixture, "replica2");
            String executedGtidsBefore = fixture.server("replica2")
                    .queryOne("SELECT @@global.gtid_executed")
                    .orElseThrow();
            JsonNode resetResponse = fixture.command("gtid-errant-reset-master/%s", "replica2");
            assertThat(resetResponse.path("Details").path("GtidErrant").asText())
                    .isEmpty();
            await("the errant GTIDs are retired")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Stream.of("primary", "replica2")
                            .allMatch(name -> fixture.server(name)
                                    .queryOne(
                                            "SELECT GTID_SUBSET('" + executedGtidsBefore + "', @@global.gtid_executed)")
                                    .equals(Optional.of("1"))));
            assertThat(fixture.expectRefusal("gtid-errant-reset-master/%s", "replica2"))
                    .contains("no errant transactions");
            assertThat(fixture.request("tags/%s", "replica2")).isEmpty();
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void finishesAnInterruptedErrantGtidReset() {
        ServerDistribution distribution = ServerDistribution.MYSQL_8_0;
        try (RelocationFixture fixture = RelocationFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer server = fixture.server("replica1");
            fixture.command("stop-replica/%s", "replica1");
            String retainedGtids = server.queryOne("SELECT @@global.gtid_executed")
                    .orElseThrow()
                    .replace("\n", "");
            // Simulates a node that died right after RESET MASTER. The gtid-kept tag holds the GTIDs to restore.
            ReservedTagFixture.put(fixture.node(), server.key(), "gtid-kept", retainedGtids);
            server.execute("SET GLOBAL super_read_only = 0", "RESET MASTER");
            fixture.command("gtid-errant-reset-master/%s", "replica1");
            fixture.assertConsistent();
            assertThat(fixture.request("tags/%s", "replica1")).isEmpty();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void disablesAndEnablesGtidReplication() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            JsonNode disableResponse = fixture.command("disable-gtid/%s", "replica1");
            assertThat(disableResponse.path("Details").path("UsingOracleGTID").asBoolean())
                    .isFalse();
            assertThat(fixture.expectRefusal("disable-gtid/%s", "replica1")).contains("does not use GTID");
            fixture.assertConsistent();
            JsonNode enableResponse = fixture.command("enable-gtid/%s", "replica1");
            assertThat(enableResponse.path("Details").path("UsingOracleGTID").asBoolean())
                    .isTrue();
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void enablesAndDisablesSemiSync() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MARIADB_11_4, builder -> builder.replicas(2))) {
            SandboxServer primary = fixture.server("primary");
            fixture.command("enable-semi-sync-replica/%s", "replica1");
            fixture.command("enable-semi-sync-master/%s", "primary");
            await("the primary has one semi-sync replica")
                    .atMost(TIMEOUT)
                    .until(() -> primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_clients'", "Value")
                            .orElse("")
                            .equals("1"));
            fixture.command("disable-semi-sync-master/%s", "primary");
            fixture.command("disable-semi-sync-replica/%s", "replica1");
            assertThat(primary.queryOne("SELECT @@global.rpl_semi_sync_master_enabled"))
                    .contains("0");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void enablesSemiSyncWithTheSourceAndReplicaPlugins() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_9, builder -> builder.replicas(1))) {
            SandboxServer primary = fixture.server("primary");
            SandboxServer replica = fixture.server("replica1");
            assertThat(fixture.expectRefusal("enable-semi-sync-master/%s", "primary"))
                    .contains("No plugin for semi-synchronous replication is loaded");
            replica.execute("SET GLOBAL super_read_only = 0");
            List.of(primary, replica)
                    .forEach(server -> server.execute(
                            "SET SESSION sql_log_bin = 0",
                            "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'",
                            "INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'"));
            replica.execute("SET GLOBAL super_read_only = 1");
            fixture.command("enable-semi-sync-replica/%s", "replica1");
            fixture.command("enable-semi-sync-master/%s", "primary");
            await("the primary has one semi-sync replica")
                    .atMost(TIMEOUT)
                    .until(() -> primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_clients'", "Value")
                            .orElse("")
                            .equals("1"));
            fixture.assertConsistent();
            fixture.command("disable-semi-sync-master/%s", "primary");
            fixture.assertChecksumsMatch();
        }
    }

    @Test
    void injectedEmptyTransactionsKeepTheErrantGtidTag() {
        try (RelocationFixture fixture =
                RelocationFixture.start(ServerDistribution.MYSQL_9, builder -> builder.replicas(2))) {
            SandboxServer replica = fixture.server("replica1");
            replica.execute(
                    "SET GLOBAL super_read_only = 0",
                    "SET SESSION GTID_NEXT = 'AUTOMATIC:backup'",
                    "CREATE DATABASE only_here",
                    "SET SESSION GTID_NEXT = 'AUTOMATIC'",
                    "SET GLOBAL super_read_only = 1");
            fixture.command("gtid-errant-inject-empty/%s", "replica1");
            String uuid = replica.queryOne("SELECT @@server_uuid").orElseThrow();
            assertThat(fixture.server("primary").queryOne("SELECT @@global.gtid_executed"))
                    .get()
                    .asString()
                    .contains(uuid + ":backup:1");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    static void writeErrantTransactions(RelocationFixture fixture, String name) {
        fixture.server(name)
                .execute(
                        "SET GLOBAL super_read_only = 0",
                        "CREATE DATABASE only_on_" + name,
                        "CREATE TABLE only_on_" + name + ".t (id INT PRIMARY KEY)",
                        "SET GLOBAL super_read_only = 1");
    }

    private static List<String> detailStrings(JsonNode response) {
        return StreamSupport.stream(response.path("Details").spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }
}
