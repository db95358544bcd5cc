package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.control.act.operations.run.OperationRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that, in {@code commands.txt}, only the kinds {@code planned} and {@code previewable} support a dry run. */
class ClientDryRunTest {

    private static final Map<String, String> PLACEHOLDER_VALUES = Map.ofEntries(
            Map.entry("instance", "db2/3306"),
            Map.entry("destination", "db3/3306"),
            Map.entry("cluster", "shop"),
            Map.entry("cluster-name", "shop"),
            Map.entry("seconds", "5"),
            Map.entry("binlog", "mysql-bin.000002"),
            Map.entry("position", "mysql-bin.000002/4"),
            Map.entry("process", "7"),
            Map.entry("pattern", "db"),
            Map.entry("owner", "eva"),
            Map.entry("erase", "true"),
            Map.entry("force", "true"),
            Map.entry("discard-errant", "true"),
            Map.entry("bandwidth", "10"),
            Map.entry("donor", "db3:3306"),
            Map.entry("promotion-rule", "neutral"),
            Map.entry("hostname", "db2.internal"));

    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Returns each command's name, kind and path, with the placeholders filled in. */
    static Stream<Arguments> commands() {
        return CompatibilityPage.lines("/io/quorate/cli/commands.txt").stream()
                .filter(line -> !line.startsWith("["))
                .map(line -> line.split("\\|"))
                .filter(columns -> List.of("planned", "previewable", "operation", "metadata")
                        .contains(columns[1].strip()))
                .map(columns -> Arguments.of(columns[0].strip(), columns[1].strip(), path(columns)));
    }

    /** Commands of kind {@code previewable} are recoveries, so they are sent for the primary. */
    private static String path(String[] columns) {
        String path = fillPlaceholders(columns[2].strip());
        return columns[1].strip().equals("previewable") ? path.replace("db2/", "db1/") : path;
    }

    private static String fillPlaceholders(String template) {
        String path = template.replaceAll("[\\[\\]]", "");
        for (Map.Entry<String, String> value : PLACEHOLDER_VALUES.entrySet()) {
            path = path.replace("{" + value.getKey() + "}", value.getValue());
        }
        return path.replaceAll("\\{[^}]*}", "any");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void onlyPlannedOrPreviewableCommandsSupportDryRun(String name, String kind, String path) {
        TestNode.Response response =
                node.send(HttpRequest.POST("/api/" + path + (path.contains("?") ? "&" : "?") + "dryRun=true"));
        boolean endpointExists = response.status() != 404;
        boolean supportsDryRun = kind.equals("planned") || kind.equals("previewable");
        if (supportsDryRun && !node.recovery.takeoverDryRunFlags.isEmpty()) {
            assertThat(node.recovery.takeoverDryRunFlags)
                    .as("%s: %s", name, response.body())
                    .containsExactly(true);
        } else if (supportsDryRun && endpointExists) {
            assertThat(node.operations.requests)
                    .as("%s: %s", name, response.body())
                    .hasSize(1);
            assertThat(node.operations.requests).allMatch(OperationRequest::isDryRun);
            assertThat(node.operations.requests.get(0).requestId()).isPresent();
        } else {
            assertThat(node.operations.requests).as(name).isEmpty();
            assertThat(node.recovery.takeoverDryRunFlags).as(name).isEmpty();
        }
    }
}
