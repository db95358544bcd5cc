package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.Call;
import java.util.ArrayList;
import java.util.List;

/** The words behind {@code policy CLUSTER}, and what is printed of a policy. */
final class PolicyWords {

    private static final String EXPECTED =
            "policy CLUSTER, policy CLUSTER set NAME=VALUE…, or policy CLUSTER unset NAME…";

    private PolicyWords() {}

    /** The question, or the change that the words ask for. */
    static Call call(String path, List<String> words, boolean isDryRun) {
        if (words.isEmpty()) {
            return Call.read(path);
        }
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "set" -> rest.forEach(word -> set(settings, word));
            case "unset" -> rest.forEach(settings::putNull);
            default -> throw new UsageError("policy: unknown action '" + words.get(0) + "'. Expected " + EXPECTED);
        }
        if (settings.isEmpty()) {
            throw new UsageError("policy: " + words.get(0) + " needs a setting. Expected " + EXPECTED);
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("settings", settings);
        return Call.patch(isDryRun ? path + "?dryRun=true" : path, body);
    }

    private static void set(ObjectNode settings, String word) {
        int equals = word.indexOf('=');
        if (equals <= 0 || equals == word.length() - 1) {
            throw new UsageError("policy: '" + word + "' is not NAME=VALUE; unset NAME removes a setting");
        }
        settings.put(word.substring(0, equals), word.substring(equals + 1));
    }

    /** A line for each setting: name, value, and who says so. */
    static List<String> lines(JsonNode policy, Style style) {
        List<String> lines = new ArrayList<>();
        for (JsonNode setting : policy.path("settings")) {
            String value = setting.path("value").asText();
            String line = String.format(
                    "%-25s %-12s %s", setting.path("name").asText(), value.isEmpty() ? "-" : value, source(setting));
            lines.add(setting.path("source").asText().equals("cluster") ? style.paint(line, Tone.BOLD) : line);
        }
        return lines;
    }

    private static String source(JsonNode setting) {
        return switch (setting.path("source").asText()) {
            case "cluster" -> "set for this cluster";
            case "configuration" -> setting.path("keys").path(0).asText();
            default -> "default";
        };
    }
}
