package io.quorate.cli;

import io.quorate.client.ScriptedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs the command-line client against a scripted node, which is closed after each test. */
final class ScriptedClient implements AfterEachCallback {

    /** The response of a node to a path of API v2 that a later release added. */
    static final ScriptedNode.Reply UNKNOWN_PATH = ScriptedNode.Reply.json(
            404, "{\"type\":\"urn:quorate:problem:unknown-path\",\"detail\":\"no endpoint exists\"}");

    record Result(int exitCode, String stdout, String stderr) {}

    final ScriptedNode node = new ScriptedNode();
    final Map<String, String> variables = new HashMap<>(Map.of("QUORATE_API", node.address(), "NO_COLOR", "1"));

    /** Runs without a terminal, as a script does. */
    Result run(String commandLine) {
        return run(RecordedTerminal.nonInteractive(), commandLine);
    }

    /** @param commandLine the arguments, separated by spaces */
    Result run(RecordedTerminal terminal, String commandLine) {
        int exitCode = terminal.run(variables, List.of(commandLine.split(" ")));
        return new Result(exitCode, terminal.stdout(), terminal.stderr());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        node.close();
    }
}
