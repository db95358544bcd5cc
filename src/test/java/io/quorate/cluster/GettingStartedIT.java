package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.cli.ClientMain;
import io.quorate.sandbox.FreePort;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the configuration and the shell commands of docs/getting-started.md in the order shown there. The test replaces
 * only the server names and the HTTP port, and it stops or starts the test server where the page uses ssh.
 */
class GettingStartedIT {

    private static final Path PAGE = Path.of("docs/getting-started.md");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern SERVER_NAME = Pattern.compile("\\b(db[123])(?::3306)?\\b");
    private static final Pattern SERVICE_COMMAND = Pattern.compile("ssh (db\\d) sudo systemctl (stop|start) mysql");
    private static final Pattern READ_COMMAND = Pattern.compile("quorate-client (topology|readiness|why) .*");

    private final String address = "127.0.0.1:" + FreePort.allocate();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    private SandboxTopology topology;
    private Map<String, SandboxServer> servers;

    @BeforeEach
    void startServers() {
        topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2).start();
        servers = Map.of(
                "db1", topology.primary(),
                "db2", topology.replicas().get(0),
                "db3", topology.replicas().get(1));
    }

    @AfterEach
    void stopEverything() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        if (topology != null) {
            topology.close();
        }
    }

    @Test
    void theDocumentedCommandsPerformASwitchoverAFailoverAndARejoin() throws Exception {
        String page = Files.readString(PAGE);
        List<String> configurations = codeBlocks(page, "json");
        assertThat(configurations).singleElement().asString().contains("127.0.0.1:3000");
        Files.writeString(
                directory.resolve("quorate.conf.json"), configurations.get(0).replace("127.0.0.1:3000", address));
        List<String> commands =
                codeBlocks(page, "sh").stream().flatMap(String::lines).toList();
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

    private static List<String> codeBlocks(String page, String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Runs one command, and waits for its effect as a reader would. Only commands that change nothing are repeated. */
    private void runDocumentedCommand(String command) throws IOException, InterruptedException {
        Matcher serviceMatcher = SERVICE_COMMAND.matcher(command);
        if (serviceMatcher.matches()) {
            controlService(server(serviceMatcher.group(1)), serviceMatcher.group(2));
        } else if (command.startsWith("quorate server ")) {
            start(command, directory.resolve("node.log"));
            eventually(() -> run("quorate-client clusters"));
        } else if (READ_COMMAND.matcher(command).matches()) {
            eventually(() -> run(command));
        } else {
            run(command);
        }
        if (command.startsWith("quorate-client discover ")) {
            eventually(() -> assertThat(run("quorate-client topology db1"))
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
            eventually(() -> assertThat(run("quorate-client fences")).contains(server.key() + " confirmed"));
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

    /** Returns the output of a command, which must exit with status 0. */
    private String run(String command) throws IOException, InterruptedException {
        Path outputFile = directory.resolve("command.log");
        Process process = start(command, outputFile);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s exits in time", command)
                .isTrue();
        String output = Files.readString(outputFile);
        Path nodeLog = directory.resolve("node.log");
        assertThat(process.exitValue())
                .as("%s%n%s%nNode log:%n%s", command, output, Files.exists(nodeLog) ? Files.readString(nodeLog) : "")
                .isZero();
        return output;
    }

    /** Starts the command in Bash. Shell functions replace the two launcher scripts and run the classes under test. */
    private Process start(String command, Path outputFile) throws IOException {
        String script = launcherFunction("quorate", Main.class)
                + launcherFunction("quorate-client", ClientMain.class)
                + SERVER_NAME
                        .matcher(command)
                        .replaceAll(name -> server(name.group(1)).key().toString());
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile());
        builder.environment().put("QUORATE_API", "http://" + address);
        builder.environment().put("QUORATE_TOPOLOGY_PASSWORD", "quorate");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private static String launcherFunction(String name, Class<?> mainClass) {
        String java =
                NodeOptions.javaCommand().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        return name + "() { exec " + java + " " + mainClass.getName() + " \"$@\"; }\n";
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .untilAsserted(assertion);
    }
}
