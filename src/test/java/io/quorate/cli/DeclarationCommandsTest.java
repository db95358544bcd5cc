package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.client.ScriptedNode;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.http.TestNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code apply} and {@code export} against a node's real request handlers. */
class DeclarationCommandsTest {

    private static final String FILE = """
            clusters:
              - alias: shop
                policy: {stallSeconds: 30}
                servers:
                  db2: {tags: {owner: Jürgen}}
            """;

    @TempDir
    private Path folder;

    private final TestNode node = new TestNode();
    private final ScriptedNode listener = new ScriptedNode();
    private RecordedTerminal terminal = RecordedTerminal.nonInteractive();

    @BeforeEach
    void start() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        node.log.propose(new ClusterChange.SetPolicy("c-1", false, new TreeMap<>(Map.of("stallSeconds", "5"))));
        listener.script(request -> {
            TestNode.Response response = node.send(HttpRequest.create("/api/" + request.uri())
                    .withMethod(HttpMethods.lookup(request.method()).orElseThrow())
                    .withEntity(request.body()));
            return ScriptedNode.Reply.json(response.status(), response.body());
        });
    }

    @AfterEach
    void stop() {
        listener.close();
        node.close();
    }

    private int run(String... arguments) {
        terminal = RecordedTerminal.nonInteractive();
        return terminal.run(Map.of("QUORATE_API", listener.address()), List.of(arguments));
    }

    private String write(String text, Charset charset) throws IOException {
        return Files.writeString(folder.resolve("fleet.yaml"), text, charset).toString();
    }

    private boolean wasApplied() {
        return node.log.changeTypes().contains("ApplyDeclaration");
    }

    @Test
    void aDryRunPrintsTheDiffThatApplyThenMakes() throws IOException {
        String file = write(FILE, StandardCharsets.UTF_8);
        String[] diff = {
            "shop", "- policy.stallSeconds: 5", "+ policy.stallSeconds: 30", "+ db2:3306 tags.owner: Jürgen"
        };

        assertThat(run("apply", file, "--dry-run")).isZero();
        assertThat(terminal.stdout().lines()).startsWith(diff);
        assertThat(wasApplied()).isFalse();

        assertThat(run("apply", file)).isZero();
        assertThat(terminal.stdout().lines()).startsWith(diff);
        assertThat(wasApplied()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void anExportAppliesWithoutChanges(String output) throws IOException {
        assertThat(run("apply", write(FILE, StandardCharsets.UTF_8))).isZero();
        assertThat(run("export"))
                .as("the second cluster has no ID yet, and is omitted")
                .isEqualTo(3);
        assertThat(run("export", "shop", "--output", output)).isZero();
        assertThat(terminal.stdout()).contains("Jürgen").startsWith(output.equals("json") ? "{" : "clusters:");

        assertThat(run("apply", write(terminal.rawStdout(), StandardCharsets.UTF_8), "--output", "json"))
                .isZero();
        assertThat(new ObjectMapper().readTree(terminal.stdout()).get("changes"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAFileWithAByteOrderMark(String charset) throws IOException {
        assertThat(run("apply", write("\uFEFF" + FILE, Charset.forName(charset))))
                .isZero();
        assertThat(terminal.stdout()).contains("Jürgen");
    }

    @Test
    void anotherEncodingIsRefused() throws IOException {
        String file = write(FILE, StandardCharsets.ISO_8859_1);

        assertThat(run("apply", file)).isEqualTo(1);
        assertThat(terminal.stderr()).contains(file, "UTF-8");
        assertThat(wasApplied()).isFalse();
    }

    @Test
    void eachMistakeStartsALineWithItsPosition() throws IOException {
        String file = write(FILE.replace("30", "soon").replace("tags", "tag"), StandardCharsets.UTF_8);

        assertThat(run("apply", file)).isEqualTo(1);
        assertThat(terminal.stderr().lines().limit(2))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith(file + ":3: "),
                        line -> assertThat(line).startsWith(file + ":5: "));
        assertThat(wasApplied()).isFalse();
    }

    @Test
    void aMissingFileSendsNoRequest() {
        assertThat(run("apply")).isEqualTo(2);
        assertThat(run("apply", folder.resolve("missing.yaml").toString())).isEqualTo(1);
        assertThat(run("apply", folder.toString())).isEqualTo(1);
        assertThat(listener.paths()).isEmpty();
    }
}
