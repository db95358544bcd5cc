package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.Rotation;
import io.quorate.app.migration.SampleBackend;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.setup.prepare.Preparation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/migrating.md, starting from an orchestrator configuration file, backend database and MySQL account, and
 * then checks a failover and its hook. In the documented settings and commands, the test replaces only paths, the HTTP
 * address and placeholders. The test skips {@code quorate kv}, the Debian service, the import from a running
 * orchestrator and the rollback.
 */
@Tag(Rotation.TAG)
class MigrationRecipeIT {

    private static final String CONFIGURATION_FILE = "orchestrator.conf.json";
    private static final String BACKEND_FILE = "orchestrator.sqlite3";

    private final String address = "127.0.0.1:" + FreePort.allocate();

    @TempDir
    private Path directory;

    private SandboxTopology topology;
    private DocumentedCommandShell shell;

    @BeforeEach
    void startServersAndWriteOrchestratorFiles() throws IOException, SQLException {
        shell = new DocumentedCommandShell(directory, this::replaceExampleNames);
        topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start();
        topology.primary()
                .execute(
                        "CREATE USER orchestrator@'%' IDENTIFIED BY 'secret'",
                        "GRANT SUPER, PROCESS, REPLICATION SLAVE ON *.* TO orchestrator@'%'",
                        "GRANT SELECT ON mysql.slave_master_info TO orchestrator@'%'");
        Path sampleFile = new SampleBackend(
                        topology.servers().stream().map(SandboxServer::key).toList())
                .writeSqliteFile(directory, "orchestrator", "DELETE FROM topology_recovery");
        Path backendFile = Files.move(sampleFile, directory.resolve(BACKEND_FILE));
        new ObjectMapper()
                .writeValue(
                        directory.resolve(CONFIGURATION_FILE).toFile(),
                        Map.of(
                                "ListenAddress",
                                "127.0.0.1:" + FreePort.allocate(),
                                "AuthenticationMethod",
                                "",
                                "BackendDB",
                                "sqlite",
                                "SQLite3DataFile",
                                backendFile.toString(),
                                "MySQLTopologyUser",
                                "orchestrator",
                                "MySQLTopologyPassword",
                                "secret",
                                "MySQLHostnameResolveMethod",
                                "none",
                                "RecoverMasterClusterFilters",
                                List.of("*"),
                                "PostMasterFailoverProcesses",
                                List.of("echo {successorPort} >" + hookOutputFile())));
    }

    @AfterEach
    void stopEverything() throws InterruptedException {
        shell.killProcesses();
        if (topology != null) {
            topology.close();
        }
    }

    @Test
    void aNodeMigratedWithTheDocumentedCommandsFailsOverAndRunsTheExistingHook() throws Exception {
        ManualPage page = ManualPage.read("docs/migrating.md");
        String checkConfigCommand = page.commands().get(0);
        assertThat(checkConfigCommand).startsWith("quorate check-config ");
        shell.run(checkConfigCommand);
        runObserveSection(page.section("1. Observe"));
        runImportSection(page.section("2. Import"));
        runSwitchToQuorateSection(page.section("3. Switch"));

        assertThat(hookOutputFile()).doesNotExist();
        SandboxServer primary = PackagedFailover.killPrimaryAndAwaitFailover(topology, shell::nodeLog);
        eventually(() -> assertThat(hookOutputFile()).hasContent(Integer.toString(primary.port())));
    }

    private void runObserveSection(ManualPage section) throws IOException, InterruptedException {
        List<String> settings = section.codeBlocks("json");
        assertThat(settings).singleElement().asString().contains("\":3001\"");
        Files.writeString(observeOnlyFile(), settings.get(0).replace(":3001", address));
        for (String command : section.commands()) {
            if (command.startsWith("quorate server ")) {
                shell.startNode(command);
            } else if (command.startsWith("export ")) {
                shell.export(command);
            } else if (command.startsWith("quorate-client readiness ")) {
                assertReadinessReportsObserveOnlyAndMissingPrivilege(command);
            } else {
                eventually(() -> shell.run(command));
            }
        }
        assertThat(shell.run("quorate-client downtimed"))
                .as("the node imports orchestrator's downtimes when it first starts")
                .contains(topology.primary().key().toString());
    }

    private void runImportSection(ManualPage section) throws IOException, InterruptedException {
        List<String> importCommands = section.commands().stream()
                .filter(command -> !command.contains("http://orchestrator:"))
                .toList();
        assertThat(importCommands).isNotEmpty();
        for (String command : importCommands) {
            shell.run(command);
        }
    }

    private void runSwitchToQuorateSection(ManualPage section) throws IOException, InterruptedException, SQLException {
        assertThat(section.commands()).anyMatch(command -> command.startsWith("quorate import "));
        for (String command : section.commands()) {
            if (command.startsWith("quorate prepare ")) {
                shell.export("export QUORATE_MYSQL_ADMIN_PASSWORD=");
                assertThat(shell.run(command, Preparation.Outcome.INCOMPLETE.exitCode))
                        .containsPattern("GRANT .*RELOAD");
                topology.primary().execute("GRANT RELOAD ON *.* TO orchestrator@'%'");
            } else if (command.startsWith("quorate hooks ")) {
                assertThat(shell.run(command)).contains(hookOutputFile().toString());
            } else if (command.startsWith("quorate import ")) {
                allowRecoveriesInOrchestrator();
                shell.run(command);
                restartWithoutObserveOnly();
            } else {
                eventually(() -> shell.run(command));
            }
        }
    }

    /** Passes {@code --output table} because, by default, redirected output has only a summary line. */
    private void assertReadinessReportsObserveOnlyAndMissingPrivilege(String command) {
        eventually(() -> assertThat(shell.run(command + " --output table", 1)).contains("ObserveOnly", "RELOAD"));
    }

    /** The test's failover succeeds only if the last {@code quorate import} picks up these deletions. */
    private void allowRecoveriesInOrchestrator() throws SQLException {
        try (Connection backend = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(BACKEND_FILE));
                Statement statement = backend.createStatement()) {
            statement.execute("DELETE FROM database_instance_downtime");
            statement.execute("DELETE FROM global_recovery_disable");
            statement.execute("DELETE FROM candidate_database_instance");
        }
    }

    private void restartWithoutObserveOnly() throws IOException, InterruptedException {
        ObjectNode settings = new ObjectMapper().readValue(observeOnlyFile().toFile(), ObjectNode.class);
        settings.remove("ObserveOnly");
        Files.writeString(observeOnlyFile(), settings.toString());
        shell.restartNode();
    }

    private String replaceExampleNames(String command) {
        return command.replace("/etc/" + CONFIGURATION_FILE, CONFIGURATION_FILE)
                .replace("/var/lib/orchestrator/" + BACKEND_FILE, BACKEND_FILE)
                .replace("node1:3001", address)
                .replace("FILE", CONFIGURATION_FILE)
                .replace(
                        "SERVER...",
                        topology.servers().stream()
                                .map(server -> server.key().toString())
                                .collect(Collectors.joining(" ")))
                .replace("CLUSTER", "shop");
    }

    private Path observeOnlyFile() {
        return directory.resolve("observe.json");
    }

    private Path hookOutputFile() {
        return directory.resolve("successor-port");
    }
}
