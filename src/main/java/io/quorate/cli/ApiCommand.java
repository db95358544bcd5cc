package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TimeText;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Runs a command that {@code commands.txt} maps to an API path, and prints the response or the refusal. */
final class ApiCommand {

    /**
     * Matches the message of an operation that failed for some of its servers. The message lists them with the reasons.
     */
    private static final Pattern PARTIAL_FAILURE = Pattern.compile("; [1-9]\\d* errors: \\[");

    private final Terminal terminal;
    private final CommandArguments commandArguments;
    private final OutputOptions output;
    private final CommandRequests requests;
    private final ResponseText responseText;

    ApiCommand(Terminal terminal, CommandArguments commandArguments, OutputOptions output) {
        this.terminal = terminal;
        this.commandArguments = commandArguments;
        this.output = output;
        this.requests = new CommandRequests(terminal, commandArguments, output);
        this.responseText = new ResponseText(terminal, commandArguments, output);
    }

    int run(Command command, QuorateClient client) {
        if (commandArguments.has(Option.WATCH)) {
            return new Watch(terminal, commandArguments, output)
                    .run(command, () -> responseText.lines(command, requests.execute(command, client)));
        }
        return runOnce(command, client);
    }

    private int runOnce(Command command, QuorateClient client) {
        try {
            Answer response = requests.execute(command, client);
            print(responseText.lines(command, response));
            boolean hasPartlyFailed =
                    PARTIAL_FAILURE.matcher(response.message()).find();
            if (hasPartlyFailed && !output.isLegacySyntax()) {
                terminal.err().println(TerminalText.escapeSingleLine(response.message()));
            }
            for (JsonNode warning : response.document().path("Warnings")) {
                terminal.err().println("Warning: " + TerminalText.escapeSingleLine(warning.asText()));
            }
            if (command.format().equals("successor") && !output.isLegacySyntax() && output.mode() != OutputMode.JSON) {
                Optional.of(response.value().path("Cost").path("Summary").asText())
                        .filter(summary -> !summary.isEmpty())
                        .map(TerminalText::escapeSingleLine)
                        .ifPresent(terminal.err()::println);
                writeOutage(response).map(TerminalText::escapeSingleLine).ifPresent(terminal.err()::println);
            }
            if (command.format().equals("sql")) {
                return printRemainingPages(command, client, response);
            }
            if ((hasPartlyFailed || response.document().has("Warnings")) && !output.isLegacySyntax()) {
                return CommandResult.EXIT_INCOMPLETE;
            }
            return command.format().equals("readiness") && !ReadinessText.isReady(response.value()) ? 1 : 0;
        } catch (QuorateException.Refused refused) {
            String message = String.valueOf(refused.getMessage());
            terminal.err()
                    .println(TerminalText.escapeSingleLine(output.isLegacySyntax() ? onOneLine(message) : message));
            if (command.name().equals("api")) {
                terminal.out().println(TerminalText.escapeMultiLine(PlainOutput.singleLineJson(refused.document())));
            } else {
                refused.details()
                        .flatMap(this::formatDetails)
                        .map(TerminalText::escapeMultiLine)
                        .ifPresent(terminal.out()::println);
            }
            return 1;
        }
    }

    /** Says how long a change of primary stopped the writes. Only API v2 has that time; a dry run has none. */
    private Optional<String> writeOutage(Answer recovery) {
        String uid = recovery.value().path("UID").asText();
        if (uid.isEmpty()) {
            return Optional.empty();
        }
        QuorateClient client = QuorateClient.forOneQuestion(
                ConnectionOptions.of(commandArguments).withPatience(Duration.ZERO));
        try {
            JsonNode millis = QuorateClient.await(client.call(Call.read(ApiPath.of("v2/recoveries", uid))))
                    .value()
                    .path("writeOutageMillis");
            return millis.isNumber()
                    ? Optional.of(PlainOutput.lines("successor", recovery, "").get(0)
                            + " is writable; writes were unavailable for " + TimeText.outage(millis.asLong()))
                    : Optional.empty();
        } catch (QuorateException unavailable) {
            // The primary has changed, so the command must not fail now.
            return Optional.empty();
        }
    }

    /**
     * Formats the details of a refused request. With {@code -c} or {@code --output json} they are printed as JSON, for
     * scripts. Otherwise the user only gets the command that lists the steps of a failed recovery.
     */
    private Optional<String> formatDetails(JsonNode details) {
        if (output.isLegacySyntax() || output.format().equals("json")) {
            return Optional.of(PlainOutput.singleLineJson(details));
        }
        return details.path("UID").isTextual()
                ? Optional.of("To list the steps that ran: "
                        + commandArguments.environment().program() + " recovery-steps "
                        + details.path("Id").asText())
                : Optional.empty();
    }

    /**
     * Fetches and prints the remaining pages of exported transactions. Returns the exit code, which is 1 if any
     * transaction could not be exported.
     */
    private int printRemainingPages(Command command, QuorateClient client, Answer firstPage) {
        boolean isComplete = true;
        // Purged transactions are in the total, but on no page.
        long unseen = firstPage.value().path("total").asLong();
        Answer page = firstPage;
        while (true) {
            // The field "trouble" says why a transaction could not be exported.
            for (JsonNode item : page.value().path("items")) {
                isComplete &= item.path("trouble").isNull();
                unseen--;
            }
            String nextPageUrl = page.value().path("next").asText("");
            if (nextPageUrl.isEmpty() || page.value().path("next").isNull()) {
                if (unseen > 0 && !output.format().equals("json")) {
                    print(List.of("-- NOT EXPORTED: the binary logs lack " + unseen + " of the errant transactions"));
                }
                return isComplete && unseen <= 0 ? 0 : 1;
            }
            page = QuorateClient.await(client.call(Call.read(nextPageUrl.substring(nextPageUrl.indexOf("/api/") + 5))));
            print(responseText.lines(command, page));
        }
    }

    /** Removes single quotes and collapses whitespace, as orchestrator-client does. */
    private static String onOneLine(String message) {
        return String.join(" ", message.strip().split("\\s+")).replace("'", "");
    }

    private void print(List<String> lines) {
        lines.forEach(terminal.out()::println);
    }
}
