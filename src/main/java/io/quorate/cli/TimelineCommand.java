package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.Tables.Column;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TimeText;
import io.quorate.client.QuorateClient;
import io.quorate.client.Timeline;
import io.quorate.client.TimelineEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The {@code timeline} command. */
record TimelineCommand(CommandArguments arguments, OutputMode mode, Style style) {

    private static final int DEFAULT_LIMIT = 50;

    private static final List<Column> COLUMNS = List.of(
            Column.time("TIME (UTC)", "at"),
            Column.optional("CLUSTER", "cluster"),
            Column.optional("SERVER", "server"),
            Column.optional("USER", "user"),
            Column.of("KIND", "kind"),
            Column.of("EVENT", TimelineCommand::eventText));

    CommandResult run(QuorateClient client) {
        int limit = limit();
        List<TimelineEntry> entries = QuorateClient.await(query(client).latest(limit));
        List<String> lines = new ArrayList<>(
                Tables.list(entries.stream().map(TimelineEntry::document).toList(), COLUMNS, mode, style));
        if (mode == OutputMode.TABLE && entries.size() == limit) {
            lines.add(style.paint("For older events, use --since or a higher --limit.", Style.Tone.FAINT));
        }
        return CommandResult.success(lines);
    }

    private Timeline query(QuorateClient client) {
        Timeline query = client.timeline();
        query = arguments.namedCluster().map(query::cluster).orElse(query);
        query = arguments
                .get(Option.SERVER)
                .map(arguments::parseServer)
                .map(query::server)
                .orElse(query);
        query = arguments.get(Option.USER).map(query::user).orElse(query);
        return arguments
                .get(Option.SINCE)
                .map(TimelineCommand::since)
                .map(query::since)
                .orElse(query);
    }

    private static Instant since(String text) {
        return TimeArguments.pastTime(text, Instant.now())
                .orElseThrow(() -> new UsageError("--since " + text
                        + ": expected a length such as 2h or 7d, or a time such as 2026-03-01T10:00:00Z"));
    }

    private int limit() {
        String text = arguments.get(Option.LIMIT).orElse("");
        if (text.isEmpty()) {
            return arguments.get(Option.SINCE).isPresent() ? Integer.MAX_VALUE : DEFAULT_LIMIT;
        }
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new UsageError("--limit " + text + ": expected a positive number");
        }
        return Integer.parseInt(text);
    }

    private static String eventText(JsonNode entry) {
        JsonNode outage = entry.path("writeOutageMillis");
        return entry.path("summary").asText()
                + (outage.isNumber() ? " (writes unavailable for " + TimeText.outage(outage.asLong()) + ")" : "");
    }
}
