package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.DataCenters;
import io.quorate.model.InstanceKey;
import io.quorate.sandbox.DataCenterNetwork;
import io.quorate.sandbox.FreePort;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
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

    private final int writePort = FreePort.take();
    private final int readPort = FreePort.take();

    @BeforeEach
    void requireNamespaces() {
        DataCenterNetwork.whyUnavailable(List.of("unshare", "--net")).ifPresent(Assumptions::abort);
    }

    @Test
    void writesStopBeforeThePromotionAndHaProxyFollows() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(HAPROXY), "HAProxy is not installed");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                DataCenters centers = new DataCenters(NodeOptions.javaCommand())) {
            // With PrimaryStallSeconds = 0, only the delay that FenceIsolatedPrimary adds prevents the old and the
            // new primary from being writable at the same time.
            centers.start(
                    sandbox,
                    ServerDistribution.MYSQL_8_0,
                    folder,
                    Map.of("PrimaryStallSeconds", 0, "InstancePollSeconds", 1));
            Process proxy = startProxy(centers);
            try {
                waiting()
                        .untilAsserted(
                                () -> assertThat(centersReachedVia(writePort)).containsOnly(0));
                waiting()
                        .untilAsserted(
                                () -> assertThat(centersReachedVia(readPort)).containsOnly(1, 2));
                waiting()
                        .untilAsserted(() -> assertThat(warnings(centers, 1))
                                .as(
                                        "%s%n%s%n%s",
                                        centers.get(1, "v2/readiness"), centers.get(1, "v2/nodes"), centers.logs())
                                .contains("other_data_center")
                                .doesNotContain("no_isolation_fence"));

                DataCenters.Isolation isolation = centers.isolate(0);

                assertThat(isolation.gap()).as(centers::logs).isPositive();
                assertThat(centers.servers().get(0).queryOne("SELECT @@super_read_only"))
                        .contains("1");
                centers.healAfterFailover(0);
                waiting()
                        .untilAsserted(
                                () -> assertThat(centersReachedVia(writePort)).containsOnly(isolation.successor()));
                waiting()
                        .untilAsserted(
                                () -> assertThat(centersReachedVia(readPort)).containsOnly(3 - isolation.successor()));
                waiting().until(centers.servers().get(0)::isSeenReadOnly);

                centers.killNode(isolation.successor());
                waiting()
                        .untilAsserted(() -> assertThat(warnings(centers, 3 - isolation.successor()))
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
                DataCenters centers = new DataCenters(NodeOptions.javaCommand())) {
            centers.start(
                    sandbox,
                    ServerDistribution.MARIADB_11_4,
                    folder,
                    Map.of("PrimaryStallSeconds", 120, "InstancePollSeconds", 1));
            SandboxServer primary = centers.servers().get(0);
            enableSemiSync(centers);

            centers.network().isolate(0);
            CompletableFuture<Void> commit =
                    CompletableFuture.runAsync(() -> primary.execute("INSERT INTO shop.orders VALUES ('waiting')"));
            waiting().until(primary::isSeenReadOnly);
            assertThat(commit).as("a commit that no replica received").failsWithin(Duration.ofSeconds(30));
            centers.network().heal();

            waiting()
                    .untilAsserted(() -> assertThat(primary.queryOne(
                                    "SELECT CONCAT(@@read_only + 0, @@rpl_semi_sync_master_enabled + 0)"))
                            .as(centers::logs)
                            .contains("01"));
            centers.awaitHealthy(0);
            assertWritesContinueWithoutNodes(centers);
        }
    }

    private static List<String> warnings(DataCenters centers, int center) throws InterruptedException {
        return centers.get(center, "v2/readiness")
                .map(response -> response.findValuesAsText("kind"))
                .orElse(List.of());
    }

    private void assertWritesContinueWithoutNodes(DataCenters centers) throws IOException {
        Process proxy = startProxy(centers);
        try {
            waiting()
                    .untilAsserted(
                            () -> assertThat(centersReachedVia(writePort)).containsOnly(0));
            for (List<Integer> killed : List.of(List.of(1, 2), List.of(0))) {
                killed.forEach(centers::killNode);
                waiting().during(Duration.ofSeconds(8)).untilAsserted(() -> {
                    assertThat(centersReachedVia(writePort)).containsOnly(0);
                    assertThat(centers.servers().get(0).isSeenReadOnly()).isFalse();
                });
            }
        } finally {
            proxy.destroyForcibly();
        }
    }

    private static void enableSemiSync(DataCenters centers) {
        for (SandboxServer replica : centers.servers().subList(1, 3)) {
            replica.execute("SET GLOBAL rpl_semi_sync_slave_enabled = 1");
            replica.replication().reconnect();
        }
        SandboxServer primary = centers.servers().get(0);
        primary.execute(
                "SET GLOBAL rpl_semi_sync_master_timeout = 600000", "SET GLOBAL rpl_semi_sync_master_enabled = 1");
        waiting()
                .until(() -> centers.get(0, "instance/" + primary.key().host() + "/" + primary.port())
                        .filter(instance ->
                                instance.path("SemiSyncMasterEnabled").asBoolean())
                        .isPresent());
    }

    private Process startProxy(DataCenters centers) throws IOException {
        String text = Files.readString(Path.of("conf/haproxy-mysql.cfg"))
                .replace("3300", Integer.toString(FreePort.take()))
                .replace("0.0.0.0:3306", "127.0.0.1:" + writePort)
                .replace("0.0.0.0:3307", "127.0.0.1:" + readPort);
        for (int number = 1; number <= 3; number++) {
            InstanceKey server = centers.servers().get(number - 1).key();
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
    private static Set<Integer> centersReachedVia(int port) throws SQLException {
        Set<Integer> reached = new HashSet<>();
        for (int i = 0; i < 3; i++) {
            try (Connection connection = DriverManager.getConnection(
                            "jdbc:mysql://127.0.0.1:" + port + "/?user=app&sslMode=DISABLED&socketTimeout=10000");
                    Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT @@server_id - 1")) {
                row.next();
                reached.add(row.getInt(1));
            }
        }
        return reached;
    }

    private static ConditionFactory waiting() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(SQLException.class);
    }
}
