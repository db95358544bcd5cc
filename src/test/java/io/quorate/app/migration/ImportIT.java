package io.quorate.app.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.LocalNode;
import io.quorate.app.Main;
import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the import at startup and the import command against running nodes. */
class ImportIT {
    @TempDir
    private Path folder;

    private static void importInto(LocalNode node, String... arguments) {
        assertThat(Main.execute(Stream.concat(
                                Stream.of("import", "--url", node.operator().uri()), Stream.of(arguments))
                        .toList()))
                .isZero();
    }

    @Test
    void aSingleNodeImportsOnceBeforeItAcceptsRequests() throws Exception {
        try (SampleBackend sample = SampleBackend.withUnreachableServers();
                LocalNode node = LocalNode.withSeeds(
                        sample.servers,
                        Map.of(
                                "SQLite3DataFile",
                                sample.writeSqliteFile(folder, "orchestrator").toString()))) {
            assertThat(node.operator()
                            .read("audit-recovery")
                            .at("/0/SuccessorKey/Port")
                            .asInt())
                    .isEqualTo(sample.servers.get(0).port());
            sample.assertImported(node.readModel().state());
            node.operator().enableRecoveries();
            node.restart();
            assertThat(node.operator()
                            .read("check-global-recoveries")
                            .path("Details")
                            .asText())
                    .isEqualTo("enabled");
        }
    }

    @Test
    void aDamagedBackendStopsTheNodeAndTheImportCommandLoadsAnIntactCopy() throws Exception {
        try (SampleBackend sample = SampleBackend.withUnreachableServers();
                LocalNode node = LocalNode.withSeeds(
                        List.of(),
                        Map.of(
                                "SQLite3DataFile",
                                sample.writeSqliteFile(folder, "orchestrator", "DROP TABLE database_instance_downtime")
                                        .toString()))) {
            assertThatThrownBy(node::operator)
                    .hasMessageContainingAll("database_instance_downtime", "ImportOnFirstStart");
            node.restart(Map.of("ImportOnFirstStart", false));
            List<FleetEvent> events = new CopyOnWriteArrayList<>();
            var _ = node.readModel().subscribe(events::add);
            // This makes the import request larger than the body limit that applies to other requests.
            String backendCopy = sample.writeSqliteFile(
                            folder, "orchestrator", "UPDATE topology_recovery_steps SET message = hex(zeroblob(50000))")
                    .toString();

            importInto(node, backendCopy, "--dry-run");
            assertThat(node.readModel().state().fleet().known()).isEmpty();
            importInto(node, backendCopy);
            importInto(node, backendCopy, "--replace");
            sample.assertImported(node.readModel().state());
            assertThat(events)
                    .isNotEmpty()
                    .noneMatch(event ->
                            event instanceof FleetEvent.RecoveryStarted || event instanceof FleetEvent.RecoveryEnded);
        }
    }

    @ParameterizedTest
    @CsvSource({"shared, orchestrator", "single, ham4db"})
    void anObserveOnlyNodeImportsAMysqlSchemaWhileOrchestratorIsActive(String mode, String program) throws Exception {
        SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
        String schema = SharedLogs.newSchemaName();
        SharedLogs.createUserWithGrant(server::execute, schema);
        try (SampleBackend sample = SampleBackend.withUnreachableServers();
                Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + schema);
            statement.execute("SET time_zone = '+00:00', GLOBAL time_zone = '+09:00'");
            connection.setCatalog(schema);
            sample.write(
                    connection,
                    program,
                    "CREATE TABLE active_node (hostname TEXT, last_seen_active TIMESTAMP)",
                    "INSERT INTO active_node VALUES ('orc1', NOW() + INTERVAL 1 HOUR)");
            Map<String, ?> settings = Map.of(
                    "BackendDB",
                    "mysql",
                    "LogMode",
                    mode,
                    "ObserveOnly",
                    true,
                    "MySQLOrchestratorHost",
                    "127.0.0.1",
                    "MySQLOrchestratorPort",
                    server.port(),
                    "MySQLOrchestratorDatabase",
                    schema,
                    "MySQLOrchestratorUser",
                    SharedLogs.USER,
                    "MySQLOrchestratorPassword",
                    SharedLogs.PASSWORD,
                    "BackendAllowUnsafeDurability",
                    true);
            try (LocalNode node = LocalNode.withSeeds(sample.servers, settings)) {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> !node.readModel().state().fleet().known().isEmpty());
                sample.assertImported(node.readModel().state());

                node.operator().enableRecoveries();
                Path file = folder.resolve("orchestrator.conf.json");
                new ObjectMapper().writeValue(file.toFile(), settings);
                importInto(node, "--config", file.toString());
                sample.assertImported(node.readModel().state());
            }
        } finally {
            server.execute("SET GLOBAL time_zone = DEFAULT");
        }
    }
}
