package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code RepairReplication} recognises the errors, stops and locks of real servers. */
@Tag(Rotation.TAG)
class ReplicationRepairIT {

    private static final Map<String, ?> SETTINGS =
            Map.of("InstancePollSeconds", 1, "RepairReplication", true, "RepairGraceSeconds", 1);

    private static final int DAMAGED_BYTES = 8192;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void restartsAfterALockWaitTimeoutOnceTheBackupHasEnded(ServerDistribution distribution) throws SQLException {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2), SETTINGS)) {
            SandboxServer replica = fixture.server("replica2");
            try (Connection backup = replica.connect();
                    Statement statement = backup.createStatement()) {
                fixture.operator().command("disable-global-recoveries");
                timeOutOnLock(fixture, replica);
                for (String sql : distribution.isMariaDb()
                        ? List.of("BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT")
                        : List.of("LOCK INSTANCE FOR BACKUP")) {
                    statement.execute(sql);
                }
                fixture.operator().command("enable-global-recoveries");

                awaitFinding(fixture, "repair_waiting");
                assertThat(replica.replication().isRunning()).isFalse();
            }
            awaitRepaired(fixture, replica);

            replica.execute("SET GLOBAL read_only = 0");
            awaitThat("the replica is read-only again").until(replica::reportsReadOnly);
            awaitThat("both repairs are in the timeline")
                    .untilAsserted(() -> assertThat(
                                    fixture.operator().read("v2/timeline").findValuesAsText("server"))
                            .filteredOn(replica.key().toString()::equals)
                            .hasSize(2));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void restartsAnIoThreadThatGaveUpButNotOneThatWasStopped(ServerDistribution distribution) {
        ReplicaSpec weak =
                ReplicaSpec.named("weak").with("master-retry-count=2").withAccount("weak");
        ReplicaSpec stopped = ReplicaSpec.named("stopped").withAccount("stopped");
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.primary(ServerSpec::behindLink).replica(weak).replica(stopped),
                SETTINGS)) {
            SandboxServer primary = fixture.primary();
            StallableLink link = primary.link().orElseThrow();
            SandboxServer stoppedReplica = fixture.server("stopped");
            // The primary has just started, so without the downtime a forced reconnect would race with the stop.
            String path = stoppedReplica.key().host() + "/" + stoppedReplica.port();
            fixture.operator().command("begin-downtime/" + path + "/dba/test");
            fixture.awaitProbeRounds(1);
            link.reject("stopped");
            awaitChannel(fixture, stoppedReplica, channel -> channel.ioError().isPresent());
            FailoverFixture.stopIoThread(stoppedReplica);
            awaitChannel(
                    fixture,
                    stoppedReplica,
                    channel -> channel.ioThread() == ThreadState.STOPPED
                            && channel.ioError().isPresent());
            link.resume();
            fixture.operator().command("end-downtime/" + path);

            SandboxServer replica = fixture.server("weak");
            replica.replication().retryEvery(Duration.ofSeconds(1));
            whileRepairsAreOff(fixture, () -> exhaustLogins(fixture, replica));
            awaitRepaired(fixture, replica);
            assertThat(repairAudits(fixture)).containsExactly(replica.key());

            whileRepairsAreOff(fixture, () -> {
                exhaustLogins(fixture, replica);
                fixture.awaitMoreRows(5);
                purgeBinaryLogs(primary);
            });
            awaitFinding(fixture, "repair_failed");
            assertThat(RepairProgress.of(fixture.member(replica)))
                    .map(RepairProgress::attempts)
                    .contains(1);
            awaitChannel(
                    fixture, replica, channel -> channel.ioError().message().contains("1236"));

            assertThat(RepairProgress.of(fixture.member(stoppedReplica))).isEmpty();
            assertThat(repairAudits(fixture)).containsExactly(replica.key());
            assertThat(stoppedReplica.replication().isRunning()).isFalse();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void repointsAReplicaThatReturnsToTheFormerPrimary(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2), SETTINGS)) {
            SandboxServer lost = fixture.server("replica2");
            lost.stop();
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(fixture.server("replica1"), fixture.primary(), Duration.ofMinutes(1));
            fixture.primary().kill();
            SandboxServer successor =
                    fixture.assertThatRecovery(fixture.awaitRecovery()).promotedServer();
            fixture.primary().start();
            awaitThat("the former primary is fenced").until(fixture.primary()::reportsReadOnly);
            lost.start();

            awaitThat("the replica is repointed")
                    .until(() -> lost.replication().source().equals(Optional.of(successor.key())));

            successor.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (0)");
            awaitRepaired(fixture, lost);
            String count = "SELECT COUNT(*) FROM " + WriteLoad.TABLE;
            awaitThat("the replica has all rows")
                    .until(() -> lost.queryOne(count).equals(successor.queryOne(count)));
            assertThat(repairAudits(fixture)).containsExactly(lost.key());
        }
    }

    @Test
    void fetchesADamagedRelayLogAgainWhileALosslessClusterCommits() throws IOException {
        try (DurabilityFixture fixture = new DurabilityFixture(ServerDistribution.MYSQL_8_4, 2, servers -> SETTINGS)) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer replica = cluster.server("replica2");
            fixture.allowLoadingPlugins();
            fixture.setPolicy(Map.of("durability", "lossless"));
            fixture.awaitGuarantee(cluster.primary(), List.of(cluster.server("replica1"), replica), 1);

            replica.execute("STOP REPLICA SQL_THREAD");
            awaitThat("the relay log has a backlog")
                    .until(() -> statusNumber(replica, "Read_Source_Log_Pos")
                            > statusNumber(replica, "Exec_Source_Log_Pos") + 3 * DAMAGED_BYTES);
            Path relayLog = replica.dataFolder()
                    .resolve(replica.replication().status("Relay_Log_File").orElseThrow());
            long offset = statusNumber(replica, "Relay_Log_Pos") + DAMAGED_BYTES;
            try (FileChannel file = FileChannel.open(relayLog, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(DAMAGED_BYTES), offset);
            }
            replica.execute("START REPLICA SQL_THREAD");

            awaitThat("the repair").until(() -> repairAudits(cluster).contains(replica.key()));
            awaitRepaired(cluster, replica);
            fixture.awaitMoreRows();
            SandboxTopology.awaitCaughtUp(replica, cluster.primary(), Duration.ofMinutes(1));
        }
    }

    private static long statusNumber(SandboxServer replica, String column) {
        return Long.parseLong(replica.replication().status(column).orElseThrow());
    }

    private static void whileRepairsAreOff(FailoverFixture fixture, Runnable action) {
        fixture.operator().command("disable-global-recoveries");
        action.run();
        fixture.operator().command("enable-global-recoveries");
    }

    /** Uses up the replica's connection attempts on error 1226, which no forced reconnect handles. */
    private static void exhaustLogins(FailoverFixture fixture, SandboxServer replica) {
        SandboxServer primary = fixture.primary();
        FailoverFixture.stopIoThread(replica);
        primary.execute("SET sql_log_bin = 0", "ALTER USER weak@'%' WITH MAX_CONNECTIONS_PER_HOUR 1");
        // The first login after the change is still allowed.
        awaitThat("the I/O thread gives up").until(() -> {
            if (replica.replication().isRunning()
                    || replica.replication().status("Last_IO_Errno").equals(Optional.of("0"))) {
                replica.replication().reconnect();
            }
            return fixture.member(replica)
                    .instance()
                    .flatMap(Instance::channel)
                    .filter(channel -> channel.ioThread() == ThreadState.STOPPED
                            && channel.ioError().number() == 1226)
                    .isPresent();
        });
        primary.execute("SET sql_log_bin = 0", "ALTER USER weak@'%' WITH MAX_CONNECTIONS_PER_HOUR 0");
    }

    /** MariaDB keeps a file until its transactions are durable, and until a number of replicas have read it. */
    private static void purgeBinaryLogs(SandboxServer primary) {
        if (primary.distribution().isMariaDb()) {
            primary.execute("SET GLOBAL slave_connections_needed_for_purge = 0");
        }
        String oldest = primary.queryOne("SHOW BINARY LOGS").orElseThrow();
        awaitThat("the binary logs are purged").until(() -> {
            primary.execute("FLUSH BINARY LOGS", "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY");
            return !primary.queryOne("SHOW BINARY LOGS").equals(Optional.of(oldest));
        });
    }

    /** The servers that the successful repairs changed. */
    private static List<InstanceKey> repairAudits(FailoverFixture fixture) {
        return fixture.node().readModel().state().audits().records().stream()
                .filter(audit -> audit.type().equals("repair-replication")
                        && !audit.message().startsWith("failed: "))
                .flatMap(audit -> audit.key().stream())
                .toList();
    }

    /** Leaves the replica's SQL thread stopped with error 1205. */
    private static void timeOutOnLock(FailoverFixture fixture, SandboxServer replica) throws SQLException {
        replica.replication().stop();
        replica.execute(
                "SET GLOBAL innodb_lock_wait_timeout = 1",
                "SET GLOBAL " + (replica.distribution().isMariaDb() ? "slave" : "replica")
                        + "_transaction_retries = 0");
        try (Connection reader = replica.connect();
                Statement statement = reader.createStatement()) {
            // Lock before the appliers start. Otherwise this read can wait for one of them, and time out itself.
            statement.execute("BEGIN");
            statement.execute("SELECT MAX(id) FROM " + WriteLoad.TABLE + " LOCK IN SHARE MODE");
            replica.replication().start();
            awaitChannel(
                    fixture,
                    replica,
                    channel -> channel.sqlThread() == ThreadState.STOPPED
                            && channel.sqlError().number() == 1205);
        }
    }

    private static void awaitChannel(
            FailoverFixture fixture, SandboxServer replica, Predicate<ReplicationChannel> condition) {
        awaitThat("the node sees the expected state of " + replica)
                .untilAsserted(
                        () -> assertThat(fixture.member(replica).instance().flatMap(Instance::channel))
                                .get()
                                .matches(condition));
    }

    private static void awaitRepaired(FailoverFixture fixture, SandboxServer replica) {
        awaitThat(replica + " is repaired").untilAsserted(() -> {
            assertThat(RepairProgress.of(fixture.member(replica))).isEmpty();
            assertThat(fixture.member(replica).isReplicating()).isTrue();
            assertThat(replica.replication().isRunning()).isTrue();
        });
    }

    private static void awaitFinding(FailoverFixture fixture, String code) {
        awaitThat("the finding " + code).untilAsserted(() -> {
            JsonNode findings = fixture.operator().read("v2/findings");
            assertThat(findings.findValuesAsText("code")).as("%s", findings).contains(code);
        });
    }
}
