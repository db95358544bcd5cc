package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.cli.ClientMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands from the manual in Bash. The {@code quorate} and {@code quorate-client} launcher scripts are replaced
 * by shell functions that run the classes under test.
 */
final class DocumentedCommandShell {

    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path directory;
    private final UnaryOperator<String> substitution;
    private final List<Process> processes = new ArrayList<>();
    private final StringBuilder preamble = new StringBuilder(
            launcherFunction("quorate", Main.class) + launcherFunction("quorate-client", ClientMain.class));
    private @Nullable NodeProcess node;

    private record NodeProcess(String command, Process process) {}

    /** The substitution replaces the manual's example names in each command with the names that the test uses. */
    DocumentedCommandShell(Path directory, UnaryOperator<String> substitution) {
        this.directory = directory;
        this.substitution = substitution;
    }

    /** Applies an {@code export} command to all later commands. */
    void export(String command) {
        preamble.append(substitution.apply(command)).append('\n');
    }

    /** Starts a node in the background. If a later command fails, the assertion message includes the node's log. */
    void startNode(String command) throws IOException {
        node = new NodeProcess(command, start(command, nodeLogFile()));
    }

    /** Shuts the node down with SIGTERM, and starts the node again with the same command. */
    void restartNode() throws IOException, InterruptedException {
        NodeProcess oldNode = Objects.requireNonNull(node, "no node was started");
        oldNode.process().destroy();
        assertThat(oldNode.process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the node exits in time")
                .isTrue();
        startNode(oldNode.command());
    }

    /** Returns the output of a command, which must exit with status 0. */
    String run(String command) throws IOException, InterruptedException {
        return run(command, 0);
    }

    String run(String command, int expectedStatus) throws IOException, InterruptedException {
        Path outputFile = directory.resolve("command.log");
        Process process = start(command, outputFile);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s exits in time", command)
                .isTrue();
        String output = Files.readString(outputFile);
        assertThat(process.exitValue())
                .as("%s%n%s%nNode log:%n%s", command, output, nodeLog())
                .isEqualTo(expectedStatus);
        return output;
    }

    String nodeLog() {
        try {
            return Files.readString(nodeLogFile());
        } catch (IOException e) {
            return "unavailable: " + e;
        }
    }

    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .untilAsserted(assertion);
    }

    private Path nodeLogFile() {
        return directory.resolve("node.log");
    }

    private Process start(String command, Path outputFile) throws IOException {
        Process process = new ProcessBuilder("bash", "-c", preamble + substitution.apply(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile())
                .start();
        processes.add(process);
        return process;
    }

    private static String launcherFunction(String name, Class<?> mainClass) {
        String java =
                NodeOptions.javaCommand().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        return name + "() { exec " + java + " " + mainClass.getName() + " \"$@\"; }\n";
    }
}
