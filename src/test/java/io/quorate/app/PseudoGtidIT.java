package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.ServerDistribution;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves replicas without GTIDs by matching Pseudo-GTID entries, under load. No row may be lost or duplicated. */
@Tag(Rotation.TAG)
class PseudoGtidIT {

    private static final Map<String, ?> PSEUDO_GTID_SETTINGS =
            Map.of("AutoPseudoGTID", true, "BinlogEventsChunkSize", 200);

    static List<ServerDistribution> versions() {
        return List.of(ServerDistribution.MYSQL_8_0, ServerDistribution.MARIADB_11_4, ServerDistribution.MYSQL_5_7);
    }

    static List<ServerDistribution> versionsForMavenProfile() {
        return Boolean.getBoolean("quorate.fullMatrix") ? versions() : List.of(ServerDistribution.MYSQL_8_0);
    }

    /** Starts a primary with three replicas, and a second-level replica named "low" below replica3. */
    private static RelocationFixture startWithPseudoGtid(ServerDistribution distribution, String... options) {
        RelocationFixture fixture = RelocationFixture.startWithoutGtid(
                distribution,
                PSEUDO_GTID_SETTINGS,
                builder -> builder.with(options)
                        .replicas(3)
                        .replica(ReplicaSpec.named("low").below("replica3")));
        try {
            fixture.server("primary").execute("GRANT DROP ON `_pseudo_gtid_`.* TO 'quorate'@'%'");
            await("the node sees Pseudo-GTID in use")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> fixture.request("instance/%s", "low")
                            .path("UsingPseudoGTID")
                            .asBoolean());
            await("the second-level replica has a Pseudo-GTID entry")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> fixture.request("last-pseudo-gtid/%s", "low")
                            .path("Code")
                            .asText()
                            .equals("OK"));
            return fixture;
        } catch (RuntimeException e) {
            fixture.close();
            throw e;
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void movesReplicasByPseudoGtidWithoutLosingRows(ServerDistribution distribution) {
        try (RelocationFixture fixture = startWithPseudoGtid(distribution)) {
            JsonNode preview = fixture.command("match/%s/%s?dryRun=true", "low", "replica1")
                    .path("Details");
            assertThat(preview.path("Tree").asText()).contains("(moved)");
            fixture.command("relocate/%s/%s", "low", "replica1");
            assertThat(fixture.sourceOf("low")).isEqualTo("replica1");
            fixture.assertConsistent();

            runMixedDdlAndDml(fixture);
            fixture.command("match/%s/%s", "replica2", "low");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("low");
            fixture.server("replica1").execute("FLUSH BINARY LOGS");
            fixture.server("low").execute("FLUSH BINARY LOGS");
            fixture.command("match-up/%s", "replica2");
            assertThat(fixture.sourceOf("replica2")).isEqualTo("replica1");
            fixture.assertConsistent();

            fixture.command("rematch/%s", "replica2");
            JsonNode moveUpResponse = fixture.command("match-up-replicas/%s", "replica1");
            assertThat(moveUpResponse.path("Details").path("Port").asInt())
                    .isEqualTo(fixture.server("primary").port());
            assertThat(fixture.sourceOf("replica2")).isEqualTo("primary");
            assertThat(fixture.sourceOf("low")).isEqualTo("primary");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    /** Statement-based logging adds context to the log: user variables, generated values and temporary tables. */
    @ParameterizedTest
    @CsvSource({"MYSQL_8_0, STATEMENT", "MARIADB_11_4, STATEMENT"})
    void movesReplicasWithStatementBasedLogging(ServerDistribution distribution, String format) {
        try (RelocationFixture fixture = startWithPseudoGtid(distribution, "binlog-format=" + format)) {
            fixture.server("primary")
                    .execute(
                            "CREATE TABLE app.s (id INT AUTO_INCREMENT PRIMARY KEY, word VARCHAR(80), at DATETIME(6))");
            runContextDependentStatements(fixture);
            fixture.command("match/%s/%s", "low", "replica1");
            runContextDependentStatements(fixture);
            fixture.command("match/%s/%s", "replica2", "low");
            fixture.command("match-up/%s", "replica2");
            runContextDependentStatements(fixture);
            fixture.command("match-replicas/%s/%s", "replica1", "replica3");
            assertThat(fixture.sourceOf("low")).isEqualTo("replica3");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    private static void runContextDependentStatements(RelocationFixture fixture) {
        fixture.server("primary")
                .execute(
                        "USE app",
                        "SET @word = 'it''s ÿ', @n = 7, @d = 1.5, @none = NULL",
                        "INSERT INTO s (word, at) VALUES (@word, NOW(6)), (CONCAT(@n, @d), NOW(6)), (@none, NOW())",
                        "INSERT INTO s (word) VALUES (RAND()), (LAST_INSERT_ID())",
                        "CREATE TEMPORARY TABLE temp_ids (id INT)",
                        "INSERT INTO temp_ids VALUES (1), (2)",
                        "INSERT INTO s (word) SELECT id FROM temp_ids",
                        "DROP TEMPORARY TABLE temp_ids",
                        "START TRANSACTION",
                        "UPDATE s SET word = UPPER(word) WHERE id > 2",
                        "SAVEPOINT before_delete",
                        "DELETE FROM s WHERE id = 1",
                        "ROLLBACK TO SAVEPOINT before_delete",
                        "COMMIT",
                        "CREATE PROCEDURE add_word(w VARCHAR(20)) INSERT INTO s (word) VALUES (w)",
                        "CALL add_word('called')",
                        "DROP PROCEDURE add_word");
    }

    private static void runMixedDdlAndDml(RelocationFixture fixture) {
        fixture.server("primary")
                .execute(
                        "CREATE TABLE app.t (id INT PRIMARY KEY, word VARCHAR(40)) /* a remark */",
                        "INSERT INTO app.t VALUES (1, 'COMMIT /* xid=7 */'), (2, 'table_id: 5')",
                        "ALTER TABLE app.t ADD COLUMN more INT",
                        "UPDATE app.t SET more = id",
                        "FLUSH BINARY LOGS",
                        "CREATE TABLE app.dropped (id INT PRIMARY KEY)",
                        "DROP TABLE app.dropped",
                        "CREATE DATABASE other",
                        "DROP DATABASE other",
                        "DELETE FROM app.t WHERE id = 2");
    }

    @ParameterizedTest
    @MethodSource("versionsForMavenProfile")
    void movesManyReplicas(ServerDistribution distribution) {
        try (RelocationFixture fixture = startWithPseudoGtid(distribution)) {
            JsonNode moveResponse = fixture.command("relocate-replicas/%s/%s", "primary", "replica1");
            assertThat(moveResponse.path("Details")).as("%s", moveResponse).hasSize(2);
            assertThat(moveResponse.path("Message").asText()).endsWith("; 0 errors: []");
            fixture.assertConsistent();
            fixture.command("match-replicas/%s/%s", "replica3", "replica2");
            assertThat(fixture.sourceOf("low")).isEqualTo("replica2");
            fixture.command("match-replicas/%s/%s", "replica1", "primary");
            assertThat(fixture.sourceOf("replica3")).isEqualTo("primary");
            fixture.command("regroup-replicas-pgtid/%s", "primary");
            fixture.assertConsistent();
            fixture.assertChecksumsMatch();
        }
    }

    @ParameterizedTest
    @MethodSource("versionsForMavenProfile")
    void refusesToMatchAReplicaWithLocalTransactions(ServerDistribution distribution) {
        try (RelocationFixture fixture = startWithPseudoGtid(distribution)) {
            String makeWritable =
                    distribution.isMariaDb() ? "SET GLOBAL read_only = 0" : "SET GLOBAL super_read_only = 0";
            fixture.server("low").execute(makeWritable, "CREATE TABLE app.extra (id INT PRIMARY KEY)");
            assertThat(fixture.expectRefusal("match/%s/%s", "low", "replica1"))
                    .contains("differ after")
                    .contains("of server " + fixture.server("low").port())
                    .doesNotContain("app.extra");
            assertThat(fixture.sourceOf("low")).isEqualTo("replica3");
            if (distribution.isMariaDb()) {
                // GTID strict mode requires increasing sequence numbers. After its local transaction, "low" therefore
                // stops at the next replicated transaction, so only replica1 is checked.
                assertThat(fixture.server("replica1").replication().isRunning()).isTrue();
            } else {
                fixture.assertConsistent();
                fixture.assertChecksumsMatch();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("versionsForMavenProfile")
    void findsAndCorrelatesBinaryAndRelayLogEntries(ServerDistribution distribution) {
        try (RelocationFixture fixture = startWithPseudoGtid(distribution)) {
            await("a Pseudo-GTID entry correlates between two binary logs")
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertBinaryLogsCorrelate(fixture));
            await("the relay logs of two sibling replicas correlate")
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertRelayLogsCorrelate(fixture));
            assertThat(fixture.expectRefusal("find-binlog-entry/%s?pattern=nothing", "low"))
                    .contains("has the text 'nothing'");
            assertThat(fixture.expectRefusal("correlate-relaylog-pos/%s/%s", "low", "replica1"))
                    .contains("nothing in common");
        }
    }

    private static void assertBinaryLogsCorrelate(RelocationFixture fixture) {
        JsonNode entry = fixture.request("last-pseudo-gtid/%s", "low");
        String text = entry.path("Details").asText();
        assertThat(text).startsWith("drop view if exists `_pseudo_gtid_`.`_asc:");
        String coordinates = entry.path("Message").asText();
        JsonNode correlationResponse = fixture.request(
                "correlate-binlog-pos/%s/%s?binlog="
                        + URLEncoder.encode(coordinates, StandardCharsets.UTF_8).replace("%", "%%"),
                "low",
                "replica1");
        assertThat(correlationResponse.path("Code").asText())
                .as("%s", correlationResponse)
                .isEqualTo("OK");
        String foundCoordinates = fixture.request(
                        "find-binlog-entry/%s?pattern="
                                + URLEncoder.encode(text, StandardCharsets.UTF_8)
                                        .replace("%", "%%"),
                        "replica1")
                .path("Details")
                .asText();
        // The correlated position is the start of the entry's transaction, at most one event before the entry's text.
        assertThat(position(foundCoordinates)
                        - position(correlationResponse.path("Details").asText()))
                .isBetween(0L, 120L);
    }

    private static void assertRelayLogsCorrelate(RelocationFixture fixture) {
        JsonNode lastRelayEntry = fixture.request("last-executed-relay-entry/%s", "replica1");
        assertThat(lastRelayEntry.path("Code").asText())
                .as("%s", lastRelayEntry)
                .isEqualTo("OK");
        JsonNode correlationResponse = fixture.request("correlate-relaylog-pos/%s/%s", "replica1", "replica2");
        assertThat(correlationResponse.path("Details").asText())
                .as("%s", correlationResponse)
                .matches("\\S+:\\d+;\\S+:\\d+;\\S+:\\d+");
    }

    private static long position(String coordinates) {
        return Long.parseLong(coordinates.substring(coordinates.lastIndexOf(':') + 1));
    }
}
