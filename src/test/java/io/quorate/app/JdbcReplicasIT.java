package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.JdbcFixture.portOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.JdbcFixture.Vendor;
import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.demo.sandbox.TopologyBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JDBC driver's reads on replicas, while replicas come and go. */
@Tag("long")
class JdbcReplicasIT {

    private static final String READ_REPLICAS = "quorateReadReplicas=true";

    @ParameterizedTest
    @EnumSource
    void readsLeaveAReplicaThatIsOutOfServiceLagsOrDies(Vendor vendor, @TempDir Path folder) throws Exception {
        List<Connection> readers = new ArrayList<>();
        try (JdbcFixture fixture =
                new JdbcFixture(vendor, folder, UnaryOperator.identity(), Map.of("ProxyReplicaLagSeconds", 3))) {
            SandboxServer first = fixture.replicas().get(0);
            SandboxServer second = fixture.replicas().get(1);
            for (int i = 0; i < 4; i++) {
                readers.add(fixture.connect(READ_REPLICAS));
                readers.get(i).setReadOnly(true);
            }
            awaitServers(readers, first, second);

            fixture.cluster.operator().beginDowntime(first.key(), "test");
            awaitServers(readers, second);
            fixture.cluster.operator().command("end-downtime/" + first.key().host() + "/" + first.port());
            awaitServers(readers, first, second);

            try (Connection locker = second.connect();
                    Statement statement = locker.createStatement()) {
                statement.execute("LOCK TABLES orders.item READ");
                fixture.primary().execute("INSERT INTO orders.item (n) VALUES (1)");
                awaitServers(readers, first);
            }
            awaitServers(readers, first, second);

            first.kill();
            awaitServers(readers, second);
            second.kill();
            awaitServers(readers, fixture.primary());
            first.start();
            awaitServers(readers, first);

            readers.get(0).setReadOnly(false);
            assertThat(portOf(readers.get(0))).isEqualTo(fixture.primary().port());
        } finally {
            for (Connection reader : readers) {
                reader.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void readsContinueWhileThePrimaryStaysDown(Vendor vendor, @TempDir Path folder) throws Exception {
        try (JdbcFixture fixture = new JdbcFixture(vendor, folder);
                Connection old = fixture.connect(READ_REPLICAS);
                JdbcLoad load = new JdbcLoad()) {
            fixture.cluster.operator().command("disable-global-recoveries");
            fixture.primary().kill();
            awaitThat("the node has seen the failure")
                    .until(() -> !fixture.cluster
                            .node()
                            .readModel()
                            .view()
                            .member(fixture.primary().key())
                            .orElseThrow()
                            .isLastCheckValid());

            try (Connection pooled = load.newPool(fixture.url(READ_REPLICAS), 2).getConnection()) {
                for (Connection connection : List.of(old, pooled)) {
                    assertThat(connection.isValid(30)).isTrue();
                    connection.setReadOnly(true);
                    assertThat(portOf(connection))
                            .isNotEqualTo(fixture.primary().port());
                }
            }
        }
    }

    /** Any error of a query fails the test. */
    private static void awaitServers(List<Connection> readers, SandboxServer... expected) {
        awaitThat("the reads go to " + List.of(expected)).untilAsserted(() -> {
            Set<Integer> ports = new HashSet<>();
            for (Connection reader : readers) {
                ports.add(portOf(reader));
            }
            assertThat(ports)
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(expected).map(SandboxServer::port).toList());
        });
    }

    @ParameterizedTest
    @EnumSource
    void aRollingRestartRaisesNoError(Vendor vendor, @TempDir Path folder) throws Exception {
        try (JdbcFixture fixture = new JdbcFixture(vendor, folder, TopologyBuilder::supervised, Map.of());
                ServiceManager manager =
                        ServiceManager.start(fixture.cluster.servers().servers(), folder, server -> {});
                JdbcLoad load = new JdbcLoad()) {
            Path shell = Files.writeString(folder.resolve("local-shell"), "exec sh -c \"$2\"\n");
            fixture.configure(
                    "RestartProcesses",
                    List.of("RESTART_SSH='sh " + shell + "' RESTART_STATE=" + folder.resolve("state")
                            + " RESTART_PROCESS_ID=true RESTART_COMMAND=\"" + manager.command() + " %PORT%\" "
                            + Path.of("conf/hooks/restart-systemd").toAbsolutePath()));
            load.addPool(fixture.url(READ_REPLICAS))
                    .addPool(fixture.url(READ_REPLICAS, "useServerPrepStmts=true", "cachePrepStmts=true"))
                    .awaitProgress();
            // A warning that ends between the preview and the start changes the plan ID.
            fixture.awaitReadyForFailover();

            InProcessClient.Result result = new InProcessClient(
                            fixture.cluster.operator().uri())
                    .runToEnd(List.of("rolling-restart", "shop", "--warm-up", "1s", "--yes"));

            assertThat(result.exitCode()).as(result.output()).isZero();
            assertThat(manager.restarts())
                    .containsExactlyInAnyOrderElementsOf(
                            fixture.cluster.servers().servers());
            fixture.awaitHealthy();
            load.awaitProgress();
            assertThat(load.stopWithoutErrors()).isEqualTo(fixture.rows());
        }
    }
}
