package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TimeText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints a list as a table. Unless the caller names the columns, the fields of the first element determine them. */
final class Tables {

    /** @param tone selects a cell's colour from its text */
    record Column(String header, Function<JsonNode, String> cellText, Function<String, Optional<Tone>> tone) {

        static Column of(String header, Function<JsonNode, String> cellText) {
            return new Column(header, cellText, text -> Optional.empty());
        }

        static Column of(String header, String field) {
            return of(header, json -> json.path(field).asText());
        }

        /** Shows a dash where the field is null. */
        static Column optional(String header, String field) {
            return of(header, json -> json.path(field).asText("-"));
        }

        /** Shows a field that holds an ISO 8601 time, or a dash where the field is null. */
        static Column time(String header, String field) {
            return of(
                    header,
                    json -> json.hasNonNull(field)
                            ? TimeText.utc(Instant.parse(json.path(field).asText()))
                            : "-");
        }

        Column withTone(Tone tone) {
            return new Column(header, cellText, text -> Optional.of(tone));
        }
    }

    private static final List<Column> SERVERS = List.of(
            Column.of("SERVER", PlainOutput::key),
            Column.of("CLUSTER", json -> firstNonEmpty(json, "SuggestedClusterAlias", "ClusterName")),
            Column.of(
                    "SOURCE",
                    json -> json.path("MasterKey").path("Hostname").asText().isEmpty()
                            ? ""
                            : PlainOutput.key(json.path("MasterKey"))),
            Column.of("VERSION", "Version"),
            Column.of("MODE", json -> json.path("ReadOnly").asBoolean() ? "ro" : "rw"),
            Column.of("LAG", Tables::lag),
            Column.of("DC", "DataCenter"),
            Column.of(
                            "DOWNTIME",
                            json -> json.path("IsDowntimed").asBoolean()
                                    ? json.path("DowntimeOwner").asText() + ": "
                                            + json.path("DowntimeReason").asText()
                                    : "")
                    .withTone(Tone.WARNING),
            Column.of("PROBLEMS", json -> joinWithCommas(json.path("Problems"))).withTone(Tone.BAD));

    private static final List<Column> CLUSTERS = List.of(
            Column.of("ALIAS", "ClusterAlias"),
            Column.of("CLUSTER", "ClusterName"),
            Column.of("HEALTH", json -> json.path("health").asText("unknown")),
            Column.of("SERVERS", "CountInstances"),
            Column.of("RECOVERS", Tables::automaticRecoveryScope));

    private static final List<Column> DIAGNOSES = List.of(
            Column.of("SERVER", json -> PlainOutput.key(json.path("AnalyzedInstanceKey"))),
            Column.of("CLUSTER", json -> firstNonEmpty(json.path("ClusterDetails"), "ClusterAlias", "ClusterName")),
            Column.of("DIAGNOSIS", "Analysis").withTone(Tone.BAD),
            Column.of("WARNINGS", json -> joinWithCommas(json.path("StructureAnalysis")))
                    .withTone(Tone.WARNING),
            Column.of("DESCRIPTION", "Description"));

    private static final List<Column> RECOVERIES = List.of(
            Column.of("STARTED", "RecoveryStartTimestamp"),
            Column.of("COST", Tables::recoveryCost),
            Column.of(
                    "WRITES DOWN",
                    json -> json.path("writeOutageMillis").isNumber()
                            ? TimeText.outage(json.path("writeOutageMillis").asLong())
                            : "-"),
            Column.of(
                    "SERVER", json -> PlainOutput.key(json.path("AnalysisEntry").path("AnalyzedInstanceKey"))),
            Column.of("REASON", Tables::recoveryReason),
            Column.of(
                    "SUCCESSOR",
                    json -> json.path("SuccessorKey").path("Hostname").asText().isEmpty()
                            ? ""
                            : PlainOutput.key(json.path("SuccessorKey"))),
            Column.of("STATE", Tables::recoveryState),
            Column.of("ACKNOWLEDGED", "AcknowledgedBy"),
            Column.of("ID", "Id"));

    private static final List<Column> RAFT_MEMBERS = List.of(
            Column.of("NODE", "id"),
            Column.of("ADDRESS", "address"),
            Column.of(
                    "ROLE",
                    json -> json.path("leads").asBoolean()
                            ? "leader"
                            : json.path("voter").asBoolean() ? "voter" : "learner"),
            Column.of("ACTIVE", "active"),
            Column.of("PRIORITY", "priority"),
            Column.of("BEHIND", "behind"));

    private static final List<Column> QUARANTINED = List.of(
            Column.of("SERVER", "instance"),
            Column.of("SUCCESSOR", "successor"),
            Column.of("MODE", json -> json.path("isReadOnly").asBoolean() ? "ro" : "RW")
                    .withTone(Tone.WARNING),
            Column.of("COUNT", "count"),
            Column.of("TRANSACTIONS", "transactions"));

    private Tables() {}

