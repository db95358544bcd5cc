package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks readiness predictions and failovers with replication filters, errant GTIDs, mixed binlog formats and missing
 * grants.
 */
class CompleteDataIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, ?> SETTINGS = Map.of("InstancePollSeconds", 1, "VerifyReplicationFilters", true);

    @Test
    void aFilteredReplicaIsNotPromotedEvenAfterItsFilterIsRemoved() {
        try (FailoverFixture fixture = startWithTwoReplicas(ServerDistribution.MYSQL_8_0)) {
            SandboxServer filteredReplica = fixture.server("replica1");
            SandboxServer completeReplica = fixture.server("replica2");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            fixture.load().stop();
            fixture.primary().execute("CREATE TABLE app.ledger (id INT PRIMARY KEY)");
            fixture.servers().awaitCaughtUp(TIMEOUT);
            ignoreTables(filteredReplica, "app.ledger");
            try {
                for (int id = 0; id < 50; id++) {
                    fixture.primary().execute("INSERT INTO app.ledger VALUES (" + id + ")");
                }
                fixture.servers().awaitCaughtUp(TIMEOUT);
                assertPredictedSuccessor(fixture, completeReplica);
                awaitThat("the filtered replica is tagged")
                        .until(() -> ReservedTags.view(
                                        fixture.member(filteredReplica).annotations())
                                .containsKey("incomplete-data"));
            } finally {
                ignoreTables(filteredReplica, "");
            }
            assertPredictedSuccessor(fixture, completeReplica);

            failOverTo(fixture, completeReplica).replicatesToAllReplicas();

            assertThat(completeReplica.queryOne("SELECT COUNT(*) FROM app.ledger"))
                    .contains("50");
            assertThat(filteredReplica.queryOne("SELECT COUNT(*) FROM app.ledger"))
                    .contains("0");
        }
    }

    @Test
    void theSuccessorDoesNotCatchUpFromAFilteredBinaryLog() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("filtered").with("binlog-ignore-db=app"))
                        .replica(ReplicaSpec.named("complete")),
                Map.of("InstancePollSeconds", 1, "FailMasterPromotionOnKnownLoss", false))) {
            SandboxServer filteredReplica = fixture.server("filtered");
            SandboxServer completeReplica = fixture.server("complete");
            assertPredictedSuccessor(fixture, completeReplica);
            assertThat(readiness(fixture).path("maxLoss").asText()).isEqualTo("unreceived_by_donors");
            assertThat(readiness(fixture).at("/stall/kind").asText()).isEqualTo("asynchronous");
            FailoverFixture.stopIoThread(completeReplica);
            fixture.awaitMoreRows(30);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(filteredReplica, fixture.primary(), TIMEOUT);

            fixture.primary().kill();

            assertThat(fixture.awaitRecovery().successor()).contains(completeReplica.key());
            GtidSet missingGtids = ServerInspector.of(filteredReplica)
                    .executedGtids()
                    .subtract(ServerInspector.of(completeReplica).executedGtids());
            RecoveryRecord.Result result = fixture.awaitRecovery().result().orElseThrow();
            assertThat(missingGtids.isEmpty()).isFalse();
            assertThat(result.isSuccessful()).isFalse();
            assertThat(filteredReplica.replication().source())
                    .contains(fixture.primary().key());
            assertThat(result.lostReplicas()).contains(filteredReplica.key());
            assertThat(result.errors()).anySatisfy(error -> assertThat(error).contains(missingGtids.toLine()));
        }
    }

    @Test
    void errantGtidsOnEveryReplicaOnlyCauseAWarning() {
        try (FailoverFixture fixture = startWithTwoReplicas(ServerDistribution.MYSQL_8_0)) {
            fixture.servers().replicas().forEach(CompleteDataIT::flushPrivileges);
            SandboxServer successor = replicaWithLowestKey(fixture);
            assertPredictedSuccessor(fixture, successor);
            assertThat(readiness(fixture).findValuesAsText("kind")).contains("last_resort");

            failOverTo(fixture, successor);

            successor.execute("CREATE TABLE app.ledger (id INT PRIMARY KEY)");
            for (SandboxServer replica : fixture.servers().replicas()) {
                awaitThat(replica + " has the new table")
                        .until(() -> replica.queryOne("SHOW TABLES IN app LIKE 'ledger'")
                                .isPresent());
            }
        }
    }

    @Test
    void rowsThatOnlyAnErrantReplicaAcknowledgedSurvive() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_9,
                builder -> builder.with(LosslessSemiSync.options(ServerDistribution.MYSQL_9))
                        .replicas(2),
                SETTINGS)) {
            SandboxServer cleanReplica = fixture.server("replica2");
            LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
            flushPrivileges(fixture.server("replica1"));
            assertPredictedSuccessor(fixture, cleanReplica);
            String maxLoss = readiness(fixture).path("maxLoss").asText();
            FailoverFixture.stopIoThread(cleanReplica);
            fixture.awaitMoreRows(30);
            fixture.load().stop();

            failOverTo(fixture, cleanReplica)
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow())
                    .replicatesToAllReplicas();

            assertThat(maxLoss).isEqualTo("none");
            assertThat(cleanReplica.queryColumn("SHOW STATUS LIKE 'Rpl_semi_sync_source_status'", "Value"))
                    .contains("ON");
        }
    }

    /** With GTID strict mode off (MariaDB's default), errant transactions reuse the primary's sequence numbers. */
    @ParameterizedTest
    @CsvSource({"1", "60"})
    void rowsThatOnlyAnErrantMariaDbReplicaReceivedSurvive(int errantTransactions) {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_10_11,
                builder -> builder.with("gtid-strict-mode=OFF").replicas(2),
                SETTINGS)) {
            SandboxServer errantReplica = fixture.server("replica1");
            fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            fixture.load().stop();
            fixture.primary().execute("CREATE TABLE app.ledger (id INT PRIMARY KEY)");
            fixture.servers().awaitCaughtUp(TIMEOUT);
            FailoverFixture.stopIoThread(fixture.server("replica2"));
            for (int i = 0; i < errantTransactions; i++) {
                errantReplica.execute("FLUSH PRIVILEGES");
            }
            for (int id = 0; id < 30; id++) {
                fixture.primary().execute("INSERT INTO app.ledger VALUES (" + id + ")");
            }
            awaitThat("the errant replica has all 30 rows")
                    .untilAsserted(() -> assertThat(errantReplica.queryOne("SELECT COUNT(*) FROM app.ledger"))
                            .contains("30"));

            fixture.primary().kill();

            SandboxServer promotedServer =
                    fixture.assertThatRecovery(fixture.awaitRecovery()).promotedServer();
            assertThat(promotedServer.queryOne("SELECT COUNT(*) FROM app.ledger"))
                    .contains("30");
        }
    }

    @Test
    void theOnlyCandidateIsPromotedDespiteItsBinlogFormat() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.with("binlog-format=MIXED")
                        .replica(ReplicaSpec.named("row").with("binlog-format=ROW"))
                        .replica(ReplicaSpec.named("mixed")),
                SETTINGS)) {
            fixture.setPromotionRule("row", PromotionRule.PREFER);
            fixture.setPromotionRule("mixed", PromotionRule.MUST_NOT);
            assertPredictedSuccessor(fixture, fixture.server("row"));

            failOverTo(fixture, fixture.server("row")).replicatesToAllReplicas();

            assertThat(fixture.server("row").queryOne("SELECT @@binlog_format")).contains("ROW");
            assertThat(fixture.server("mixed").queryOne("SELECT @@binlog_format"))
                    .contains("MIXED");
        }
    }

    @Test
    void withoutReadOnlyAdminTheFailoverIsRefusedBeforeAnyChange() {
        try (FailoverFixture fixture = startWithTwoReplicas(ServerDistribution.MARIADB_10_11)) {
            List<SandboxServer> replicas = fixture.servers().replicas();
            replicas.forEach(replica -> exchangePrivilege(replica, "READ_ONLY ADMIN", "SUPER"));
            try {
                fixture.awaitProbeRounds(3);
                assertThat(readiness(fixture).path("state").asText()).isEqualTo("not_ready");
                assertThat(readiness(fixture).path("obstacle").asText()).isEqualTo("privileges");

                fixture.primary().kill();

                RecoveryRecord recovery = fixture.awaitRecovery();
                assertThat(recovery.successor()).isEmpty();
                assertThat(recovery.result().orElseThrow().participants()).isEmpty();
                fixture.assertReplicasUntouched();
            } finally {
                replicas.forEach(replica -> exchangePrivilege(replica, "SUPER", "READ_ONLY ADMIN"));
            }
        }
    }

    private static FailoverFixture startWithTwoReplicas(ServerDistribution distribution) {
        return FailoverFixture.start(distribution, builder -> builder.replicas(2), SETTINGS);
    }

    private static SandboxServer replicaWithLowestKey(FailoverFixture fixture) {
        SandboxTopology servers = fixture.servers();
        return fixture.server(servers.replicas().stream()
                .map(SandboxServer::key)
                .sorted()
                .toList()
                .get(0));
    }

    /** Asserts that readiness and get-candidate-replica both name this server as the successor. */
    private static void assertPredictedSuccessor(FailoverFixture fixture, SandboxServer successor) {
        fixture.awaitProbeRounds(2);
        SandboxServer primary = fixture.primary();
        awaitThat("readiness and get-candidate-replica name " + successor)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    JsonNode summary = readiness(fixture);
                    assertThat(summary.path("state").asText()).as("%s", summary).isEqualTo("ready");
                    assertThat(summary.path("successor").asText())
                            .isEqualTo(successor.key().toString());
                    JsonNode candidate = fixture.operator()
                            .read("get-candidate-replica/" + primary.key().host() + "/" + primary.port());
                    assertThat(candidate.at("/Details/Port").asInt()).isEqualTo(successor.port());
                });
    }

    private static RecoveryAssertions failOverTo(FailoverFixture fixture, SandboxServer successor) {
        fixture.primary().kill();
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.successor()).as("%s", fixture.steps(recovery)).contains(successor.key());
        return fixture.assertThatRecovery(recovery);
    }

    private static JsonNode readiness(FailoverFixture fixture) {
        return fixture.operator()
                .read("v2/clusters/" + fixture.primary().key() + "/readiness")
                .path("summary");
    }

    private static void flushPrivileges(SandboxServer replica) {
        replica.execute("SET GLOBAL super_read_only = OFF", "FLUSH PRIVILEGES");
    }

    private static void ignoreTables(SandboxServer replica, String tables) {
        replica.execute(
                "STOP REPLICA SQL_THREAD",
                "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (" + tables + ")",
                "START REPLICA SQL_THREAD");
    }

    private static void exchangePrivilege(SandboxServer server, String privilegeToRevoke, String privilegeToGrant) {
        server.execute(
                "SET sql_log_bin = 0",
                "GRANT " + privilegeToGrant + " ON *.* TO quorate@'%'",
                "REVOKE " + privilegeToRevoke + " ON *.* FROM quorate@'%'");
    }
}
