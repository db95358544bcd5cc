package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** A Prometheus server on loopback, with the shipped alert rules. */
public final class Prometheus implements AutoCloseable {

    public static final Path RULES = Path.of("conf/monitoring/alerts.yml").toAbsolutePath();

    private final Process process;
    private final int port = FreePort.allocate();
    private final Instant startedAt = Instant.now();

    /** @param targets the servers to scrape, each as {@code host:port} */
    public Prometheus(Path folder, List<String> targets) throws IOException {
        Path file =
                Files.writeString(folder.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: ['%s']
                scrape_configs: [{job_name: quorate, static_configs: [{targets: ['%s']}]}]
                """.formatted(RULES, String.join("', '", targets)));
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + folder.resolve("tsdb"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
    }

    /** Runs promtool and fails if it exits with an error. */
    public static void runPromtool(String input, String... arguments) throws IOException {
        Process tool = new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        try (var standardInput = tool.outputWriter(StandardCharsets.UTF_8)) {
            standardInput.write(input);
        }
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tool.onExit().join().exitValue()).as(output).isZero();
    }

    /** Returns all values of the query since this server started. */
    public List<String> values(String query) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/query_range?step=0.5&start=" + startedAt + "&end="
                + Instant.now() + "&query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        try (var response = uri.toURL().openStream()) {
            return new ObjectMapper()
                    .readTree(response).findValues("values").stream()
                            .flatMap(JsonNode::valueStream)
                            .map(point -> point.get(1).asText())
                            .filter(value -> !value.equals("NaN"))
                            .toList();
        }
    }

    public void awaitData(String query) {
        await(query)
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !values(query).isEmpty());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
