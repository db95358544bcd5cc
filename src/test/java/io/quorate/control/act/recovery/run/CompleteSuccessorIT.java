package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.run.RealRecovery.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** If the preferred replica lacks rows or cannot apply them, a replica with all rows is promoted instead. */
class CompleteSuccessorIT {

    private final RealRecovery recoveryFixture = new RealRecovery();

    @AfterEach
    void stop() {
        recoveryFixture.close();
    }

    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, 0", "MYSQL_8_4, 5"})
    void aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromoted(
            ServerDistribution version, int rowsWrittenAfterFailover, @TempDir Path backup) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(2).start()) {
            SandboxServer restoredServer = servers.primary();
            SandboxServer newPrimary = servers.server("replica1");
            SandboxServer completeReplica = servers.server("replica2");
            createTable(restoredServer);
            insert(restoredServer, 5);
            servers.awaitCaughtUp(TIMEOUT);
            restoredServer.stop();
            copy(restoredServer.dataFolder(), backup);
            restoredServer.start();
            restoredServer.execute("SET GLOBAL read_only = 0");
            insert(restoredServer, 30);
            servers.replicas().forEach(replica -> replica.replication().reconnect());
            servers.awaitCaughtUp(TIMEOUT);
            restoredServer.kill();
            newPrimary.replication().reset();
            newPrimary.execute("SET GLOBAL read_only = 0");
            completeReplica.replication().replicateFrom(newPrimary, ChannelSpec.standard());
            insert(newPrimary, rowsWrittenAfterFailover);
            deleteContents(restoredServer.dataFolder());
            copy(backup, restoredServer.dataFolder());
            restoredServer.start();
            restoredServer.execute("SET GLOBAL read_only = 1");
            if (version.isMariaDb()) {
                restoredServer.execute("SET GLOBAL gtid_slave_pos = @@GLOBAL.gtid_binlog_pos");
            }
            restoredServer.replication().replicateFrom(newPrimary, ChannelSpec.standard());
            SandboxTopology.awaitCaughtUp(completeReplica, newPrimary, TIMEOUT);
            awaitSameCoordinates(restoredServer, completeReplica);
            assertThat(rowCount(restoredServer)).isEqualTo(5 + rowsWrittenAfterFailover);

            Topology topology = recoveryFixture.probe(newPrimary, restoredServer, completeReplica);
            RecoveryRecord.Result result = recoveryFixture.failOver(newPrimary, topology);

            assertThat(result.successor()).contains(completeReplica.key());
            assertThat(rowCount(completeReplica)).isEqualTo(35 + rowsWrittenAfterFailover);
            assertThat(gap(restoredServer, topology))
                    .hasValueSatisfying(gap -> assertThat(gap.kind())
                            .isEqualTo(
                                    version.isMariaDb()
                                            ? ReplicationGap.Kind.OWN_SERVER_ID
                                            : ReplicationGap.Kind.SKIPPED));
            assertThat(gap(completeReplica, topology)).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, 5", "MARIADB_10_11, 5", "MYSQL_5_7, 0"})
    void aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromotedOnOtherVersions(
            ServerDistribution version, int rowsWrittenAfterFailover, @TempDir Path backup) throws Exception {
        aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromoted(version, rowsWrittenAfterFailover, backup);
    }

    @Test
    void aReplicaWhoseApplierWaitsForSemiSyncIsRepointedButNotPromoted() throws Exception {
        aReplicaWhoseApplierWaitsForSemiSyncIsNotPromotedOnVersion(ServerDistribution.MARIADB_11_4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = "MYSQL_8_4")
    void aReplicaWhoseApplierWaitsForSemiSyncIsNotPromotedOnVersion(ServerDistribution version) throws Exception {
        String variablePrefix = version.isMariaDb() ? "rpl_semi_sync_master" : "rpl_semi_sync_source";
        String[] plugins = version.isMariaDb() ? new String[0] : new String[] {"plugin-load-add=semisync_source.so"};
        try (SandboxTopology servers =
                TestServers.topology(version).with(plugins).replicas(2).start()) {
            SandboxServer stuckReplica = servers.server("replica1");
            SandboxServer completeReplica = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            stuckReplica.execute(
                    "SET GLOBAL " + variablePrefix + "_timeout = 3600000",
                    "SET GLOBAL " + variablePrefix + "_enabled = ON");
            insert(servers.primary(), 21);
            SandboxTopology.awaitCaughtUp(completeReplica, servers.primary(), TIMEOUT);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> stuckReplica
                            .queryOne("SELECT id FROM information_schema.processlist"
                                    + " WHERE state LIKE 'Waiting for semi-sync ACK%'")
                            .isPresent());

            RecoveryRecord.Result result = recoveryFixture.failOver(
                    servers.primary(), recoveryFixture.probe(servers.primary(), stuckReplica, completeReplica));

            assertThat(result.successor()).contains(completeReplica.key());
            assertThat(result.lostReplicas()).isEmpty();
            insert(completeReplica, 1);
            Awaitility.await().atMost(TIMEOUT).until(() -> rowCount(stuckReplica) == 22);
        }
    }

    /** The applier waits for no lock, so Quorate can detect the stall only from the lack of progress. */
    @Test
    void promotesAnotherReplicaIfTheCandidateMakesNoProgress() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                .replicas(2)
                .start()) {
            SandboxServer stuckReplica = servers.server("replica1");
            SandboxServer completeReplica = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            stuckReplica.execute(
                    "SET GLOBAL binlog_commit_wait_count = 100", "SET GLOBAL binlog_commit_wait_usec = 3600000000");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(completeReplica, servers.primary(), TIMEOUT);

            RecoveryRecord.Result result = recoveryFixture.failOver(
                    servers.primary(), recoveryFixture.probe(servers.primary(), stuckReplica, completeReplica));

            assertThat(result.successor()).contains(completeReplica.key());
            assertThat(rowCount(completeReplica)).isEqualTo(3);
            assertThat(recoveryFixture.timeline())
                    .anyMatch(line -> line.contains(stuckReplica
                            .replication()
                            .status("Slave_SQL_Running_State")
                            .orElseThrow()));
            stuckReplica.kill();
        }
    }

    /** The candidate stalls after it was repointed to the replica that it has to catch up with. */
    @Tag("long")
    @Test
    void promotesTheCatchUpSourceIfTheCandidateStalls() throws Exception {
        try (SandboxTopology servers =
                TestServers.topology(ServerDistribution.MYSQL_8_4).replicas(2).start()) {
            SandboxServer stuckReplica = servers.server("replica1");
            SandboxServer catchUpSource = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            Topology probedTopology = recoveryFixture.probe(servers.primary(), stuckReplica, catchUpSource);
            stuckReplica.execute("STOP REPLICA IO_THREAD");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(catchUpSource, servers.primary(), TIMEOUT);
            // Quorate cannot detect row locks until the applier waits for them.
            try (Connection lockHolder = stuckReplica.connect();
                    Statement statement = lockHolder.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("SELECT * FROM work.t FOR SHARE");

                assertThat(recoveryFixture
                                .failOver(servers.primary(), probedTopology)
                                .successor())
                        .contains(catchUpSource.key());
            }
            insert(catchUpSource, 1);
            Awaitility.await().atMost(TIMEOUT).until(() -> rowCount(stuckReplica) == 4);
        }
    }

    @Test
    void aCandidateThatLosesTransactionsAfterItWasChosenIsRuledOut() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                .replicas(2)
                .start()) {
            SandboxServer chosenReplica = servers.server("replica1");
            SandboxServer completeReplica = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            String earlierPosition = chosenReplica.replication().position();
            insert(servers.primary(), 3);
            servers.awaitCaughtUp(TIMEOUT);
            recoveryFixture.onHook(
                    HookPoint.FENCING,
                    () -> chosenReplica.execute(
                            "STOP SLAVE",
                            "DELETE FROM work.t",
                            "RESET MASTER",
                            "SET GLOBAL gtid_slave_pos = '" + earlierPosition + "'"));

            RecoveryRecord.Result result = recoveryFixture.failOver(
                    servers.primary(), recoveryFixture.probe(servers.primary(), chosenReplica, completeReplica));

            assertThat(result.successor()).contains(completeReplica.key());
            Awaitility.await().atMost(TIMEOUT).until(() -> rowCount(chosenReplica) == 3);
        }
    }

    private static Optional<ReplicationGap> gap(SandboxServer server, Topology topology) {
        return ReplicationGaps.of(topology.member(server.key()).orElseThrow(), topology);
    }

    private static void awaitSameCoordinates(SandboxServer first, SandboxServer second) {
        String column =
                first.distribution() == ServerDistribution.MYSQL_8_4 ? "Exec_Source_Log_Pos" : "Exec_Master_Log_Pos";
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> first.replication()
                        .status(column)
                        .equals(second.replication().status(column)));
    }

    private static void createTable(SandboxServer primary) {
        primary.execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT AUTO_INCREMENT PRIMARY KEY)");
    }

    /** Inserts the rows, each in its own transaction. */
    private static void insert(SandboxServer primary, int rows) {
        primary.execute(Stream.generate(() -> "INSERT INTO work.t VALUES ()")
                .limit(rows)
                .toArray(String[]::new));
    }

    private static int rowCount(SandboxServer server) {
        return Integer.parseInt(server.queryOne("SELECT COUNT(*) FROM work.t").orElseThrow());
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path path : listRecursively(from)) {
            Path target = to.resolve(from.relativize(path));
            if (Files.isDirectory(path)) {
                Files.createDirectories(target);
            } else if (Files.isRegularFile(path)) {
                Files.copy(path, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void deleteContents(Path folder) throws IOException {
        for (Path path : listRecursively(folder).stream()
                .sorted(Comparator.reverseOrder())
                .toList()) {
            if (!path.equals(folder)) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> listRecursively(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.toList();
        }
    }
}
