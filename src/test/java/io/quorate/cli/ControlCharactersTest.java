package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlCharactersTest {

    /** Text with JSON-escaped control characters. The client must print it with the same escapes. */
    private static final String ESCAPED = "a\\nb\\u001b[2J\\u009b";

    private static RecordedTerminal run(ScriptedNode.Reply reply, String... arguments) {
        try (ScriptedNode node = new ScriptedNode()) {
            node.script(request -> reply);
            RecordedTerminal terminal = RecordedTerminal.nonInteractive();
            terminal.run(Map.of("QUORATE_API", node.address()), List.of(arguments));
            return terminal;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "table", "json"})
    void aliasesAndTagsAreEscaped(String outputFormat) {
        var clustersReply = ScriptedNode.Reply.json(
                "[{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"" + ESCAPED + "\",\"CountInstances\":3}]");
        assertThat(run(clustersReply, "clusters-alias", "--output", outputFormat)
                        .stdout())
                .containsIgnoringCase(ESCAPED);
        assertThat(run(ScriptedNode.Reply.json("[\"" + ESCAPED + "\"]"), "tags", "db1:3306", "--output", outputFormat)
                        .stdout())
                .containsIgnoringCase(ESCAPED);
    }

    @Test
    void errorsAreEscaped() {
        assertThat(run(ScriptedNode.Reply.error(500, ESCAPED, "null"), "clusters")
                        .stderr())
                .contains(ESCAPED);
    }
}
