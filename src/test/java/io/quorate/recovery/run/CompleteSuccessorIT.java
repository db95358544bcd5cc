package io.quorate.recovery.run;

import static io.quorate.recovery.run.RealRecovery.PATIENCE;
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
            SandboxServer a = servers.primary();
            SandboxServer b = servers.server("replica1");
            SandboxServer c = servers.server("replica2");
            createTable(a);
            insert(a, 5);
            servers.awaitCaughtUp(PATIENCE);
            a.stop();
            copy(a.dataFolder(), backup);
            a.start();
            a.execute("SET GLOBAL read_only = 0");
            insert(a, 30);
            servers.replicas().forEach(replica -> replica.replication().reconnect());
            servers.awaitCaughtUp(PATIENCE);
            a.kill();
            b.replication().reset();
            b.execute("SET GLOBAL read_only = 0");
            c.replication().follow(b, ReplicationLink.standard());
            insert(b, laterRows);
            empty(a.dataFolder());
            copy(backup, a.dataFolder());
            a.start();
            a.execute("SET GLOBAL read_only = 1");
            if (version.isMariaDb()) {
                a.execute("SET GLOBAL gtid_slave_pos = @@GLOBAL.gtid_binlog_pos");
            }
            a.replication().follow(b, ReplicationLink.standard());
            SandboxTopology.awaitCaughtUp(c, b, PATIENCE);
            awaitSameCoordinates(a, c);
            assertThat(rows(a)).isEqualTo(5 + laterRows);

            Topology topology = recovery.probe(b, a, c);
            RecoveryRecord.Result result = recovery.failOver(b, topology);

            assertThat(result.successor()).contains(c.key());
            assertThat(rows(c)).isEqualTo(35 + laterRows);
            assertThat(gap(a, topology))
                    .hasValueSatisfying(gap -> assertThat(gap.kind())
                            .isEqualTo(
                                    version.isMariaDb()
                                            ? ReplicationGap.Kind.OWN_SERVER_ID
                                            : ReplicationGap.Kind.SKIPPED));
            assertThat(gap(c, topology)).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MARIADB_11_4, 5", "MARIADB_10_11, 5", "MYSQL_5_7, 0"})
    void norOnOtherVersions(ServerDistribution version, int laterRows, @TempDir Path backup) throws Exception {
        aRestoredPrimaryThatSkippedItsOwnEventsIsNotPromoted(version, laterRows, backup);
    }

    @Test
    void anApplierThatWaitsForSemiSyncGivesWayAndStillFollows() throws Exception {
        failOverWithWaitingApplier(ServerDistribution.MARIADB_11_4);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = "MYSQL_8_4")
    void failOverWithWaitingApplier(ServerDistribution version) throws Exception {
        String side = version.isMariaDb() ? "rpl_semi_sync_master" : "rpl_semi_sync_source";
        String[] plugins = version.isMariaDb() ? new String[0] : new String[] {"plugin-load-add=semisync_source.so"};
        try (SandboxTopology servers =
                TestServers.topology(version).with(plugins).replicas(2).start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(PATIENCE);
            stuck.execute("SET GLOBAL " + side + "_timeout = 3600000", "SET GLOBAL " + side + "_enabled = ON");
            insert(servers.primary(), 21);
            SandboxTopology.awaitCaughtUp(complete, servers.primary(), PATIENCE);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> stuck.queryOne("SELECT id FROM information_schema.processlist"
                                    + " WHERE state LIKE 'Waiting for semi-sync ACK%'")
                            .isPresent());

            RecoveryRecord.Result result =
                    recovery.failOver(servers.primary(), recovery.probe(servers.primary(), stuck, complete));

            assertThat(result.successor()).contains(complete.key());
            assertThat(result.lostReplicas()).isEmpty();
            insert(complete, 1);
            Awaitility.await().atMost(PATIENCE).until(() -> rows(stuck) == 22);
        }
    }

    /** No lock explains the stall, so only the lack of progress reveals it. */
    @Test
    void aCatchUpWithoutProgressGivesWay() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                .replicas(2)
                .start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer complete = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(PATIENCE);
            stuck.execute(
                    "SET GLOBAL binlog_commit_wait_count = 100", "SET GLOBAL binlog_commit_wait_usec = 3600000000");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(complete, servers.primary(), PATIENCE);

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

    /** The candidate is already repointed to its donor when it stalls. */
    @Tag("long")
    @Test
    void aStalledCatchUpFromADonorGivesWayToTheDonor() throws Exception {
        try (SandboxTopology servers =
                TestServers.topology(ServerDistribution.MYSQL_8_4).replicas(2).start()) {
            SandboxServer stuck = servers.server("replica1");
            SandboxServer donor = servers.server("replica2");
            createTable(servers.primary());
            servers.awaitCaughtUp(PATIENCE);
            Topology probed = recovery.probe(servers.primary(), stuck, donor);
            stuck.execute("STOP REPLICA IO_THREAD");
            insert(servers.primary(), 3);
            SandboxTopology.awaitCaughtUp(donor, servers.primary(), PATIENCE);
            // Row locks are invisible until the applier waits for them.
            try (Connection holder = stuck.connect();
                    Statement statement = holder.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("SELECT * FROM work.t FOR SHARE");

                assertThat(recovery.failOver(servers.primary(), probed).successor())
                        .contains(donor.key());
            }
            insert(donor, 1);
            Awaitility.await().atMost(PATIENCE).until(() -> rows(stuck) == 4);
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
            servers.awaitCaughtUp(PATIENCE);
            String earlier = chosen.replication().position();
            insert(servers.primary(), 3);
            servers.awaitCaughtUp(PATIENCE);
            recovery.at(
                    HookPoint.FENCING,
                    () -> chosen.execute(
                            "STOP SLAVE",
                            "DELETE FROM work.t",
                            "RESET MASTER",
                            "SET GLOBAL gtid_slave_pos = '" + earlier + "'"));

            RecoveryRecord.Result result =
                    recovery.failOver(servers.primary(), recovery.probe(servers.primary(), chosen, complete));

            assertThat(result.successor()).contains(complete.key());
            Awaitility.await().atMost(PATIENCE).until(() -> rows(chosen) == 3);
        }
    }

    private static Optional<ReplicationGap> gap(SandboxServer server, Topology topology) {
        return ReplicationGaps.of(topology.member(server.key()).orElseThrow(), topology);
    }

    private static void awaitSameCoordinates(SandboxServer one, SandboxServer other) {
        String column =
                one.distribution() == ServerDistribution.MYSQL_8_4 ? "Exec_Source_Log_Pos" : "Exec_Master_Log_Pos";
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> one.replication()
                        .status(column)
                        .equals(other.replication().status(column)));
    }

    private static void createTable(SandboxServer primary) {
        primary.execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT AUTO_INCREMENT PRIMARY KEY)");
    }

    /** One transaction per row. */
    private static void insert(SandboxServer primary, int rows) {
        primary.execute(Stream.generate(() -> "INSERT INTO work.t VALUES ()")
                .limit(rows)
                .toArray(String[]::new));
    }

    private static int rows(SandboxServer server) {
        return Integer.parseInt(server.queryOne("SELECT COUNT(*) FROM work.t").orElseThrow());
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path path : tree(from)) {
            Path target = to.resolve(from.relativize(path));
            if (Files.isDirectory(path)) {
                Files.createDirectories(target);
            } else if (Files.isRegularFile(path)) {
                Files.copy(path, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void empty(Path folder) throws IOException {
        for (Path path : tree(folder).stream().sorted(Comparator.reverseOrder()).toList()) {
            if (!path.equals(folder)) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> tree(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.toList();
        }
    }
}
