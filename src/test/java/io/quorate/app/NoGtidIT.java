package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.Instance;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Failovers in topologies that replicate by file and position. */
class NoGtidIT {

    static List<ServerDistribution> versions() {
        return List.of(ServerDistribution.MYSQL_5_7, ServerDistribution.MYSQL_9);
    }

    /** Waits until the node sees Pseudo-GTID in use and finds an entry on every running server. */
    private static void awaitPseudoGtidEntries(FailoverFixture fixture, SandboxServer primary) {
        FailoverFixture.awaitThat("every binary log has a Pseudo-GTID entry")
                .until(() -> fixture.servers().servers().stream()
                        .filter(SandboxServer::isRunning)
                        .allMatch(server -> hasPseudoGtidEntry(fixture, server)));
        assertThat(ServerInspector.of(primary).isReadOnly()).isFalse();
    }

    private static boolean hasPseudoGtidEntry(FailoverFixture fixture, SandboxServer server) {
        String path = "last-pseudo-gtid/" + server.key().host() + "/" + server.port();
        return fixture.member(server).instance().map(Instance::usesPseudoGtid).orElse(false)
                && fixture.operator().read(path).path("Code").asText().equals("OK");
    }

    /** The first failover repoints a replica that is behind. The second failover promotes such a replica. */
    @ParameterizedTest
    @MethodSource("versions")
    void pseudoGtidRepointsOrPromotesAReplicaThatIsBehind(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.startWithoutGtid(
                distribution,
                builder -> builder.replicas(4),
                Map.of("AutoPseudoGTID", true, "RecoveryPeriodBlockSeconds", 1))) {
            fixture.primary().execute("GRANT DROP ON `_pseudo_gtid_`.* TO 'quorate'@'%'");
            awaitPseudoGtidEntries(fixture, fixture.primary());
            SandboxServer laggingReplica = fixture.server("replica1");
            FailoverFixture.stopIoThread(laggingReplica);
            fixture.awaitMoreRows(50);
            fixture.primary().kill();

            RecoveryRecord firstFailover = fixture.awaitRecovery();
            assertThat(firstFailover.result().orElseThrow().method()).isEqualTo("MasterRecoveryPseudoGTID");
            assertThat(firstFailover.result().orElseThrow().lostReplicas()).isEmpty();
            laggingReplica.replication().start();
            long lastRow = highestRowIds(fixture).max().orElseThrow();
            SandboxServer primary = fixture.assertThatRecovery(firstFailover)
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(lastRow)
                    .promotedServer();
            assertThat(ServerInspector.of(laggingReplica).countRowsUpTo(lastRow))
                    .isEqualTo(lastRow);

            fixture.awaitHealthy(primary, 3);
            awaitPseudoGtidEntries(fixture, primary);
            SandboxServer preferredReplica = Stream.of("replica1", "replica2")
                    .map(fixture::server)
                    .filter(server -> !server.equals(primary))
                    .findFirst()
                    .orElseThrow();
            fixture.operator().setPromotionRule(preferredReplica.key(), PromotionRule.PREFER.apiName());
            FailoverFixture.stopIoThread(preferredReplica);
            primary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1), (-2)");
            FailoverFixture.awaitThat("three running replicas have row -2")
                    .until(() -> countReplicasWithRow(fixture, -2) == 3);
            primary.kill();

            RecoveryRecord secondFailover = fixture.awaitRecovery(2);
            assertThat(secondFailover.successor())
                    .as("%s", fixture.steps(secondFailover))
                    .contains(preferredReplica.key());
            assertThat(ServerInspector.of(preferredReplica).hasRow(-2)).isTrue();
            fixture.assertThatRecovery(secondFailover)
                    .replicatesTo(fixture.servers().replicas().stream()
                            .filter(SandboxServer::isRunning)
                            .toList());
        }
    }

    private static LongStream highestRowIds(FailoverFixture fixture) {
        return fixture.servers().replicas().stream()
                .mapToLong(replica -> Long.parseLong(
                        replica.queryOne("SELECT MAX(id) FROM " + WriteLoad.TABLE + " WHERE id < 1000000")
                                .orElseThrow()));
    }

    private static long countReplicasWithRow(FailoverFixture fixture, long rowId) {
        return fixture.servers().replicas().stream()
                .filter(SandboxServer::isRunning)
                .filter(replica -> ServerInspector.of(replica).hasRow(rowId))
                .count();
    }

    /** A replica at a different position is reported as lost instead of being repointed to wrong coordinates. */
    @Test
    void withoutPseudoGtidOnlyReplicasAtTheSamePositionAreRepointed() {
        try (FailoverFixture fixture = FailoverFixture.startWithoutGtid(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(3),
                Map.of())) {
            SandboxServer laggingReplica = fixture.server("replica1");
            FailoverFixture.stopIoThread(laggingReplica);
            fixture.awaitMoreRows(20);
            List<SandboxServer> otherReplicas = List.of(fixture.server("replica2"), fixture.server("replica3"));
            LargeTransaction.prepare(fixture, otherReplicas).killWhileSendingTo(otherReplicas.get(0));
            long lastRow = fixture.load().lastAcknowledgedRow();

            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery)
                    .replicatesTo(otherReplicas)
                    .hasRowsUpTo(lastRow)
                    .hasDowntimed(fixture.primary(), laggingReplica);
            assertThat(recovery.result().orElseThrow().lostReplicas()).containsExactly(laggingReplica.key());
            assertThat(fixture.steps(recovery))
                    .anySatisfy(step -> assertThat(step)
                            .startsWith("lost: " + laggingReplica.key() + ": it is at ")
                            .endsWith("(AutoPseudoGTID)"));
        }
    }

    /** Until its SQL thread has worked through the relay log, the candidate seems to be ahead of the other replica. */
    @Test
    void noReplicaIsLostWhenABlockedCandidateHasAPartialTransaction() throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.startWithoutGtid(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                Map.of())) {
            SandboxServer candidate = fixture.server("replica1");
            SandboxServer otherReplica = fixture.server("replica2");
            LargeTransaction transaction = LargeTransaction.prepare(fixture, List.of(candidate, otherReplica));
            FailoverFixture.stopIoThread(otherReplica);
            try (Connection lockHolder = candidate.connect();
                    Statement lock = lockHolder.createStatement()) {
                lock.execute("LOCK TABLES app.large READ");
                transaction.killWhileSendingTo(candidate);
                FailoverFixture.awaitThat("a candidate is chosen")
                        .until(() -> fixture.recoveries().stream()
                                .flatMap(recovery -> recovery.intent().stream())
                                .anyMatch(intent -> intent.successor().isPresent()));
            }

            RecoveryRecord recovery = fixture.awaitRecovery();

            assertThat(recovery.successor()).contains(candidate.key());
            assertThat(recovery.result().orElseThrow().lostReplicas())
                    .as("%s", fixture.steps(recovery))
                    .isEmpty();
            otherReplica.replication().start();
            fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow());
            assertThat(List.of(candidate, otherReplica))
                    .allSatisfy(server -> assertThat(server.queryOne("SELECT COUNT(*) FROM app.large"))
                            .contains("0"));
        }
    }
}
