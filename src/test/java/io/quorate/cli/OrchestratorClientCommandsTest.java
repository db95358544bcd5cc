package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each orchestrator-client command in old-client-lines.txt and checks its requests, output and exit code. */
class OrchestratorClientCommandsTest {

    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final ScriptedNode node = new ScriptedNode().script(SampleNode::answer);

    @AfterEach
    void stop() {
        node.close();
    }

    static List<String> resourceLines(String resource) throws IOException {
        try (var in = OrchestratorClientCommandsTest.class.getResourceAsStream(resource)) {
            assertThat(in).as(resource).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    static Stream<Arguments> lines() throws IOException {
        return resourceLines("/compatibility/old-client-lines.txt").stream().map(line -> {
            String[] columns = line.split(" => ?", -1);
            assertThat(columns).as(line).hasSize(4);
            return Arguments.of(columns[0], columns[1], Integer.parseInt(columns[2]), columns[3]);
        });
    }

    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            words.add(matcher.group(1) == null ? matcher.group(2) : matcher.group(1));
        }
        return words;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lines")
    void requestsAndOutputMatchOrchestratorClient(
            String line, String expectedPaths, int expectedExitCode, String expectedOutput) {
        RecordedTerminal terminal = RecordedTerminal.nonInteractive();
        assertThat(terminal.runAs("orchestrator-client", Map.of("ORCHESTRATOR_API", node.address()), words(line)))
                .as(() -> terminal.stderr())
                .isEqualTo(expectedExitCode);
        // In the file, "=" as the path means that no request is sent, and "*" as the output matches any output.
        assertThat(String.join(";", node.paths())).isEqualTo(expectedPaths.equals("=") ? "" : expectedPaths);
        if (!expectedOutput.equals("*")) {
            assertThat(terminal.stdout().replace("\n", ";"))
                    .isEqualTo(expectedOutput.replace("{api}", node.address() + "/api"));
        }
        assertThat(terminal.stderr().isEmpty())
                .as("stderr is empty exactly when the exit code is 0")
                .isEqualTo(expectedExitCode == 0);
    }
}
