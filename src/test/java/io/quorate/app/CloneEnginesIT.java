package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The clone plugin copies the rows of InnoDB tables only. */
class CloneEnginesIT {

    @Test
    void aCloneThatWouldLeaveTablesEmptyIsRefused() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_4,
                builder -> builder.replicas(1),
                Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            primary.execute(
                    "CREATE TABLE app.old (id INT) ENGINE = MyISAM",
                    "CREATE TABLE app.sheet (id INT NOT NULL) ENGINE = CSV");
            fixture.servers().awaitCaughtUp(Duration.ofSeconds(60));
            replica.replication().stop();
            String clonePath = "rejoin/127.0.0.1/" + replica.port() + "/127.0.0.1/" + primary.port() + "?clone=true";

            assertRefused(fixture, clonePath + "&dryRun=true", "GRANT REFERENCES");

            primary.execute("GRANT REFERENCES ON *.* TO quorate@'%'");
            assertRefused(fixture, clonePath + "&dryRun=true", "app.old (MyISAM), app.sheet (CSV)");
            assertRefused(fixture, clonePath, "app.old (MyISAM), app.sheet (CSV)");

            primary.execute("ALTER TABLE app.old ENGINE = InnoDB", "DROP TABLE app.sheet");
            assertRefused(fixture, clonePath + "&dryRun=true", "GRANT BACKUP_ADMIN");

            primary.execute("GRANT BACKUP_ADMIN ON *.* TO quorate@'%'", "GRANT INSERT ON mysql.plugin TO quorate@'%'");
            replica.execute(
                    "SET SESSION sql_log_bin = 0",
                    "SET GLOBAL super_read_only = 0",
                    "GRANT CLONE_ADMIN ON *.* TO quorate@'%'",
                    "GRANT INSERT ON mysql.plugin TO quorate@'%'");
            assertThat(fixture.operator().command(clonePath + "&dryRun=true").toString())
                    .contains("CLONE INSTANCE");
        }
    }

    private static void assertRefused(FailoverFixture fixture, String path, String expectedText) {
        JsonNode response = fixture.operator().read(path);
        assertThat(response.path("Code").asText()).as("%s", response).isEqualTo("ERROR");
        assertThat(response.path("Message").asText()).contains(expectedText);
    }
}
