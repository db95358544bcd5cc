package io.quorate.setup.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TransactionWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code quorate prepare} on clusters that were set up by hand, while an application writes. */
@Tag(Rotation.TAG)
class PrepareLiveIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<SandboxServer> servers = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    private PrepareRun prepare;

    private interface Work {
        void run() throws IOException;
    }

    @BeforeEach
    void createCommand() {
        prepare = new PrepareRun(folder);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(SandboxServer::close);
    }

    /** The replicas are writable, and replicate by file and position. */
    private void startWithoutGtids(ServerDistribution distribution, int count) {
        IntStream.range(0, count)
                .parallel()
                .mapToObj(i -> TestServers.sandbox(distribution)
                        .start(ServerSpec.stock(distribution)
                                .with(
                                        "server-id=" + (i + 1),
                                        "report-host=127.0.0.1",
                                        "log-bin=logs",
                                        "log-slave-updates=ON")
                                .with("loose-master-info-repository=TABLE", "loose-gtid-strict-mode=ON")))
                .forEachOrdered(servers::add);
        SandboxServer primary = servers.get(0);
        primary.execute("CREATE USER repl IDENTIFIED BY 'repl'", "GRANT REPLICATION SLAVE ON *.* TO repl");
        TransactionWriter.prepare(primary);
        boolean isMySql8 = !distribution.isMariaDb() && primary.version() >= 80_000;
        String change = "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + primary.port()
                + ", MASTER_USER = 'repl', MASTER_PASSWORD = 'repl', MASTER_LOG_FILE = 'logs.000001', MASTER_LOG_POS = 4"
                + (isMySql8 ? ", GET_MASTER_PUBLIC_KEY = 1" : ", MASTER_SSL = 0");
        for (SandboxServer replica : replicas()) {
            replica.execute(
                    isMySql8
                            ? change.replace("CHANGE MASTER", "CHANGE REPLICATION SOURCE")
                                    .replace("MASTER", "SOURCE")
                            : change);
            replica.replication().start();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            replica.queryOne("SELECT COUNT(*) FROM shop.orders").isPresent());
        }
    }

    private List<SandboxServer> replicas() {
        return servers.subList(1, servers.size());
    }

    private void whileWriting(Work work) throws IOException {
        SandboxServer primary = servers.get(0);
        TransactionWriter writer = new TransactionWriter(2, primary::key);
        try (writer) {
            await().atMost(TIMEOUT).until(() -> writer.commits() > 2);
            work.run();
            int commits = writer.commits();
            await().atMost(TIMEOUT).until(() -> writer.commits() > commits + 2);
        }
        assertThat(writer.errors()).isEmpty();
        assertThat(servers).filteredOn(server -> !server.reportsReadOnly()).containsExactly(primary);
        for (SandboxServer replica : replicas()) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(writer.rowsMissingOn(replica)).isEmpty();
                assertThat(PrepareStockIT.executed(replica)).isEqualTo(PrepareStockIT.executed(primary));
            });
            assertThat(replica.replication().isRunning()).isTrue();
            assertThat(replica.queryOne("SELECT COUNT(*) FROM mysql.user WHERE user IN ('orc', 'copier')"))
                    .contains("2");
        }
    }

    @Test
    void preparesALosslessClusterAndEnablesGtidsOnRequest() throws IOException {
        startWithoutGtids(ServerDistribution.MYSQL_8_4, 3);
        SandboxServer primary = servers.get(0);
        primary.execute("INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
        enableSemiSync(servers.get(1));
        primary.execute("SET GLOBAL rpl_semi_sync_source_timeout = 4000000000, rpl_semi_sync_source_enabled = ON");
        servers.get(1).execute("SET GLOBAL super_read_only = ON");

        whileWriting(() -> {
            assertThat(prepare.on(replicas().subList(0, 1), "--yes").expect(1).output())
                    .contains("name its primary");
            prepare.on(servers, "--yes").expect(3);
            assertThat(primary.queryOne("SELECT @@gtid_mode")).contains("OFF");

            assertThat(prepare.on(servers, "--yes", "--enable-gtids").expect(1).output())
                    .contains("semi-sync");
            assertThat(servers.get(2).queryOne("SELECT @@super_read_only")).contains("1");
            servers.get(2).execute("SET GLOBAL super_read_only = OFF");
            enableSemiSync(servers.get(2));
            assertThat(prepare.on(servers.subList(0, 2), "--yes", "--enable-gtids")
                            .expect(1)
                            .output())
                    .contains("not named");
            prepare.on(servers, "--yes", "--enable-gtids").expect(0);

            prepare.on(servers, "--yes", "--with", "clone,admin-interface,write-probe,pseudo-gtid")
                    .expect(0);
            assertThat(prepare.on(servers, "--yes").expect(0).statements()).isEmpty();
        });

        assertThat(primary.queryColumn("SHOW STATUS LIKE 'Rpl_semi_sync_source_no_tx'", "Value"))
                .contains("0");
        assertThat(replicas())
                .allSatisfy(replica -> assertThat(replica.replication().status("Auto_Position"))
                        .contains("1"));
        primary.restart();
        assertThat(primary.queryOne("SELECT CONCAT(@@read_only, @@gtid_mode)")).contains("1ON");
    }

    private static void enableSemiSync(SandboxServer replica) {
        replica.execute(
                "INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'",
                "SET GLOBAL rpl_semi_sync_replica_enabled = ON");
        replica.replication().reconnect();
        await().atMost(TIMEOUT).until(() -> replica.replication().isRunning());
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MARIADB_11_4"})
    void leavesTheRestToOptionFilesWithoutSetPersist(ServerDistribution distribution) throws IOException {
        startWithoutGtids(distribution, 2);

        whileWriting(() -> prepare.on(servers, "--yes", "--enable-gtids").expect(3));

        prepare.copyOptionFilesAndRestart(servers);
        // A replica that started before its source would retry only after a minute.
        servers.get(1).replication().reconnect();
        await().atMost(TIMEOUT).until(() -> servers.get(1).replication().isRunning());
        assertThat(servers).allMatch(SandboxServer::reportsReadOnly);
        assertThat(servers)
                .allSatisfy(server ->
                        assertThat(server.dataFolder().resolve("logs.000002")).exists());
        assertThat(prepare.on(servers, "--yes").expect(0).statements()).isEmpty();
    }
}
