package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One node, running {@code quorate server} in its own process. */
final class DemoNode implements AutoCloseable {

    private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * The heap of each node. It is enough for four MySQL servers, and small so that three nodes fit on a small machine.
     */
    private static final List<String> HEAP = List.of("-Xms48m", "-Xmx128m");

    /** The number of log lines shown when a node fails to start. */
    private static final int LOG_TAIL_LINES = 10;

    private final String name;
    private final DemoConfiguration.NodeSpec spec;
    private final Process process;
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(HTTP_TIMEOUT).build();

    private DemoNode(String name, DemoConfiguration.NodeSpec spec, Process process) {
        this.name = name;
        this.spec = spec;
        this.process = process;
    }

    /** The command line of this JVM, with its options and class path, for starting another Quorate process. */
    static List<String> currentJavaCommand() {
        List<String> javaCommand = new ArrayList<>();
        javaCommand.add(ProcessHandle.current().info().command().orElse("java"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        !option.startsWith("-Xms") && !option.startsWith("-Xmx") && !option.startsWith("-agentlib"))
                .forEach(javaCommand::add);
        javaCommand.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return javaCommand;
    }

    /** @param javaCommand the beginning of the command line, class path included */
    static DemoNode start(List<String> javaCommand, String name, DemoConfiguration.NodeSpec spec) throws IOException {
        List<String> command = new ArrayList<>(javaCommand);
        // Temporary files that a killed node leaves behind are then deleted with the demo's folder.
        command.add("-Djava.io.tmpdir=" + spec.file().resolveSibling("tmp"));
        Files.createDirectories(spec.file().resolveSibling("tmp"));
        command.addAll(HEAP);
        command.addAll(List.of("io.quorate.app.Main", "server", "--config"));
        command.add(spec.file().toString());
        File logFile = logFile(spec).toFile();
        return new DemoNode(
                name,
                spec,
                new ProcessBuilder(spec.host().command(command))
                        .redirectErrorStream(true)
                        .redirectOutput(logFile)
                        .start());
    }

    private static Path logFile(DemoConfiguration.NodeSpec spec) {
        return spec.file().resolveSibling("log");
    }

    String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    /** The node's ID, which is its Raft address. */
    String id() {
        return spec.host().address() + ":" + spec.raftPort();
    }

    String httpAddress() {
        return spec.host().address() + ":" + spec.httpPort();
    }

    String baseUrl() {
        return "http://" + httpAddress() + "/";
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The file that receives the node's output. */
    Path logFile() {
        return logFile(spec);
    }

    String logTail() {
        try {
            List<String> lines = Files.readAllLines(logFile());
            return lines.isEmpty()
                    ? "(the log is empty)"
                    : String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "cannot read the log file: " + e.getMessage();
        }
    }

    boolean isLeader() throws InterruptedException {
        return status("api/leader-check") == 200;
    }

    private int status(String path) throws InterruptedException {
        try {
            return send(path).statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    /** The JSON response; empty if the request fails or the status is not 200. */
    Optional<JsonNode> get(String path) throws InterruptedException {
        try {
            HttpResponse<String> response = send(path);
            return response.statusCode() == 200 ? Optional.of(JSON.readTree(response.body())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Sends a request that changes something, and returns the JSON response. Throws {@link DemoFailed} on an error. */
    JsonNode post(String path, Map<String, ?> body) throws InterruptedException {
        try {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(baseUrl() + path))
                            .timeout(Duration.ofMinutes(1))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new DemoFailed(name + " refused " + path + ": " + response.body());
            }
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new DemoFailed(name + " did not answer " + path + ": " + e);
        }
    }

    private HttpResponse<String> send(String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(baseUrl() + path))
                        .timeout(HTTP_TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Sends SIGKILL, so the node cannot shut down gracefully. */
    void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM, then SIGKILL after 10 seconds, and returns when the process has exited. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
