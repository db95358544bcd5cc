package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.FailingDisk.Fault;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that still answers, but makes no progress, must not keep a lossless cluster from taking writes. */
class StalledServerIT {
    @Test
    void aFullReplicaDoesNotPreventAFailover() {
        aStalledReplicaLosesItsVotes(ServerDistribution.MYSQL_8_4, Fault.FULL_LOGS, /* isForced= */ false);
    }

    /** MySQL shows the status of a full replica. In the other cases, the I/O thread blocks that statement. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "MYSQL_8_4, FULL_LOGS, true",
        "MYSQL_8_4, FROZEN, false",
        "MARIADB_10_11, FULL, false",
        "MARIADB_10_11, FULL_LOGS, true",
        "MARIADB_11_8, FROZEN, false",
        "MYSQL_8_4, FROZEN_DATA, false",
        "MARIADB_10_11, FROZEN_DATA, false"
    })
    void aStalledReplicaLosesItsVotes(ServerDistribution distribution, Fault fault, boolean isForced) {
        try (FailingDisk disk = FailingDisk.start(distribution, "replica1", fault, Map.of())) {
            DurabilityFixture fixture = disk.fixture;
            SandboxServer healthy = disk.replicas.get(1);
            failReplica(disk);

            fixture.awaitAsserted(
                    "only the healthy replica is recorded",
                    () -> assertThat(fixture.record(disk.primary).servers()).containsExactly(healthy.key()));
            fixture.awaitMoreRows();
            fixture.awaitAsserted(
                    "readiness chooses the healthy replica",
                    () -> assertThat(Stream.of("/summary/state", "/summary/successor")
                                    .map(fixture.readiness()::at)
                                    .map(JsonNode::asText))
                            .containsExactly("ready", healthy.key().toString()));
            if (isForced) {
                disk.client().run("disable-global-recoveries");
            }
            disk.primary.kill();
            if (isForced) {
                InProcessClient.Result result = disk.client().run("force-master-failover " + disk.primary.key());
                // The stalled replica is left behind, so the result is partial.
                assertThat(result.exitCode()).as(result.output()).isEqualTo(3);
            }

            assertThat(disk.awaitSuccessor()).isEqualTo(healthy);
            fixture.writers.assertAcknowledgedRowsAreOn(healthy);
            if (fault == Fault.FROZEN) {
                disk.repair();
                fixture.awaitGuarantee(healthy, List.of(disk.replicas.get(0)), 1);
            }
        }
    }

    /** The maintenance keeps Quorate from disconnecting the replica, as if the primary had died a moment earlier. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, FULL_LOGS", "MYSQL_8_4, FROZEN", "MARIADB_10_11, FULL_LOGS", "MARIADB_11_8, FROZEN"})
    void aStalledReplicaThatIsStillRecordedDoesNotPreventAFailover(ServerDistribution distribution, Fault fault) {
        try (FailingDisk disk = FailingDisk.start(distribution, "replica1", fault, Map.of())) {
            DurabilityFixture fixture = disk.fixture;
            SandboxServer healthy = disk.replicas.get(1);
            run(disk, "begin-maintenance -i " + disk.primary.key() + " --reason test");
            failReplica(disk);
            run(disk, "discover -i " + disk.primary.key());
            assertThat(fixture.record(disk.primary).servers()).hasSize(2);

            disk.primary.kill();
            run(disk, "end-maintenance -i " + disk.primary.key());

            assertThat(disk.awaitSuccessor()).isEqualTo(healthy);
            fixture.writers.assertAcknowledgedRowsAreOn(healthy);
        }
    }

    /** The operator's statement waits for a transaction that the applier cannot roll back, and holds up every later stop. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_8"})
    void aStopThatHangsDoesNotPreventAFailover(ServerDistribution distribution) throws SQLException {
        try (FailingDisk disk = FailingDisk.start(distribution, "", Fault.FULL_LOGS, Map.of())) {
            SandboxServer stuck = disk.replicas.get(0);
            SandboxServer healthy = disk.replicas.get(1);
            try (Connection connection = stuck.connect();
                    Statement holder = connection.createStatement()) {
                holder.execute("FLUSH TABLES WITH READ LOCK");
                awaitThread(disk, stuck, "user = 'system user' AND state LIKE 'Waiting for %lock'");
                var _ = CompletableFuture.runAsync(
                        () -> stuck.execute("STOP REPLICA"), task -> new Thread(task).start());
                awaitThread(disk, stuck, "info = 'STOP REPLICA'");
                // The healthy replica must have every commit that the stuck one has acknowledged.
                disk.fixture.writers.close();
                disk.primary.execute("CREATE DATABASE last");
                disk.fixture.awaitAsserted(
                        "the last commit is replicated",
                        () -> assertThat(healthy.queryOne("SHOW DATABASES LIKE 'last'"))
                                .isPresent());

                disk.primary.kill();

                assertThat(disk.awaitSuccessor()).isEqualTo(healthy);
                disk.fixture.writers.assertAcknowledgedRowsAreOn(healthy);
                assertThat(disk.fixture
                                .cluster
                                .awaitRecovery()
                                .result()
                                .orElseThrow()
                                .lostReplicas())
                        .containsExactly(stuck.key());
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_10_11"})
    void aLosslessPrimaryWithAStalledDiskIsReplaced(ServerDistribution distribution) {
        try (FailingDisk disk = FailingDisk.start(distribution, "primary", Fault.FROZEN, Map.of())) {
            disk.fail();
            disk.assertNoRecoveryDuring(Duration.ofSeconds(25), () -> {});

            SandboxServer successor = disk.awaitSuccessor();
            assertThat(disk.fixture.cluster.awaitRecovery().cost().orElseThrow().isAlarming())
                    .isFalse();

            disk.repair();
            disk.assertOldPrimaryAcknowledgesNothingMore(successor);
        }
    }

    private static void failReplica(FailingDisk disk) {
        disk.fixture.writers.insertLargeRows(disk.primary);
        disk.fail();
        disk.awaitFinding("replica_stuck", "warning");
    }

    private static void run(FailingDisk disk, String command) {
        InProcessClient.Result result = disk.client().run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static void awaitThread(FailingDisk disk, SandboxServer server, String condition) {
        disk.fixture.awaitAsserted(
                condition,
                () -> assertThat(server.queryOne(
                                "SELECT id FROM information_schema.processlist WHERE " + condition + " LIMIT 1"))
                        .isPresent());
    }
}
