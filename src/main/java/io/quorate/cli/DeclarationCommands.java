package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.JsonTree;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The commands {@code apply} and {@code export}. The node parses and writes the file. */
record DeclarationCommands(CommandArguments arguments, OutputMode mode, Style style, Terminal terminal) {

    private static final String PATH = "v2/declaration";

    /** Leaves room for JSON escapes within the node's limit of 4 MiB for the request. */
    private static final int MAX_FILE_BYTES = 3 * 1024 * 1024;

    CommandResult export(QuorateClient client) {
        String path = PATH + "?format=" + (mode == OutputMode.JSON ? "json" : "yaml")
                + arguments
                        .namedCluster()
                        .map(name -> "&cluster=" + ApiPath.query(name))
                        .orElse("");
        JsonNode export = QuorateClient.await(client.call(Call.read(path))).value();
        printWarnings(export);
        String text = export.path("text").asText();
        // A redirected file must stay exactly as it is, or applying it would change the escaped values.
        return new CommandResult(
                (terminal.isInteractive() ? TerminalText.escapeMultiLine(text) : text)
                        .lines()
                        .toList(),
                export.path("warnings").isEmpty() ? 0 : CommandResult.EXIT_INCOMPLETE);
    }

    CommandResult apply(QuorateClient client) {
        boolean isDryRun = arguments.has(Option.DRY_RUN);
        JsonNode report;
        try {
            report = QuorateClient.await(client.call(applyCall(isDryRun))).value();
        } catch (QuorateException.Refused refused) {
            JsonNode problem = refused.document();
            if (!problem.path("type").asText().endsWith(":invalid-body")) {
                throw refused;
            }
            // Without the program's name in front, editors and CI systems recognize FILE:LINE.
            terminal.err()
                    .println(TerminalText.escapeMultiLine(problem.path("detail").asText()));
            terminal.err().println("Nothing was applied.");
            return new CommandResult(mode == OutputMode.JSON ? CommandResult.jsonLines(problem) : List.of(), 1);
        }
        if (!report.path("changes").isArray()) {
            throw new CommandFailedException("The response lists no changes; check the result with apply --dry-run");
        }
        printWarnings(report);
        return CommandResult.success(
                mode == OutputMode.JSON ? CommandResult.jsonLines(report) : diff(report.path("changes"), isDryRun));
    }

    private Call applyCall(boolean isDryRun) {
        String file = arguments.get(Option.FILE).orElseThrow(() -> new UsageError("Usage: apply FILE [--dry-run]"));
        JsonNode body = JsonNodeFactory.instance
                .objectNode()
                .put("file", file.equals(TextFile.STANDARD_INPUT) ? "stdin" : file)
                .put("text", TextFile.read(file, MAX_FILE_BYTES));
        return new Call(
                "POST",
                isDryRun ? PATH + "?dryRun=true" : PATH,
                Call.Repeat.UNDER_ITS_ID,
                Optional.of(UUID.randomUUID().toString()),
                Optional.of(JsonTree.text(body)));
    }

    private void printWarnings(JsonNode response) {
        for (JsonNode warning : response.path("warnings")) {
            terminal.err().println("Warning: " + TerminalText.escapeSingleLine(warning.asText()));
        }
    }

    private List<String> diff(JsonNode changes, boolean isDryRun) {
        if (changes.isEmpty()) {
            return List.of("No changes.");
        }
        List<String> lines = new ArrayList<>();
        String clusterId = "";
        int clusterCount = 0;
        for (JsonNode change : changes) {
            if (!change.path("clusterId").asText().equals(clusterId)) {
                clusterId = change.path("clusterId").asText();
                clusterCount++;
                lines.add(style.paint(
                        TerminalText.escapeSingleLine(change.path("cluster").asText()), Tone.BOLD));
            }
            diffLine("-", change, "before").ifPresent(line -> lines.add(style.paint(line, Tone.BAD)));
            diffLine("+", change, "after").ifPresent(line -> lines.add(style.paint(line, Tone.GOOD)));
        }
        String summary = count(changes.size(), "change") + " in " + count(clusterCount, "cluster");
        lines.add("");
        lines.add(isDryRun ? "Dry run: " + summary + ". Nothing was applied." : "Applied " + summary + ".");
        return List.copyOf(lines);
    }

    private static Optional<String> diffLine(String sign, JsonNode change, String side) {
        if (!change.hasNonNull(side)) {
            return Optional.empty();
        }
        String server = change.hasNonNull("instance") ? change.path("instance").asText() + " " : "";
        String value = change.path(side).asText();
        return Optional.of(TerminalText.escapeSingleLine(
                sign + " " + server + change.path("field").asText() + (value.isEmpty() ? "" : ": " + value)));
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
