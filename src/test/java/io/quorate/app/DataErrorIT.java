package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica lacks rows, and an operator skips the failing transaction with SQL. */
class DataErrorIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void theSoundReplicaIsPromotedOnMariaDb() {
        assertSoundReplicaIsPromoted(ServerDistribution.MARIADB_11_4);
    }

    @Test
    @Tag("long")
    void theSoundReplicaIsPromotedOnMySql() {
        assertSoundReplicaIsPromoted(ServerDistribution.MYSQL_8_4);
    }

    /** A known issue: the replica should get the finding. Reverse the last assertion when it does. */
    @Test
    @Tag("long")
    void expectedFailureAnErrorThatIsSkippedBetweenTwoProbesGoesUnseen() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_4, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1))) {
            SandboxServer damaged = fixture.server("replica1");
            fixture.node().restart(Map.of("InstancePollSeconds", 600));
            fixture.awaitHealthy(fixture.primary(), 2);
            updateAMissingRow(fixture, damaged);
            awaitThat("the error")
                    .until(() -> damaged.replication()
                            .status("Last_SQL_Errno")
                            .orElse("")
                            .equals("1032"));
            skipLastTransaction(fixture.primary(), damaged);
            fixture.node().restart(Map.of("InstancePollSeconds", 1));
            fixture.awaitHealthy(fixture.primary(), 2);
            fixture.awaitProbeRounds(3);

            assertThat(serversWithTheFinding(fixture)).isEmpty();
        }
    }

    private static void assertSoundReplicaIsPromoted(ServerDistribution distribution) {
        try (FailoverFixture fixture =
                FailoverFixture.start(distribution, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer damaged = fixture.server("replica1");
            SandboxServer sound = fixture.server("replica2");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            updateAMissingRow(fixture, damaged);
            awaitThat("a probe shows the error")
                    .until(() -> fixture.member(damaged)
                                    .channel()
                                    .orElseThrow()
                                    .sqlError()
                                    .number()
                            == 1032);
            fixture.awaitProbeRounds(2);
            skipLastTransaction(primary, damaged);
            primary.execute("INSERT INTO app.ledger VALUES (4)");
            fixture.servers().awaitCaughtUp(TIMEOUT);

            fixture.node().restart();

            fixture.awaitHealthy(primary, 2);
            awaitThat("readiness and the findings report the error").untilAsserted(() -> {
                JsonNode readiness = fixture.operator()
                        .read("v2/clusters/" + primary.key() + "/readiness")
                        .path("summary");
                assertThat(readiness.path("state").asText()).isEqualTo("ready");
                assertThat(readiness.path("successor").asText())
                        .isEqualTo(sound.key().toString());
                assertThat(readiness.findValuesAsText("kind")).contains("incomplete_data");
                assertThat(serversWithTheFinding(fixture))
                        .containsExactly(damaged.key().toString());
            });
            primary.kill();
            assertThat(fixture.awaitRecovery().successor()).contains(sound.key());
            assertThat(sound.queryOne("SELECT GROUP_CONCAT(id ORDER BY id) FROM app.ledger"))
                    .contains("2,3,4");

            fixture.operator().command("untag/" + ThreeServerFixture.hostPortPath(damaged) + "?tag=data-error");
            awaitThat("the finding ends")
                    .until(() -> serversWithTheFinding(fixture).isEmpty());
        }
    }

    private static void updateAMissingRow(FailoverFixture fixture, SandboxServer damaged) {
        SandboxServer primary = fixture.primary();
        fixture.load().stop();
        primary.execute("CREATE TABLE app.ledger (id INT PRIMARY KEY)", "INSERT INTO app.ledger VALUES (1), (2)");
        fixture.servers().awaitCaughtUp(TIMEOUT);
        if (!damaged.distribution().isMariaDb()) {
            damaged.execute("SET GLOBAL super_read_only = OFF");
        }
        damaged.execute("SET sql_log_bin = 0", "DELETE FROM app.ledger");
        primary.execute("UPDATE app.ledger SET id = 3 WHERE id = 1");
    }

    private static void skipLastTransaction(SandboxServer primary, SandboxServer replica) {
        if (replica.distribution().isMariaDb()) {
            replica.execute("STOP REPLICA", "SET GLOBAL sql_slave_skip_counter = 1", "START REPLICA");
        } else {
            String gtid = ServerInspector.of(primary)
                    .executedGtids()
                    .subtract(ServerInspector.of(replica).executedGtids())
                    .toLine();
            replica.execute(
                    "SET gtid_next = '" + gtid + "'", "BEGIN", "COMMIT", "SET gtid_next = AUTOMATIC", "START REPLICA");
        }
    }

    private static List<String> serversWithTheFinding(FailoverFixture fixture) {
        return fixture.operator().read("v2/findings").findParents("code").stream()
                .filter(finding -> finding.path("code").asText().equals("data_error"))
                .map(finding -> finding.path("server").asText())
                .toList();
    }
}
