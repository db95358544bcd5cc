package io.quorate.app.cluster;

import static io.quorate.app.cluster.DocumentedCommandShell.TIMEOUT;
import static io.quorate.app.cluster.DocumentedCommandShell.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the configuration and the shell commands of docs/getting-started.md in the order shown there. The test replaces
 * only the server names and the HTTP port, and it stops or starts the test server where the page uses ssh.
 */
@Tag(Rotation.TAG)
class GettingStartedIT {

    private static final Pattern SERVER_NAME = Pattern.compile("\\b(db[123])(?::3306)?\\b");
    private static final Pattern SERVICE_COMMAND = Pattern.compile("ssh (db\\d) sudo systemctl (stop|start) mysql");
    private static final Pattern READ_COMMAND = Pattern.compile("quorate-client (topology|readiness|why) .*");

    private final String address = "127.0.0.1:" + FreePort.allocate();

    @TempDir
    private Path directory;

    private SandboxTopology topology;
    private Map<String, SandboxServer> servers;
    private DocumentedCommandShell shell;

    @BeforeEach
    void startServers() {
        shell = new DocumentedCommandShell(directory, this::replaceExampleNames);
        shell.export("export QUORATE_API=http://" + address + " QUORATE_TOPOLOGY_PASSWORD=quorate");
        topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start();
        servers = Map.of(
                "db1", topology.primary(),
                "db2", topology.replicas().get(0),
                "db3", topology.replicas().get(1));
    }

    @AfterEach
    void stopEverything() throws InterruptedException {
        shell.killProcesses();
        if (topology != null) {
            topology.close();
        }
    }

    @Test
    void theDocumentedCommandsPerformASwitchoverAFailoverAndARejoin() throws Exception {
        ManualPage page = ManualPage.read("docs/getting-started.md");
        List<String> configurations = page.codeBlocks("json");
        assertThat(configurations).singleElement().asString().contains("127.0.0.1:3000");
        Files.writeString(
                directory.resolve("quorate.conf.json"), configurations.get(0).replace("127.0.0.1:3000", address));
        List<String> commands =
                page.codeBlocks("sh").stream().flatMap(String::lines).toList();
        assertThat(commands)
                .anyMatch(command -> SERVICE_COMMAND.matcher(command).matches());

        for (String command : commands) {
            runDocumentedCommand(command);
        }

        SandboxServer primary = awaitPrimaryOtherThan(server("db2"));
        primary.execute("CREATE DATABASE getting_started");
        for (SandboxServer server : servers.values()) {
            if (!server.equals(primary)) {
                assertThat(server.replication().source()).contains(primary.key());
                assertThat(server.reportsReadOnly()).isTrue();
                SandboxTopology.awaitCaughtUp(server, primary, TIMEOUT);
            }
        }
    }

    private SandboxServer server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    /** Runs one command and waits for its effect, as a user would. Only read-only commands are retried. */
    private void runDocumentedCommand(String command) throws IOException, InterruptedException {
        Matcher serviceMatcher = SERVICE_COMMAND.matcher(command);
        if (serviceMatcher.matches()) {
            controlService(server(serviceMatcher.group(1)), serviceMatcher.group(2));
        } else if (command.startsWith("quorate server ")) {
            shell.startNode(command);
            eventually(() -> shell.run("quorate-client clusters"));
        } else if (READ_COMMAND.matcher(command).matches()) {
            eventually(() -> shell.run(command));
        } else {
            shell.run(command);
        }
        if (command.startsWith("quorate-client discover ")) {
            eventually(() -> assertThat(shell.run("quorate-client topology db1"))
                    .contains(servers.values().stream()
                            .map(server -> server.key().toString())
                            .toList()));
        }
    }

    private void controlService(SandboxServer server, String action) {
        if (action.equals("stop")) {
            assertThat(server.reportsReadOnly())
                    .as("the server to stop must be the writable primary")
                    .isFalse();
            server.stop();
            awaitPrimaryOtherThan(server);
        } else {
            server.start();
            eventually(() -> assertThat(shell.run("quorate-client fences")).contains(server.key() + " confirmed"));
        }
    }

    private SandboxServer awaitPrimaryOtherThan(SandboxServer formerPrimary) {
        eventually(() -> assertThat(writableServers()).hasSize(1).doesNotContain(formerPrimary));
        return writableServers().get(0);
    }

    private List<SandboxServer> writableServers() {
        return servers.values().stream()
                .filter(server -> server.isRunning() && !server.reportsReadOnly())
                .toList();
    }

    private String replaceExampleNames(String command) {
        return SERVER_NAME
                .matcher(command)
                .replaceAll(name -> server(name.group(1)).key().toString());
    }
}
