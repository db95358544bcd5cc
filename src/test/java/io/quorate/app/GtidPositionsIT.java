package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A MariaDB server that changes its source or its role applies each transaction exactly once. */
class GtidPositionsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROWS_QUERY = "SELECT GROUP_CONCAT(id, '=', v ORDER BY id) FROM app.t";

    @Test
    void aDemotedPrimaryKeepsTheDomainsThatItsBinaryLogLacks() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            b.execute("RESET MASTER");

            a.execute("INSERT INTO app.t VALUES (3, 0)");
            takeOver(fixture, a, b, 1);
            takeOver(fixture, b, a, 1);

            assertReplicatesRows(b, a, "1=2,2=0,3=0");
        }
    }

    @Test
    void writesReplicateAfterATakeoverByAServerWithAResetBinaryLog() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            b.execute("RESET MASTER");

            fixture.operator().command("graceful-master-takeover/" + path(a) + "/" + path(b));
            b.execute("SET SESSION gtid_domain_id = 1", "INSERT INTO app.t VALUES (3, 0)");
            b.execute("INSERT INTO app.t VALUES (4, 0)");
            a.replication().start();

            assertReplicatesRows(a, b, "1=2,2=0,3=0,4=0");
        }
    }

    @Test
    void writesReplicateAfterAFailoverToAServerWithAResetBinaryLog() {
        try (FailoverFixture fixture = startWithTwoDomains(2)) {
            SandboxServer b = fixture.server("replica1");
            SandboxServer c = fixture.server("replica2");
            b.execute("RESET MASTER");
            fixture.operator().setPromotionRule(c.key(), "must_not");
            fixture.primary().kill();
            assertThat(fixture.awaitRecovery().successor()).contains(b.key());
            fixture.awaitHealthy(b, 1);

            c.replication().stop();
            b.execute("INSERT INTO app.t VALUES (3, 0)");
            c.replication().start();

            assertReplicatesRows(c, b, "1=2,2=0,3=0");
        }
    }

    @Test
    void aReplicaThatUsesCurrentPosIsMovedWithoutReplaying() {
        try (FailoverFixture fixture = startWithTwoDomains(2)) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            SandboxServer c = fixture.server("replica2");
            takeOver(fixture, a, b, 2);
            // As after a manual switchover: only the former primary's binary log records its position.
            a.execute(
                    "STOP SLAVE",
                    "SET GLOBAL gtid_strict_mode = OFF",
                    "SET GLOBAL gtid_slave_pos = ''",
                    "SET GLOBAL gtid_strict_mode = ON",
                    "CHANGE MASTER TO MASTER_USE_GTID = current_pos",
                    "START SLAVE");
            SandboxTopology.awaitReplicating(a, TIMEOUT);
            c.execute("FLUSH BINARY LOGS");
            FailoverFixture.waiting("the old binary logs are purged").until(() -> {
                String newest = c.queryOne("SHOW MASTER STATUS").orElseThrow();
                c.execute("SET GLOBAL slave_connections_needed_for_purge = 0", "PURGE BINARY LOGS TO '" + newest + "'");
                return c.queryOne("SHOW BINARY LOGS").orElseThrow().equals(newest);
            });

            String relocate = "relocate/" + path(a) + "/" + path(c);
            JsonNode preview = fixture.operator().command(relocate + "?dryRun=true");
            fixture.operator().command(relocate);

            assertReplicatesRows(a, b, "1=2,2=0");
            assertThat(a.replication().source()).contains(c.key());
            assertThat(a.replication().status("Using_Gtid")).contains("Current_Pos");
            assertThat(preview.toString()).contains("MASTER_PORT = " + c.port()).doesNotContain("MASTER_USE_GTID");
        }
    }

    @Test
    void enablingGtidContinuesAtTheAppliedCoordinates() {
        try (FailoverFixture fixture = startWithTwoDomains(1)) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            fixture.operator().command("disable-gtid/" + path(b));
            // As after restoring a dump that carries only coordinates: gtid_slave_pos lacks the idle domain.
            String domain0 = a.replication().position().replaceAll(",1-.*", "");
            b.execute("STOP SLAVE", "RESET MASTER", "SET GLOBAL gtid_slave_pos = '" + domain0 + "'");

            fixture.operator().command("enable-gtid/" + path(b));
            b.replication().start();

            assertReplicatesRows(b, a, "1=2,2=0");
        }
    }

    /** Row 1 is updated in domain 1 and then in domain 0, so replaying domain 1 reverts it. */
    private static FailoverFixture startWithTwoDomains(int replicas) {
        FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.replicas(replicas),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"));
        fixture.awaitRows(1);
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
        FailoverFixture.waiting("the replica has row 2 or has stopped")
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
