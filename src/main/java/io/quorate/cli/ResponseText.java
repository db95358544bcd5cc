package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TopologyTree;
import io.quorate.client.Answer;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Formats the response to a command of {@code commands.txt} as JSON, a tree, a plan, a table or plain lines. */
final class ResponseText {

    /** Output formats whose line breaks must be preserved. */
    private static final Set<String> PREFORMATTED_FORMATS = Set.of("document", "json", "json-line", "sql");

    private final Terminal terminal;
    private final CommandArguments commandArguments;
    private final OutputOptions output;

    ResponseText(Terminal terminal, CommandArguments commandArguments, OutputOptions output) {
        this.terminal = terminal;
        this.commandArguments = commandArguments;
        this.output = output;
    }

    List<String> lines(Command command, Answer response) {
        if (output.mode() == OutputMode.JSON) {
            return CommandResult.jsonLines(response.value());
        }
        if (output.printsTree(command)) {
            return new TopologyTree(escaped(response, "error").value(), output.style(), terminal.isUnicode())
                    .linesWithFindings(Instant.now());
        }
        if (commandArguments.has(Option.DRY_RUN) && command.supportsDryRun()) {
            return PlanText.lines(
                    escaped(response, "Tree"),
                    command,
                    output.style(),
                    commandArguments.environment().program());
        }
        String format =
                output.isLegacySyntax() || command.format().equals("tree") ? command.legacyFormat() : command.format();
        return output.mode() == OutputMode.TABLE ? table(command, response, format) : text(command, response, format);
    }

    private static Answer escaped(Answer response, String... multiLineFields) {
        return new Answer(TerminalText.escapeJson(response.document(), Set.of(multiLineFields)));
    }

    private List<String> table(Command command, Answer response, String format) {
        JsonNode value = escaped(response).value();
        if (format.equals("policy")) {
            return PolicyArguments.lines(value, output.style());
        }
        if (format.equals("readiness")) {
            return new ReadinessText(output.style()).lines(value);
        }
        if (value.isArray() && value.isEmpty()) {
            return List.of(output.style().paint("none", Style.Tone.FAINT));
        }
        // Show a single server as a table only for a read-only command. The response to other commands also contains
        // the server, but the client prints only its name.
        JsonNode rows = command.kind() == Command.Kind.READ && format.equals("key")
                ? JsonNodeFactory.instance.arrayNode().add(value)
                : value;
        return Tables.of(rows, output.style()).orElseGet(() -> text(command, response, format));
    }

    private List<String> text(Command command, Answer rawResponse, String format) {
        if (format.equals("sql") && !terminal.isInteractive()) {
            // Do not escape anything: the exported statements will be replayed, so they must stay exactly as they are.
            return PlainOutput.lines(format, rawResponse, "");
        }
        if (PREFORMATTED_FORMATS.contains(format) || command.name().startsWith("topology")) {
            return PlainOutput.lines(format, rawResponse, "").stream()
                    .map(TerminalText::escapeMultiLine)
                    .toList();
        }
        Answer response = escaped(rawResponse);
        // The format "asked" prints the server that was given on the command line.
        if (format.equals("asked")) {
            return List.of(commandArguments.instance().map(Object::toString).orElse(""));
        }
        if (format.equals("readiness")) {
            return ReadinessText.plainLines(response.value());
        }
        if (format.equals("policy")) {
            return PolicyArguments.lines(response.value(), output.style());
        }
        if (format.equals("why")) {
            return new RecoveryExplanationText(output.style(), Instant.now()).lines(response.value());
        }
        return PlainOutput.lines(
                format, response, commandArguments.get(Option.PATTERN).orElse(""));
    }
}
