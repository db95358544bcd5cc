package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.quorate.client.Answer;
import io.quorate.client.JsonTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Prints responses in the text formats that {@code commands.txt} names. Scripts parse this output. */
final class PlainOutput {

    // The values of ReplicationSQLThreadState and ReplicationIOThreadState.
    private static final int THREAD_STOPPED = 0;
    private static final int THREAD_RUNNING = 1;

    private PlainOutput() {}

    /**
     * @param format a format from {@code commands.txt}; a capitalized format is the name of a JSON field
     * @param pattern the regular expression for the format {@code matching-keys}
     */
    static List<String> lines(String format, Answer response, String pattern) {
        JsonNode value = response.value();
        if (Character.isUpperCase(format.charAt(0))) {
            return List.of(value.path(format).asText());
        }
        return switch (format) {
            case "nothing" -> List.of();
            case "document" -> List.of(singleLineJson(response.document()));
            case "json" -> List.of(JsonTree.indented(value));
            case "json-line" -> List.of(singleLineJson(value));
            case "text" -> text(value);
            case "text-if-any" -> value.asText().isEmpty() ? List.of() : text(value);
            case "leader" -> leader(value);
            case "cleared" -> List.of("hostname resolve cache cleared");
            case "key" -> List.of(key(value));
            case "source" -> List.of(key(value.path("MasterKey")));
            // A pair is REPLICA<SOURCE.
            case "pair" -> List.of(key(value) + "<" + key(value.path("MasterKey")));
            case "source-if-any" ->
                value.path("MasterKey").path("Hostname").asText().isEmpty()
                        ? List.of()
                        : List.of(key(value.path("MasterKey")));
            // "place" means binlog coordinates. The message holds the coordinates, and the value the entry's text.
            case "place-and-text" -> List.of(response.message() + ":" + value.asText());
            case "acknowledged" ->
                List.of(response.message().replaceAll("\\D*(\\d+).*", "$1") + " recoveries acknowledged");
            case "sentence" -> List.of("OK: " + response.message());
            case "successor" -> List.of(key(value.path("SuccessorKey")));
            case "if-true" -> response.message().contains("true") ? List.of(key(value)) : List.of();
            case "if-replicating" -> areBothThreadsInState(value, THREAD_RUNNING) ? List.of(key(value)) : List.of();
            case "if-stopped" -> areBothThreadsInState(value, THREAD_STOPPED) ? List.of(key(value)) : List.of();
            default -> listLines(format, value, pattern);
        };
    }

    private static List<String> listLines(String format, JsonNode value, String pattern) {
        return switch (format) {
            // Some of orchestrator's endpoints return a single key instead of a list.
            case "keys" -> value.isObject() ? List.of(key(value)) : keys(value, any -> true);
            case "broken-keys" -> keys(value, PlainOutput::isBroken);
            case "running-keys" -> keys(value, server -> areBothThreadsInState(server, THREAD_RUNNING));
            case "lost-keys" ->
                keys(value, server -> server.path("DowntimeReason").asText().equals("lost-in-recovery"));
            case "matching-keys" -> keys(value, keyMatches(pattern));
            case "lines" -> mapElements(value, JsonNode::asText);
            case "cluster-names" ->
                mapElements(value, cluster -> cluster.path("ClusterName").asText());
            case "cluster-aliases" ->
                mapElements(
                        value,
                        cluster -> cluster.path("ClusterName").asText() + ","
                                + cluster.path("ClusterAlias").asText());
            case "key-values" ->
                mapElements(
                        value,
                        pair -> pair.path("Key").asText() + ":"
                                + pair.path("Value").asText());
            case "rules" ->
                mapElements(
                        value,
                        rule -> key(rule) + " " + rule.path("PromotionRule").asText());
            case "cluster-aliases-tabbed" ->
                mapElements(
                        value,
                        cluster -> cluster.path("ClusterName").asText() + "\t"
                                + cluster.path("ClusterAlias").asText());
            case "pairs" -> mapElements(value, server -> key(server) + "<" + key(server.path("MasterKey")));
            case "analysis" -> mapElements(value, PlainOutput::formatAnalysis);
            case "analysis-all" -> allAnalyses(value);
            case "dominant-dc" ->
                mostFrequent(
                        mapElements(value, server -> server.path("DataCenter").asText()));
            default -> otherListLines(format, value);
        };
    }

