package io.quorate.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Formats a node's Raft status as a table. */
final class StatusTable {

    private static final List<String> HEADER = List.of(
            "NODE", "ADDRESS", "HTTP", "ROLE", "STATE", "LAST_CONTACT", "BEHIND", "PRIORITY", "VERSION", "LABELS");

    /** Labels that are left out of the LABELS column, because they have their own column or repeat the address. */
    private static final Set<String> OMITTED_LABELS = Set.of("address", "httpUri", "version", "hostname");

    private StatusTable() {}

    static String of(JsonNode status) {
        StringBuilder text = new StringBuilder();
        JsonNode log = status.path("log");
        text.append(String.format(
                Locale.ROOT,
                "Raft cluster %s, term %d, leader %s%nqueried node %s: %s, applied %d of %d, snapshot at %d%n%n",
                textOrDash(status.path("group")),
                status.path("term").asLong(),
                textOrDash(status.path("leader")),
                status.path("self").asText(),
                status.path("role").asText().toLowerCase(Locale.ROOT)
                        + (status.path("healthy").asBoolean() ? "" : ", not healthy"),
                log.path("appliedIndex").asLong(),
                log.path("lastIndex").asLong(),
                log.path("snapshotIndex").asLong()));
        JsonNode slowestAppendMillis = status.path("disk").path("slowestMillis");
        if (slowestAppendMillis.isNumber()) {
            text.append(String.format(
                    Locale.ROOT, "slow disk: an append to the log took %d ms%n%n", slowestAppendMillis.asLong()));
        }
        if (status.path("removed").isTextual()) {
            text.append(status.path("removed").asText()).append(String.format("%n%n"));
        } else if (!status.path("leader").isTextual() && !status.path("members").isEmpty()) {
            text.append(noLeaderMessage(status.path("members"))).append(String.format("%n%n"));
        }
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        status.path("members").forEach(member -> rows.add(row(member)));
        appendTable(text, rows);
        appendProblems(text, status);
        return text.toString();
    }

    private static void appendProblems(StringBuilder text, JsonNode status) {
        String self = status.path("self").asText();
        List<String> lines = new ArrayList<>();
        status.path("problems").forEach(problem -> lines.add(formatProblem(self, problem)));
        for (JsonNode member : status.path("members")) {
            String id = member.path("id").asText();
            if (!id.equals(self)) {
                member.path("problems").forEach(problem -> lines.add(formatProblem(id, problem)));
            }
        }
        if (status.path("survivableFailures").isNumber()) {
            lines.add("additional node failures that the Raft cluster can tolerate: "
                    + status.path("survivableFailures").asInt());
        }
        if (!lines.isEmpty()) {
            text.append(System.lineSeparator());
            lines.forEach(line -> text.append(line).append(System.lineSeparator()));
        }
    }

    private static String formatProblem(String node, JsonNode problem) {
        return Printable.escapeLine("node " + node + " fails "
                + problem.path("code").asText() + ": " + problem.path("message").asText());
    }

    private static String noLeaderMessage(JsonNode members) {
        int voters = 0;
        for (JsonNode member : members) {
            voters += member.path("voter").asBoolean() ? 1 : 0;
        }
        return "no leader: " + (voters / 2 + 1) + " of " + voters
                + " voters must be connected; start those that are down, or run raft recover if they are permanently lost";
    }

    private static List<String> row(JsonNode member) {
        return List.of(
                Printable.escapeLine(member.path("id").asText()),
                Printable.escapeLine(member.path("address").asText()),
                textOrDash(member.path("httpUri")),
                member.path("leads").asBoolean()
                        ? "leader"
                        : member.path("voter").asBoolean() ? "voter" : "learner",
                state(member),
                lastContact(member.path("lastContactMillis")),
                member.path("behind").isNumber() ? member.path("behind").asText() : "-",
                member.path("priority").asText(),
                textOrDash(member.path("version")),
                labels(member.path("labels")));
    }

    private static String state(JsonNode member) {
        if (!member.path("admitted").asBoolean()) {
            return "no contact";
        }
        return member.path("active").asBoolean() ? "active" : "silent";
    }

    /** The time since the leader's last contact with the member, to a tenth of a second. */
    private static String lastContact(JsonNode millis) {
        return millis.isNumber() ? String.format(Locale.ROOT, "%.1f s", millis.asLong() / 1000.0) : "-";
    }

    private static String labels(JsonNode labels) {
        List<String> visibleLabels = new ArrayList<>();
        for (Map.Entry<String, JsonNode> label : labels.properties()) {
            if (!OMITTED_LABELS.contains(label.getKey())) {
                visibleLabels.add(Printable.escapeLine(
                        label.getKey() + "=" + label.getValue().asText()));
            }
        }
        return orDash(String.join(" ", visibleLabels));
    }

    private static void appendTable(StringBuilder text, List<List<String>> rows) {
        for (List<String> row : rows) {
            for (int column = 0; column < row.size(); column++) {
                int columnIndex = column;
                int width = rows.stream()
                        .mapToInt(otherRow -> otherRow.get(columnIndex).length())
                        .max()
                        .orElse(0);
                boolean isLast = column == row.size() - 1;
                text.append(isLast ? row.get(column) : String.format("%-" + (width + 2) + "s", row.get(column)));
            }
            text.append(System.lineSeparator());
        }
    }

    private static String textOrDash(JsonNode text) {
        return text.isTextual() ? orDash(Printable.escapeLine(text.asText())) : "-";
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
