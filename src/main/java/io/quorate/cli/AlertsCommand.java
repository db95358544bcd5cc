package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.Tables.Column;
import io.quorate.cli.output.Style;
import io.quorate.client.Call;
import io.quorate.client.QuorateClient;
import java.util.List;

/** The command {@code alerts test}. It succeeds only if there is a receiver and every receiver accepted the alert. */
record AlertsCommand(CommandArguments arguments, OutputMode mode, Style style) {

    private static final List<Column> COLUMNS = List.of(
            Column.of("RECEIVER", "receiver"),
            Column.of("TYPE", "type"),
            Column.of(
                    "RESULT",
                    result -> isDelivered(result)
                            ? "delivered"
                            : "FAILED: " + result.path("error").asText("no reason given")));

    CommandResult run(QuorateClient client) {
        Subcommands.select("alerts", arguments.remainingArguments());
        List<JsonNode> results = QuorateClient.await(client.call(Call.unrepeatable("v2/alerts/test")))
                .value()
                .path("items")
                .valueStream()
                .toList();
        if (results.isEmpty()) {
            throw new CommandFailedException(
                    "No alert was sent, because no receiver is configured; set AlertReceivers");
        }
        return new CommandResult(
                Tables.list(results, COLUMNS, mode, style),
                results.stream().allMatch(AlertsCommand::isDelivered) ? 0 : 1);
    }

    private static boolean isDelivered(JsonNode result) {
        return result.path("isDelivered").asBoolean();
    }
}
