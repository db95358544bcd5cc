package io.quorate.recovery.run;

import static io.quorate.recovery.run.RealRecovery.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.hooks.HookPoint;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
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

    private final RealRecovery recovery = new RealRecovery();

    @AfterEach
    void stop() {
        recovery.close();
    }

    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, 0", "MYSQL_8_4, 5"})
    void aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromoted(
            ServerDistribution version, int laterRows, @TempDir Path backup) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(2).start()) {
            SandboxServer restored = servers.primary();
            SandboxServer secondPrimary = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(restored);
            insert(restored, 5);
            servers.awaitCaughtUp(TIMEOUT);
            restored.stop();
            copy(restored.dataFolder(), backup);
            restored.start();
            restored.execute("SET GLOBAL read_only = 0");
            insert(restored, 30);
            servers.replicas().forEach(replica -> replica.replication().reconnect());
            servers.awaitCaughtUp(TIMEOUT);
            restored.kill();
            secondPrimary.replication().reset();
            secondPrimary.execute("SET GLOBAL read_only = 0");
            complete.replication().follow(secondPrimary, ReplicationLink.standard());
            insert(secondPrimary, laterRows);
            deleteContents(restored.dataFolder());
            copy(backup, restored.dataFolder());
            restored.start();
            restored.execute("SET GLOBAL read_only = 1");
            if (version.isMariaDb()) {
                restored.execute("SET GLOBAL gtid_slave_pos = @@GLOBAL.gtid_binlog_pos");
            }
            restored.replication().follow(secondPrimary, ReplicationLink.standard());
            SandboxTopology.awaitCaughtUp(complete, secondPrimary, TIMEOUT);
            awaitSameCoordinates(restored, complete);
            assertThat(rows(restored)).isEqualTo(5 + laterRows);

            Topology topology = recovery.probe(secondPrimary, restored, complete);
            RecoveryRecord.Result result = recovery.failOver(secondPrimary, topology);

            assertThat(result.successor()).contains(complete.key());
            assertThat(rows(complete)).isEqualTo(35 + laterRows);
            assertThat(gap(restored, topology))
                    .hasValueSatisfying(gap -> assertThat(gap.kind())
                            .isEqualTo(
                                    version.isMariaDb()
                                            ? ReplicationGap.Kind.OWN_SERVER_ID
                                            : ReplicationGap.Kind.SKIPPED));
            assertThat(gap(complete, topology)).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, 5", "MARIADB_10_11, 5", "MYSQL_5_7, 0"})
    void aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromotedOnOtherVersions(
            ServerDistribution version, int laterRows, @TempDir Path backup) throws Exception {
        aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromoted(version, laterRows, backup);
    }

    @Test
    void aReplicaWhoseApplierWaitsForSemiSyncIsRepointedButNotPromoted() throws Exception {
        failOverWithWaitingApplier(ServerDistribution.MARIADB_11_4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = "MYSQL_8_4")
    void failOverWithWaitingApplier(ServerDistribution version) throws Exception {
        String variablePrefix = version.isMariaDb() ? "rpl_semi_sync_master" : "rpl_semi_sync_source";
        String[] plugins = version.isMariaDb() ? new String[0] : new String[] {"plugin-load-add=semisync_source.so"};
        try (SandboxTopology servers =
                TestServers.topology(version).with(plugins).replicas(2).start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            stuck.execute(
                    "SET GLOBAL " + variablePrefix + "_timeout = 3600000",
                    "SET GLOBAL " + variablePrefix + "_enabled = ON");
            insert(servers.primary(), 21);
            SandboxTopology.awaitCaughtUp(complete, servers.primary(), TIMEOUT);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> stuck.queryOne("SELECT id FROM information_schema.processlist"
                                    + " WHERE state LIKE 'Waiting for semi-sync ACK%'")
                            .isPresent());

            RecoveryRecord.Result result =
                    recovery.failOver(servers.primary(), recovery.probe(servers.primary(), stuck, complete));

            assertThat(result.successor()).contains(complete.key());
            assertThat(result.lostReplicas()).isEmpty();
            insert(complete, 1);
            Awaitility.await().atMost(TIMEOUT).until(() -> rows(stuck) == 22);
        }
    }

    /** No lock explains the stall, so only the lack of progress reveals it. */
    @Test
    void promotesAnotherReplicaIfTheCandidateMakesNoProgress() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                .replicas(2)
                .start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            stuck.execute(
                    "SET GLOBAL binlog_commit_wait_count = 100", "SET GLOBAL binlog_commit_wait_usec = 3600000000");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(complete, servers.primary(), TIMEOUT);

            RecoveryRecord.Result result =
                    recovery.failOver(servers.primary(), recovery.probe(servers.primary(), stuck, complete));

            assertThat(result.successor()).contains(complete.key());
            assertThat(rows(complete)).isEqualTo(3);
            assertThat(recovery.timeline())
                    .anyMatch(line -> line.contains(stuck.replication()
                            .status("Slave_SQL_Running_State")
                            .orElseThrow()));
            stuck.kill();
        }
    }

    /** When the candidate stalls, it already replicates from the replica that it has to catch up with. */
    @Tag("long")
    @Test
    void promotesTheDonorIfTheCandidatesCatchUpStalls() throws Exception {
        try (SandboxTopology servers =
                TestServers.topology(ServerDistribution.MYSQL_8_4).replicas(2).start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer donor = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            Topology probed = recovery.probe(servers.primary(), stuck, donor);
            stuck.execute("STOP REPLICA IO_THREAD");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(donor, servers.primary(), TIMEOUT);
            // Row locks are invisible until the applier waits for them.
            try (Connection lockHolder = stuck.connect();
                    Statement statement = lockHolder.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("SELECT * FROM work.t FOR SHARE");

                assertThat(recovery.failOver(servers.primary(), probed).successor())
                        .contains(donor.key());
            }
            insert(donor, 1);
            Awaitility.await().atMost(TIMEOUT).until(() -> rows(stuck) == 4);
        }
    }

    @Test
    void aCandidateThatLosesTransactionsAfterItWasChosenIsRuledOut() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                .replicas(2)
                .start()) {
            SandboxServer chosen = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(TIMEOUT);
            String earlierPosition = chosen.replication().position();
            insert(servers.primary(), 3);
            servers.awaitCaughtUp(TIMEOUT);
            recovery.onHook(
                    HookPoint.FENCING,
                    () -> chosen.execute(
                            "STOP SLAVE",
                            "DELETE FROM work.t",
                            "RESET MASTER",
                            "SET GLOBAL gtid_slave_pos = '" + earlierPosition + "'"));

            RecoveryRecord.Result result =
                    recovery.failOver(servers.primary(), recovery.probe(servers.primary(), chosen, complete));

            assertThat(result.successor()).contains(complete.key());
            Awaitility.await().atMost(TIMEOUT).until(() -> rows(chosen) == 3);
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

    private static int rows(SandboxServer server) {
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
