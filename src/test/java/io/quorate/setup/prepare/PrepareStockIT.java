package io.quorate.setup.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.app.LocalNode;
import io.quorate.cli.ClientMain;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code quorate prepare} on servers as they are after installation. */
@Tag(Rotation.TAG)
class PrepareStockIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<SandboxServer> servers = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    private PrepareRun prepare;

    @BeforeEach
    void createCommand() {
        prepare = new PrepareRun(folder);
        prepare.settings.put("WriteProbeSeconds", 2);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(SandboxServer::close);
    }

    /** Each server gets its administrator separately, with the binary log on where there is one. */
    private void start(ServerSpec spec, int count) {
        Sandbox sandbox = TestServers.sandbox(spec.distribution());
        IntStream.range(0, count).parallel().forEach(i -> servers.add(sandbox.start(spec)));
        servers.forEach(server -> server.execute(
                "CREATE USER admin@'%' IDENTIFIED BY '" + PrepareRun.ADMIN_PASSWORD + "'",
                "GRANT ALL ON *.* TO admin@'%' WITH GRANT OPTION"));
        prepare.environment.put("QUORATE_MYSQL_ADMIN_PASSWORD", PrepareRun.ADMIN_PASSWORD);
    }

    private PrepareRun.Result replicate(String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--admin-user", "admin", "--replicate"));
        arguments.addAll(List.of(options));
        return prepare.on(servers, arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void buildsAClusterFromStockSettings(ServerDistribution distribution) throws IOException {
        start(ServerSpec.stock(distribution), 2);

        List<String> reviewed = replicate("--dry-run", "--yes").expect(3).statements();
        assertThat(replicate().expect(3).output()).contains("--yes");
        assertUnchanged();

        assertThat(replicate("--yes").expect(3).statements()).isNotEmpty().isEqualTo(reviewed);
        assertThat(replicate("--yes").expect(3).statements()).isEmpty();
        prepare.copyOptionFilesAndRestart(servers);
        assertThat(servers).allMatch(SandboxServer::reportsReadOnly);
        replicate("--yes").expect(0);

        assertReplicates();
        assertThat(replicate("--yes").expect(0).statements()).isEmpty();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MARIADB_11_4"})
    void logsRowsIfServersAreToBeRewound(ServerDistribution distribution) throws IOException {
        prepare.settings.put("AutomaticRejoin", "rewind");

        buildsAClusterFromStockSettings(distribution);

        assertThat(servers)
                .allSatisfy(server ->
                        assertThat(server.queryOne("SELECT @@binlog_format")).contains("ROW"));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_0_12", "MYSQL_8_0", "MYSQL_9", "MARIADB_10_11", "MARIADB_11_8"})
    void buildsAClusterOnOtherVersions(ServerDistribution distribution) throws IOException {
        prepare.settings.put("AutomaticRejoin", "rebuild");
        prepare.settings.put("AutoPseudoGTID", true);
        buildsAClusterFromStockSettings(distribution);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void leavesAClusterThatIsReadyAndPassesADrill(ServerDistribution distribution) throws Exception {
        // The sandbox turns MariaDB's TLS off, which is on after an installation.
        start(
                distribution.isMariaDb()
                        ? ServerSpec.stock(distribution).with("ssl=1")
                        : ServerSpec.stock(distribution),
                3);
        replicate("--yes").expect(3);
        prepare.copyOptionFilesAndRestart(servers);
        replicate("--yes").expect(0);

        Map<String, Object> settings = new HashMap<>(prepare.settings);
        settings.putAll(Map.of(
                "RecoverMasterClusterFilters",
                List.of("*"),
                "DurabilityOnTooFewReplicas",
                "continue",
                "ReplacePrimaryThatCannotWrite",
                true,
                "RepairReplication",
                true,
                "AutomaticRejoin",
                "attach",
                "InstancePollSeconds",
                1,
                "DetectClusterAliasQuery",
                "SELECT 'shop'"));
        // Uptime has whole seconds, so readiness can alternate while it still counts a restart as recent.
        await().atMost(TIMEOUT).until(() -> servers.stream().allMatch(server -> uptimeSeconds(server) >= 10));
        try (LocalNode node = LocalNode.withSeeds(List.of(servers.get(0).key()), settings)) {
            awaitLosslessAndReady(node);
            await("the cluster's ID, which a drill needs")
                    .atMost(TIMEOUT)
                    .until(() -> node.readModel()
                            .view()
                            .clusterByAlias("shop")
                            .flatMap(ClusterView::id)
                            .isPresent());
            client(node, "readiness", "shop");
            client(node, "drill", "shop", "--yes");
            awaitLosslessAndReady(node);
            client(node, "status");
        }
        assertThat(prepare.on(servers, "--admin-user", "admin").expect(0).statements())
                .isEmpty();
    }

    private static long uptimeSeconds(SandboxServer server) {
        return Long.parseLong(
                server.queryColumn("SHOW GLOBAL STATUS LIKE 'Uptime'", "Value").orElseThrow());
    }

    private static void awaitLosslessAndReady(LocalNode node) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode readiness = node.operator().read("v2/readiness");
            assertThat(readiness.findValuesAsText("maxLoss"))
                    .as("%s", readiness)
                    .contains("none");
            assertThat(node.operator().read("v2/status").findValuesAsText("severity"))
                    .doesNotContain("warning", "critical");
        });
    }

    private void client(LocalNode node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("client-output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("QUORATE_API", node.operator().uri());
        Process client = builder.start();
        try {
            assertThat(client.waitFor(3, TimeUnit.MINUTES)).isTrue();
            System.out.println(Files.readString(output));
            assertThat(client.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            client.destroyForcibly();
        }
    }

    /** The servers start with GTIDs, so each has logged the creation of its administrator under its own UUID. */
    @Test
    void refusesWhatIsUnsafeAndResumesAfterAFailure() throws IOException, SQLException {
        start(
                ServerSpec.stock(ServerDistribution.MYSQL_8_4)
                        .with("gtid-mode=ON", "enforce-gtid-consistency=ON", "report-host=127.0.0.1"),
                2);
        SandboxServer second = servers.get(1);

        prepare.environment.put("QUORATE_MYSQL_ADMIN_PASSWORD", "wrong-s3cret");
        assertRefused("--admin-user");
        prepare.environment.put("QUORATE_MYSQL_ADMIN_PASSWORD", PrepareRun.ADMIN_PASSWORD);

        second.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        assertRefused("shop.orders");
        second.execute("DROP DATABASE shop");
        assertRefused("RESET BINARY LOGS");
        second.execute("RESET BINARY LOGS AND GTIDS", "CREATE USER app");
        assertRefused("'app'@'%'");
        second.execute("DROP USER app", "CREATE USER copier IDENTIFIED BY 'another'");
        assertRefused("ReplicationPassword");
        second.execute("DROP USER copier", "REVOKE SHUTDOWN ON *.* FROM admin");
        assertRefused("'admin'@'%'");
        second.execute("GRANT SHUTDOWN ON *.* TO admin WITH GRANT OPTION");

        // The first server is done before the statement times out on the second.
        try (Connection connection = second.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("LOCK INSTANCE FOR BACKUP");
            assertThat(replicate("--yes", "--replication-host", "db.invalid")
                            .expect(1)
                            .output())
                    .contains(second.key() + " failed at: CREATE USER");
        }
        assertThat(servers.get(0).queryOne("SELECT COUNT(*) FROM mysql.user WHERE user = 'copier'"))
                .contains("1");

        // The replica is configured, but its login fails.
        assertThat(replicate("--yes", "--replication-host", "db.invalid")
                        .expect(1)
                        .output())
                .contains("replication cannot connect");
        replicate("--yes", "--replication-host", "127.0.0.%").expect(0);
        assertReplicates();

        assertThat(prepare.on(List.of(second, servers.get(0)), "--admin-user", "admin", "--replicate", "--yes")
                        .exitCode())
                .isEqualTo(1);
        assertThat(second.reportsReadOnly()).isTrue();

        second.kill();
        assertThat(replicate("--yes").expect(1).output()).contains(second.key().toString());
    }

    private void assertRefused(String cause) throws IOException {
        assertThat(replicate("--yes").expect(1).output()).contains(cause);
        assertUnchanged();
    }

    private void assertUnchanged() {
        assertThat(prepare.optionFiles()).doesNotExist();
        assertThat(servers).allSatisfy(server -> {
            assertThat(server.queryOne("SELECT COUNT(*) FROM mysql.user WHERE user = 'orc'"))
                    .contains("0");
            assertThat(Long.parseLong(server.queryOne("SELECT @@server_id").orElseThrow()))
                    .isLessThan(2);
        });
    }

    private void assertReplicates() {
        SandboxServer primary = servers.get(0);
        assertThat(servers).filteredOn(server -> !server.reportsReadOnly()).containsExactly(primary);
        assertThat(servers).allMatch(PrepareStockIT::hasProbeTable);
        primary.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
        for (SandboxServer replica : servers.subList(1, servers.size())) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            replica.queryOne("SELECT COUNT(*) FROM shop.orders").isPresent());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(executed(replica)).isEqualTo(executed(primary)));
        }
        assertThat(executed(primary).count()).isEqualTo(2);
    }

    static GtidSet executed(SandboxServer server) {
        return GtidSet.parse(server.queryOne(
                        server.distribution().isMariaDb()
                                ? "SELECT @@gtid_binlog_state"
                                : "SELECT @@global.gtid_executed")
                .orElseThrow());
    }

    static boolean hasProbeTable(SandboxServer server) {
        return server.queryOne("SELECT 1 FROM information_schema.tables WHERE table_schema = 'quorate'")
                .isPresent();
    }
}
