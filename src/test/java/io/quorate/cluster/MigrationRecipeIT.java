package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.app.migration.SampleBackend;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/migrating.md: takes over orchestrator's configuration, backend and grants, then runs a failover. */
@Tag("long")
class MigrationRecipeIT {

    @TempDir
    private Path folder;

    @Test
    void aNodeMigratedFromOrchestratorFailsOverAndRunsTheExistingHook() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(2)
                        .start();
                NodeGroup group = NodeGroup.of(new LoopbackNetwork(1), NodeOptions.fromClasspath())) {
            servers.primary()
                    .execute(
                            "CREATE USER orchestrator@'%' IDENTIFIED BY 'secret'",
                            "GRANT SUPER, PROCESS, REPLICATION SLAVE ON *.* TO orchestrator@'%'",
                            "GRANT SELECT ON mysql.slave_master_info TO orchestrator@'%'");
            Path backendFile = new SampleBackend(
                            servers.servers().stream().map(SandboxServer::key).toList())
                    .writeSqliteFile(folder, "orchestrator", "DELETE FROM topology_recovery");
            Path hookOutput = folder.resolve("vip");
            ClusterNode node = group.node(0);
            String address = node.httpAddress().getHostString() + ":"
                    + node.httpAddress().getPort();
            NodeConfigFile file = new NodeConfigFile(
                    node.configFile().path(),
                    Map.of(
                            "BackendDB", NodeConfigFile.jsonString("sqlite"),
                            "SQLite3DataFile", NodeConfigFile.jsonString(backendFile.toString()),
                            "MySQLTopologyUser", NodeConfigFile.jsonString("orchestrator"),
                            "MySQLTopologyPassword", NodeConfigFile.jsonString("secret"),
                            "MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"),
                            "RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")),
                            "PostMasterFailoverProcesses",
                                    NodeConfigFile.jsonArray(List.of("echo {successorPort} >" + hookOutput))));

            file.set("ObserveOnly", "true").set("ListenAddress", NodeConfigFile.jsonString(address));
            assertThat(Main.execute(List.of("check-config", file.path().toString())))
                    .isZero();
            node.start();
            await(
                    node,
                    () -> runClient(address, "downtimed")
                            .output()
                            .contains(":" + servers.primary().port()));
            await(node, () -> runClient(address, "topology", "shop").output().split("\n", -1).length > 3);
            Commands.Outcome observeOnlyReadiness = runClient(address, "readiness", "shop", "--output", "table");
            assertThat(observeOnlyReadiness.status()).isOne();
            assertThat(observeOnlyReadiness.output()).contains("ObserveOnly", "RELOAD");
            servers.primary().execute("GRANT RELOAD ON *.* TO orchestrator@'%'");

            try (Connection orchestrator = DriverManager.getConnection("jdbc:sqlite:" + backendFile);
                    Statement statement = orchestrator.createStatement()) {
                statement.execute("DELETE FROM database_instance_downtime");
                statement.execute("DELETE FROM global_recovery_disable");
                statement.execute("DELETE FROM candidate_database_instance");
            }
            assertThat(Main.execute(
                            List.of("import", "--replace", backendFile.toString(), "--url", "http://" + address)))
                    .isZero();
            node.terminate();
            node.awaitExit();
            file.set("ObserveOnly", "false");
            node.start();
            await(node, () -> runClient(address, "readiness").status() == 0);

            SandboxServer primary = PackagedFailover.killPrimaryAndAwaitFailover(servers, node::logOutput);
            await(node, () -> hookOutput.toFile().length() > 0);
            assertThat(Files.readString(hookOutput).strip()).isEqualTo(Integer.toString(primary.port()));
        }
    }

    private static void await(ClusterNode node, BooleanSupplier condition) {
        PackagedFailover.await(node::logOutput, condition);
    }

    private static Commands.Outcome runClient(String address, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "QUORATE_API=http://" + address));
        command.addAll(NodeOptions.javaCommand());
        command.add("io.quorate.cli.ClientMain");
        command.addAll(List.of(arguments));
        return Commands.runUnchecked(command);
    }
}
