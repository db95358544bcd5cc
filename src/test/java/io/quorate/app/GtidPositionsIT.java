package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A MariaDB server that changes its source or its role applies each transaction exactly once. */
class GtidPositionsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROWS_QUERY = "SELECT GROUP_CONCAT(id, '=', v ORDER BY id) FROM app.t";

    @Test
    void aDemotedPrimaryKeepsItsPositionInGtidDomainsMissingFromItsBinaryLog() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            replica1.execute("RESET MASTER");

            originalPrimary.execute("INSERT INTO app.t VALUES (3, 0)");
            takeOver(fixture, originalPrimary, replica1, 1);
            takeOver(fixture, replica1, originalPrimary, 1);

            assertReplicatesRows(replica1, originalPrimary, "1=2,2=0,3=0");
        }
    }

    @Test
    void writesReplicateAfterATakeoverByAServerWithAResetBinaryLog() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            replica1.execute("RESET MASTER");

            fixture.operator().command("graceful-master-takeover/" + path(originalPrimary) + "/" + path(replica1));
            replica1.execute("SET SESSION gtid_domain_id = 1", "INSERT INTO app.t VALUES (3, 0)");
            replica1.execute("INSERT INTO app.t VALUES (4, 0)");
            originalPrimary.replication().start();

            assertReplicatesRows(/* replica= */ originalPrimary, /* primary= */ replica1, "1=2,2=0,3=0,4=0");
        }
    }

    @Test
    void writesReplicateAfterAFailoverToAServerWithAResetBinaryLog() {
        try (FailoverFixture fixture = startWithTwoDomains(2)) {
            SandboxServer replica1 = fixture.server("replica1");
            SandboxServer replica2 = fixture.server("replica2");
            replica1.execute("RESET MASTER");
            fixture.operator().setPromotionRule(replica2.key(), "must_not");
            fixture.primary().kill();
            assertThat(fixture.awaitRecovery().successor()).contains(replica1.key());
            fixture.awaitHealthy(replica1, 1);

            replica2.replication().stop();
            replica1.execute("INSERT INTO app.t VALUES (3, 0)");
            replica2.replication().start();

            assertReplicatesRows(replica2, replica1, "1=2,2=0,3=0");
        }
    }

    @Test
    void aReplicaThatUsesCurrentPosIsMovedWithoutReplayingTransactions() {
        try (FailoverFixture fixture = startWithTwoDomains(2)) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            SandboxServer replica2 = fixture.server("replica2");
            takeOver(fixture, originalPrimary, replica1, 2);
            // As after a manual switchover: only the former primary's binary log records its position.
            originalPrimary.execute(
                    "STOP SLAVE",
                    "SET GLOBAL gtid_strict_mode = OFF",
                    "SET GLOBAL gtid_slave_pos = ''",
                    "SET GLOBAL gtid_strict_mode = ON",
                    "CHANGE MASTER TO MASTER_USE_GTID = current_pos",
                    "START SLAVE");
            SandboxTopology.awaitReplicating(originalPrimary, TIMEOUT);
            replica2.execute("FLUSH BINARY LOGS");
            FailoverFixture.awaitThat("the old binary logs are purged").until(() -> {
                String newestBinaryLog = replica2.queryOne("SHOW MASTER STATUS").orElseThrow();
                replica2.execute(
                        "SET GLOBAL slave_connections_needed_for_purge = 0",
                        "PURGE BINARY LOGS TO '" + newestBinaryLog + "'");
                return replica2.queryOne("SHOW BINARY LOGS").orElseThrow().equals(newestBinaryLog);
            });

            String relocatePath = "relocate/" + path(originalPrimary) + "/" + path(replica2);
            JsonNode preview = fixture.operator().command(relocatePath + "?dryRun=true");
            fixture.operator().command(relocatePath);

            assertReplicatesRows(/* replica= */ originalPrimary, /* primary= */ replica1, "1=2,2=0");
            assertThat(originalPrimary.replication().source()).contains(replica2.key());
            assertThat(originalPrimary.replication().status("Using_Gtid")).contains("Current_Pos");
            assertThat(preview.toString())
                    .contains("MASTER_PORT = " + replica2.port())
                    .doesNotContain("MASTER_USE_GTID");
        }
    }

    @Test
    void enablingGtidContinuesAtTheAppliedCoordinates() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            fixture.operator().command("disable-gtid/" + path(replica1));
            // As after restoring a dump that carries only coordinates: gtid_slave_pos lacks domain 1.
            String domain0Position = originalPrimary.replication().position().replaceAll(",1-.*", "");
            replica1.execute("STOP SLAVE", "RESET MASTER", "SET GLOBAL gtid_slave_pos = '" + domain0Position + "'");

            fixture.operator().command("enable-gtid/" + path(replica1));
            replica1.replication().start();

            assertReplicatesRows(replica1, originalPrimary, "1=2,2=0");
        }
    }

    /** Row 1 is set to 1 in GTID domain 1, then to 2 in domain 0. A replay of domain 1 would set it back to 1. */
    private static FailoverFixture startWithTwoDomains(int replicas) {
        FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.replicas(replicas),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"));
        fixture.awaitMoreRows(1);
        fixture.load().stop();
        fixture.primary()
                .execute(
                        "CREATE TABLE app.t (id INT PRIMARY KEY, v INT)",
                        "INSERT INTO app.t VALUES (1, 0)",
                        "SET SESSION gtid_domain_id = 1",
                        "UPDATE app.t SET v = 1",
                        "SET SESSION gtid_domain_id = 0",
                        "UPDATE app.t SET v = 2");
        fixture.servers().awaitCaughtUp(TIMEOUT);
        return fixture;
    }

    private static void takeOver(FailoverFixture fixture, SandboxServer from, SandboxServer to, int replicas) {
        fixture.operator().command("graceful-master-takeover-auto/" + path(from) + "/" + path(to));
        fixture.awaitHealthy(to, replicas);
    }

    /** Inserts row 2, and compares the table once the replica has that row or has stopped. */
    private static void assertReplicatesRows(SandboxServer replica, SandboxServer primary, String expectedRows) {
        SandboxTopology.awaitReplicating(replica, TIMEOUT);
        primary.execute("INSERT INTO app.t VALUES (2, 0)");
        FailoverFixture.awaitThat("the replica has row 2 or has stopped")
                .until(() ->
                        replica.queryOne("SELECT 1 FROM app.t WHERE id = 2").isPresent()
                                || !replica.replication().isRunning());
        assertThat(primary.queryOne(ROWS_QUERY)).contains(expectedRows);
        assertThat(replica.queryOne(ROWS_QUERY)).as(replica.logTail()).contains(expectedRows);
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