    /** Returns empty if the value is not a list, is empty, or has elements of an unknown type. */
    static Optional<List<String>> of(JsonNode value, Style style) {
        JsonNode list = value.path("members").isArray()
                ? value.path("members")
                : value.path("items").isArray() ? value.path("items") : value;
        if (!list.isArray() || list.isEmpty()) {
            return Optional.empty();
        }
        return columns(list.path(0)).map(columns -> table(list, columns, style));
    }

    /** Prints the items as a table, as tab-separated lines without a heading, or as JSON. */
    static List<String> list(List<JsonNode> items, List<Column> columns, OutputMode mode, Style style) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.putArray("items").addAll(items);
        JsonNode escapedItems = TerminalText.escapeJson(document.path("items"), Set.of());
        return switch (mode) {
            case JSON -> CommandResult.jsonLines(document);
            case TABLE ->
                items.isEmpty() ? List.of(style.paint("none", Tone.FAINT)) : table(escapedItems, columns, style);
            case TEXT ->
                escapedItems
                        .valueStream()
                        .map(item -> columns.stream()
                                .map(column -> column.cellText().apply(item))
                                .collect(Collectors.joining("\t")))
                        .toList();
        };
    }

    private static Optional<List<Column>> columns(JsonNode element) {
        if (element.has("ServerUUID")) {
            return Optional.of(SERVERS);
        }
        if (element.has("CountInstances")) {
            return Optional.of(CLUSTERS);
        }
        if (element.has("AnalyzedInstanceKey")) {
            return Optional.of(DIAGNOSES);
        }
        if (element.has("AnalysisEntry")) {
            return Optional.of(RECOVERIES);
        }
        if (element.has("transactions")) {
            return Optional.of(QUARANTINED);
        }
        return element.has("matchIndex") ? Optional.of(RAFT_MEMBERS) : Optional.empty();
    }

    private static List<String> table(JsonNode list, List<Column> columns, Style style) {
        List<List<String>> rows = new ArrayList<>();
        int[] widths = new int[columns.size()];
        for (int i = 0; i < columns.size(); i++) {
            widths[i] = columns.get(i).header().length();
        }
        for (JsonNode element : list) {
            List<String> row = new ArrayList<>();
            for (int i = 0; i < columns.size(); i++) {
                row.add(columns.get(i).cellText().apply(element));
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
            rows.add(row);
        }
        List<String> lines = new ArrayList<>();
        List<String> header = columns.stream().map(Column::header).toList();
        lines.add(line(header, widths, (text, column) -> style.paint(text, Tone.BOLD)));
        for (List<String> row : rows) {
            lines.add(line(
                    row,
                    widths,
                    (text, column) -> columns.get(column)
                            .tone()
                            .apply(text)
                            .map(tone -> style.paint(text, tone))
                            .orElse(text)));
        }
        return lines;
    }

    private interface Painter {
        String paint(String text, int column);
    }

    private static String line(List<String> cells, int[] widths, Painter painter) {
        StringBuilder line = new StringBuilder();
        int pendingSpaces = 0;
        for (int i = 0; i < cells.size(); i++) {
            if (!cells.get(i).isEmpty()) {
                line.append(" ".repeat(pendingSpaces)).append(painter.paint(cells.get(i), i));
                pendingSpaces = 0;
            }
            pendingSpaces += widths[i] - cells.get(i).length() + 2;
        }
        return line.toString();
    }

    private static String firstNonEmpty(JsonNode json, String field, String fallbackField) {
        return json.path(field).asText().isEmpty()
                ? json.path(fallbackField).asText()
                : json.path(field).asText();
    }

    private static String joinWithCommas(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(text -> texts.add(text.asText()));
        return String.join(", ", texts);
    }

    private static String lag(JsonNode server) {
        if (server.path("MasterKey").path("Hostname").asText().isEmpty()) {
            return "";
        }
        JsonNode lag = server.path("ReplicationLagSeconds");
        return lag.path("Valid").asBoolean() ? lag.path("Int64").asText() + " s" : "?";
    }

    private static String automaticRecoveryScope(JsonNode cluster) {
        boolean recoversPrimary = cluster.path("HasAutomatedMasterRecovery").asBoolean();
        boolean recoversIntermediates =
                cluster.path("HasAutomatedIntermediateMasterRecovery").asBoolean();
        return recoversPrimary
                ? (recoversIntermediates ? "primary, intermediate" : "primary")
                : recoversIntermediates ? "intermediate" : "nothing";
    }

    /**
     * A recovery that began between the two reads has no label. The operator's command is then preferred to the analysis code, because the primary
     * may have been healthy.
     */
    private static String recoveryReason(JsonNode recovery) {
        return recovery.path("label").asText(firstNonEmpty(recovery.path("AnalysisEntry"), "CommandHint", "Analysis"));
    }

    private static String recoveryCost(JsonNode recovery) {
        return recovery.path("Cost").path("Verdict").asText("-").replace('_', ' ');
    }

    private static String recoveryState(JsonNode recovery) {
        if (recovery.path("RecoveryEndTimestamp").asText().isEmpty()) {
            return "running";
        }
        return recovery.path("IsSuccessful").asBoolean() ? "done" : "failed";
    }
}