    private static List<String> otherListLines(String format, JsonNode value) {
        return switch (format) {
            case "resolved" -> resolvedHostnames(value);
            case "unresolved" ->
                mapElements(
                        value,
                        hostname -> hostname.path("Hostname").asText() + " "
                                + hostname.path("UnresolvedHostname").asText());
            case "recoveries" ->
                mapElements(
                        value,
                        recovery -> recovery.path("RecoveryStartTimestamp").asText() + " "
                                + recovery.path("UID").asText() + " "
                                + key(recovery.path("AnalysisEntry").path("AnalyzedInstanceKey")) + " "
                                + recovery.path("AnalysisEntry")
                                        .path("Analysis")
                                        .asText() + " "
                                + (recovery.path("IsSuccessful").asBoolean()
                                        ? key(recovery.path("SuccessorKey"))
                                        : "-"));
            case "steps" ->
                mapElements(
                        value,
                        step -> step.path("AuditAt").asText() + " "
                                + step.path("Message").asText());
            // In this output, "leads" marks the Raft leader and "learns" marks a non-voting member (learner).
            case "members" ->
                mapElements(
                        value.path("members"),
                        member -> member.path("address").asText()
                                + (member.path("leads").asBoolean()
                                        ? " leads"
                                        : member.path("voter").asBoolean() ? "" : " learns"));
            case "sql" -> TransactionText.lines(value);
            case "fences" ->
                mapElements(
                        value.path("items"),
                        fence -> fence.path("instance").asText()
                                + (fence.path("isConfirmed").asBoolean() ? " confirmed" : " pending") + " primary="
                                + fence.path("primary").asText());
            case "discarded" ->
                mapElements(
                        value.path("items"),
                        discard -> String.join(
                                "\t",
                                discard.path("startedAt").asText(),
                                discard.path("instance").asText(),
                                discard.path("method").asText(),
                                discard.path("state").asText(),
                                discard.path("gtids").asText(),
                                discard.path("keptGtids").asText(),
                                discard.path("exportNode").asText("-"),
                                discard.path("exportFile").asText("-")));
            case "quarantined" ->
                mapElements(
                        value.path("items"),
                        server -> server.path("instance").asText() + " "
                                + server.path("transactions").asText());
            case "pool-members" ->
                mapElements(
                        value,
                        member -> String.join(
                                "\t",
                                member.path("ClusterName").asText(),
                                member.path("ClusterAlias").asText(),
                                member.path("Pool").asText(),
                                key(member)));
            case "nodes" ->
                mapElements(
                        value.path("AvailableNodes"),
                        node -> node.path("Hostname").asText());
            default -> throw new IllegalStateException("commands.txt names an unknown output format: " + format);
        };
    }

    private static List<String> mapElements(JsonNode list, java.util.function.Function<JsonNode, String> formatter) {
        List<String> lines = new ArrayList<>();
        for (JsonNode element : list) {
            lines.add(formatter.apply(element));
        }
        return lines;
    }

    private static List<String> keys(JsonNode list, Predicate<JsonNode> filter) {
        List<String> keys = new ArrayList<>();
        for (JsonNode element : list) {
            if (filter.test(element)) {
                keys.add(key(element));
            }
        }
        return keys;
    }

    /**
     * Returns the {@code host:port} of a server object or a key object, or {@code :0} if the object has no host and
     * port.
     */
    static String key(JsonNode node) {
        JsonNode key = node.has("Key") ? node.path("Key") : node;
        return key.path("Hostname").asText() + ":" + key.path("Port").asInt();
    }

