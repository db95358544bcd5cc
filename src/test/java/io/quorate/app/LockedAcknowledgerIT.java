package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Blockage;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary of a lossless cluster dies while a backup locks the only replica that could acknowledge for its successor. */
@Tag("long")
class LockedAcknowledgerIT {

    /** MySQL needs the backup to end only if a stop of the applier waits for it. */
    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, false, false", "MYSQL_8_4, false, true", "MYSQL_8_4, true, false"})
    void commitsResume(ServerDistribution distribution, boolean isStopPending, boolean keepsBackup)
            throws SQLException {
        try (DurabilityFixture fixture =
                new DurabilityFixture(distribution, 2, _ -> Map.of("InstancePollSeconds", 1))) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer locked = cluster.server("replica1");
            SandboxServer successor = cluster.server("replica2");
            fixture.allowLoadingPlugins();
            fixture.setPolicy(Map.of("durability", "lossless"));
            fixture.awaitGuarantee(cluster.primary(), cluster.servers().replicas(), 1);
            fixture.awaitReadyForFailover();
            try (Connection backup = locked.connect();
                    Statement sql = backup.createStatement()) {
                sql.execute("FLUSH TABLES WITH READ LOCK");
                fixture.awaitAsserted(
                        "the applier waits",
                        () -> assertThat(cluster.member(locked)
                                        .instance()
                                        .flatMap(server -> server.impairments().blockage()))
                                .isEqualTo(Optional.of(Blockage.APPLIER_WAITING)));
                if (isStopPending) {
                    var _ = CompletableFuture.runAsync(() -> locked.execute("STOP REPLICA SQL_THREAD"));
                    FailoverFixture.awaitThat("the stop waits")
                            .until(() -> locked.queryOne(
                                            "SELECT 1 FROM information_schema.processlist WHERE info LIKE 'STOP REPLICA%'")
                                    .isPresent());
                }

                cluster.primary().kill();

                FailoverFixture.awaitThat("the promotion").until(() -> !successor.reportsReadOnly());
                fixture.writers.connectTo(successor);
                RecoveryRecord recovery = cluster.awaitRecovery();
                assertThat(recovery.successor()).as(fixture.describe()).contains(successor.key());
                CompletableFuture<Void> commit =
                        CompletableFuture.runAsync(() -> successor.execute("CREATE DATABASE later"));
                assertThat(commit).as(fixture::describe).succeedsWithin(30, TimeUnit.SECONDS);
                assertThat(DurabilityFixture.statusOf(successor, "no_tx")).isZero();
                fixture.writers.assertAcknowledgedRowsAreOn(successor);
                assertThat(backup.isValid(5)).as(fixture::describe).isEqualTo(keepsBackup);
            }
        }
    }

    /** Waiting commits block {@code SHOW MASTER STATUS} on MariaDB, and no ping cuts short the probe of a server without replicas. */
    @Test
    void aMariaDbSuccessorWhoseCommitsWaitIsProbedBeforeTheReadTimeout() {
        Map<String, ?> settings = Map.of("InstancePollSeconds", 1, "MySQLDiscoveryReadTimeoutSeconds", 60);
        try (DurabilityFixture fixture = new DurabilityFixture(ServerDistribution.MARIADB_10_11, 1, _ -> settings)) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer successor = cluster.server("replica1");
            fixture.setPolicy(Map.of("durability", "lossless"));
            fixture.awaitGuarantee(cluster.primary(), List.of(successor), 1);
            cluster.awaitProbeRounds(2);
            cluster.primary().kill();
            assertThat(cluster.awaitRecovery().successor()).contains(successor.key());
            Instant promotedAt = Instant.now();
            fixture.awaitAsserted(
                    "a probe of the new primary",
                    () -> assertThat(cluster.member(successor)
                                    .observation()
                                    .lastSeen()
                                    .orElseThrow())
                            .isAfter(promotedAt));

            fixture.writers.connectTo(successor);

            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.member(successor)
                            .instance()
                            .filter(server -> server.semiSync().waitingCommits() > 0
                                    && !server.impairments().queryErrors().isEmpty())
                            .isPresent());
        }
    }
}
