package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.JsonTree;
import java.util.List;

/** What a command prints on standard output, and its exit code. */
record CommandResult(List<String> lines, int exitCode) {

    /** The node accepted the request, but the request did not have its whole effect. */
    static final int EXIT_INCOMPLETE = 3;

    static CommandResult success(List<String> lines) {
        return new CommandResult(lines, 0);
    }

    static List<String> jsonLines(JsonNode document) {
        return List.of(TerminalText.escapeMultiLine(JsonTree.indented(document)));
    }
}