    /** Prints JSON on one line, with a space wherever indented JSON has a line break, as orchestrator-client does. */
    static String singleLineJson(JsonNode value) {
        if (!value.isContainerNode() || value.isEmpty()) {
            return JsonTree.text(value);
        }
        List<String> parts = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(element -> parts.add(singleLineJson(element)));
            return "[ " + String.join(", ", parts) + " ]";
        }
        value.properties()
                .forEach(field -> parts.add(
                        JsonTree.text(TextNode.valueOf(field.getKey())) + ": " + singleLineJson(field.getValue())));
        return "{ " + String.join(", ", parts) + " }";
    }

    private static List<String> text(JsonNode value) {
        if (value.isNull() || value.isMissingNode()) {
            return List.of();
        }
        return List.of(value.isValueNode() ? value.asText() : JsonTree.text(value));
    }

    private static List<String> leader(JsonNode value) {
        if (value.asText().isEmpty()) {
            throw new CommandFailedException(
                    "Cannot determine the leader: the queried node does not know of any leader");
        }
        return text(value);
    }

    private static boolean areBothThreadsInState(JsonNode server, int state) {
        return server.path("ReplicationSQLThreadState").asInt(-1) == state
                && server.path("ReplicationIOThreadState").asInt(-1) == state;
    }

    private static boolean isBroken(JsonNode server) {
        boolean hasError = !server.path("LastSQLError").asText().isEmpty()
                || !server.path("LastIOError").asText().isEmpty();
        return hasError && !areBothThreadsInState(server, THREAD_RUNNING);
    }

    private static Predicate<JsonNode> keyMatches(String pattern) {
        try {
            Pattern compiledPattern = Pattern.compile(pattern);
            return server -> compiledPattern.matcher(key(server)).find();
        } catch (PatternSyntaxException e) {
            throw new UsageError("--pattern " + pattern + ": " + e.getDescription());
        }
    }

    private static String formatAnalysis(JsonNode entry) {
        String code = entry.path("Analysis").asText();
        return key(entry.path("AnalyzedInstanceKey")) + " (cluster "
                + entry.path("ClusterDetails").path("ClusterName").asText() + "): "
                + (code.equals("NoProblem")
                        ? entry.path("StructureAnalysis").path(0).asText()
                        : code);
    }

    /** Lists all analysis codes of each server that is not downtimed. */
    private static List<String> allAnalyses(JsonNode entries) {
        List<String> lines = new ArrayList<>();
        for (JsonNode entry : entries) {
            List<String> codes = new ArrayList<>();
            String code = entry.path("Analysis").asText();
            if (!code.equals("NoProblem")) {
                codes.add(code);
            }
            entry.path("StructureAnalysis").forEach(warning -> codes.add(warning.asText()));
            if (!entry.path("IsDowntimed").asBoolean()) {
                lines.add(key(entry.path("AnalyzedInstanceKey")) + " (cluster "
                        + entry.path("ClusterDetails").path("ClusterName").asText() + "): " + String.join(", ", codes));
            }
        }
        return lines;
    }

    private static List<String> resolvedHostnames(JsonNode cache) {
        List<String> lines = new ArrayList<>();
        cache.properties()
                .forEach(hostname -> lines.add(hostname.getKey() + " "
                        + hostname.getValue().path("Object").asText()));
        return lines;
    }

    /** Returns the most frequent word, or an empty list for empty input. Ties are broken alphabetically. */
    private static List<String> mostFrequent(List<String> words) {
        String mostFrequentWord = "";
        int highestCount = 0;
        for (String word : words) {
            int count = java.util.Collections.frequency(words, word);
            if (count > highestCount || (count == highestCount && word.compareTo(mostFrequentWord) < 0)) {
                mostFrequentWord = word;
                highestCount = count;
            }
        }
        return highestCount == 0 ? List.of() : List.of(mostFrequentWord);
    }
}
