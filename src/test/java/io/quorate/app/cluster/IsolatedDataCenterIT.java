package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.DataCenters;
import io.quorate.demo.sandbox.DataCenterNetwork;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code FenceIsolatedPrimary} and {@code conf/haproxy-mysql.cfg} in three network namespaces. */
class IsolatedDataCenterIT {
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");

    @TempDir
    private Path folder;

    private final int writePort = FreePort.allocate();
    private final int readPort = FreePort.allocate();

    @BeforeEach
    void requireNamespaces() {
        DataCenterNetwork.unavailabilityReason(List.of("unshare", "--net")).ifPresent(Assumptions::abort);
    }

    @Test
    void theIsolatedPrimaryStopsWritesBeforeThePromotionAndHaProxyReroutes() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(HAPROXY), "HAProxy is not installed");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                DataCenters dataCenters = new DataCenters(NodeOptions.javaCommand())) {
            // With PrimaryStallSeconds = 0, only the delay that FenceIsolatedPrimary adds prevents the old and the
            // new primary from being writable at the same time.
            dataCenters.start(
                    sandbox,
                    ServerDistribution.MYSQL_8_0,
                    folder,
                    Map.of("PrimaryStallSeconds", 0, "InstancePollSeconds", 1));
            Process proxy = startProxy(dataCenters);
            try {
                awaitWithTimeout()
                        .untilAsserted(() ->
                                assertThat(dataCentersReachedVia(writePort)).containsOnly(0));
                awaitWithTimeout()
                        .untilAsserted(() ->
                                assertThat(dataCentersReachedVia(readPort)).containsOnly(1, 2));
                awaitWithTimeout()
                        .untilAsserted(() -> assertThat(warnings(dataCenters, 1))
                                .as(
                                        "%s%n%s%n%s",
                                        dataCenters.get(1, "v2/readiness"),
                                        dataCenters.get(1, "v2/nodes"),
                                        dataCenters.logs())
                                .contains("other_data_center")
                                .doesNotContain("no_isolation_fence"));

                DataCenters.Isolation isolation = dataCenters.isolate(0);

                assertThat(isolation.writeGap()).as(dataCenters::logs).isPositive();
                assertThat(dataCenters.servers().get(0).queryOne("SELECT @@super_read_only"))
                        .contains("1");
                dataCenters.healAfterFailover(0);
                awaitWithTimeout()
                        .untilAsserted(() -> assertThat(dataCentersReachedVia(writePort))
                                .containsOnly(isolation.successorDataCenter()));
                awaitWithTimeout()
                        .untilAsserted(() -> assertThat(dataCentersReachedVia(readPort))
                                .containsOnly(3 - isolation.successorDataCenter()));
                awaitWithTimeout().until(dataCenters.servers().get(0)::reportsReadOnly);

                dataCenters.killNode(isolation.successorDataCenter());
                awaitWithTimeout()
                        .untilAsserted(() -> assertThat(warnings(dataCenters, 3 - isolation.successorDataCenter()))
                                .contains("no_isolation_fence"));
            } finally {
                proxy.destroyForcibly();
            }
        }
    }

    @Test
    @Tag("long")
    void theFenceIsLiftedAfterAShortPartitionAndNodeCrashesDoNotFenceThePrimary() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(HAPROXY), "HAProxy is not installed");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                DataCenters dataCenters = new DataCenters(NodeOptions.javaCommand())) {
            dataCenters.start(
                    sandbox,
                    ServerDistribution.MARIADB_11_4,
                    folder,
                    Map.of("PrimaryStallSeconds", 120, "InstancePollSeconds", 1));
            SandboxServer primary = dataCenters.servers().get(0);
            enableSemiSync(dataCenters);

            dataCenters.network().isolate(0);
            CompletableFuture<Void> commit =
                    CompletableFuture.runAsync(() -> primary.execute("INSERT INTO shop.orders VALUES ('waiting')"));
            awaitWithTimeout().until(primary::reportsReadOnly);
            assertThat(commit).as("a commit that no replica received").failsWithin(Duration.ofSeconds(30));
            dataCenters.network().heal();

            awaitWithTimeout()
                    .untilAsserted(() -> assertThat(primary.queryOne(
                                    "SELECT CONCAT(@@read_only + 0, @@rpl_semi_sync_master_enabled + 0)"))
                            .as(dataCenters::logs)
                            .contains("01"));
            dataCenters.awaitHealthy(0);
            assertPrimaryStaysWritableWhenNodesAreKilled(dataCenters);
        }
    }

    private static List<String> warnings(DataCenters dataCenters, int dataCenter) throws InterruptedException {
        return dataCenters
                .get(dataCenter, "v2/readiness")
                .map(response -> response.findValuesAsText("kind"))
                .orElse(List.of());
    }

    private void assertPrimaryStaysWritableWhenNodesAreKilled(DataCenters dataCenters) throws IOException {
        Process proxy = startProxy(dataCenters);
        try {
            awaitWithTimeout()
                    .untilAsserted(
                            () -> assertThat(dataCentersReachedVia(writePort)).containsOnly(0));
            for (List<Integer> nodesToKill : List.of(List.of(1, 2), List.of(0))) {
                nodesToKill.forEach(dataCenters::killNode);
                awaitWithTimeout().during(Duration.ofSeconds(8)).untilAsserted(() -> {
                    assertThat(dataCentersReachedVia(writePort)).containsOnly(0);
                    assertThat(dataCenters.servers().get(0).reportsReadOnly()).isFalse();
                });
            }
        } finally {
            proxy.destroyForcibly();
        }
    }

    private static void enableSemiSync(DataCenters dataCenters) {
        for (SandboxServer replica : dataCenters.servers().subList(1, 3)) {
            replica.execute("SET GLOBAL rpl_semi_sync_slave_enabled = 1");
            replica.replication().reconnect();
        }
        SandboxServer primary = dataCenters.servers().get(0);
        primary.execute(
                "SET GLOBAL rpl_semi_sync_master_timeout = 600000", "SET GLOBAL rpl_semi_sync_master_enabled = 1");
        awaitWithTimeout()
                .until(() -> dataCenters
                        .get(0, "instance/" + primary.key().host() + "/" + primary.port())
                        .filter(instance ->
                                instance.path("SemiSyncMasterEnabled").asBoolean())
                        .isPresent());
    }

    private Process startProxy(DataCenters dataCenters) throws IOException {
        String text = Files.readString(Path.of("conf/haproxy-mysql.cfg"))
                // These nodes have no certificates.
                .replaceAll(".*default-server ssl .*| verifyhost .*", "")
                .replace("3300", Integer.toString(FreePort.allocate()))
                .replace("0.0.0.0:3306", "127.0.0.1:" + writePort)
                .replace("0.0.0.0:3307", "127.0.0.1:" + readPort);
        for (int number = 1; number <= 3; number++) {
            InstanceKey server = dataCenters.servers().get(number - 1).key();
            text = text.replace("db" + number + ".example.com:3306", server.toString())
                    .replace("node" + number + ".example.com", server.host());
        }
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
        Commands.run(HAPROXY.toString(), "-c", "-f", file.toString());
        return new ProcessBuilder(HAPROXY.toString(), "-db", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start();
    }

    /** Opens several connections through HAProxy, and returns the zero-based numbers of the data centers reached. */
    private static Set<Integer> dataCentersReachedVia(int port) throws SQLException {
        Set<Integer> reachedDataCenters = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            try (Connection connection = DriverManager.getConnection(
                            "jdbc:mysql://127.0.0.1:" + port + "/?user=app&sslMode=DISABLED&socketTimeout=10000");
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT @@server_id - 1")) {
                row.next();
                reachedDataCenters.add(row.getInt(1));
            }
        }
        return reachedDataCenters;
    }

    private static ConditionFactory awaitWithTimeout() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(SQLException.class);
    }
}
