package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.Style.Tone;
import io.quorate.client.Call;
import java.util.ArrayList;
import java.util.List;

/** Parses the arguments after {@code policy CLUSTER}, and prints a policy. */
final class PolicyArguments {

    private static final String USAGE = "policy CLUSTER, policy CLUSTER set NAME=VALUE…, or policy CLUSTER unset NAME…";

    private PolicyArguments() {}

    /**
     * Returns the call that reads the policy if there are no arguments, and otherwise the call that makes the change
     * they describe.
     */
    static Call call(String path, List<String> arguments, boolean isDryRun) {
        if (arguments.isEmpty()) {
            return Call.read(path);
        }
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        List<String> settingArguments = arguments.subList(1, arguments.size());
        switch (arguments.get(0)) {
            case "set" -> settingArguments.forEach(argument -> addSetting(settings, argument));
            case "unset" -> settingArguments.forEach(settings::putNull);
            default -> throw new UsageError("policy: unknown action '" + arguments.get(0) + "'. Expected " + USAGE);
        }
        if (settings.isEmpty()) {
            throw new UsageError("policy: " + arguments.get(0) + " needs a setting. Expected " + USAGE);
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("settings", settings);
        return Call.patch(isDryRun ? path + "?dryRun=true" : path, body);
    }

    private static void addSetting(ObjectNode settings, String argument) {
        int equalsIndex = argument.indexOf('=');
        if (equalsIndex <= 0 || equalsIndex == argument.length() - 1) {
            throw new UsageError("policy: '" + argument + "' is not NAME=VALUE; to remove a setting, use unset NAME");
        }
        settings.put(argument.substring(0, equalsIndex), argument.substring(equalsIndex + 1));
    }

    /** One line per setting, with its name, value and origin. */
    static List<String> lines(JsonNode policy, Style style) {
        List<String> lines = new ArrayList<>();
        for (JsonNode setting : policy.path("settings")) {
            String value = setting.path("value").asText();
            String line = String.format(
                    "%-25s %-12s %s",
                    setting.path("name").asText(), value.isEmpty() ? "-" : value, describeOrigin(setting));
            lines.add(setting.path("source").asText().equals("cluster") ? style.paint(line, Tone.BOLD) : line);
        }
        return lines;
    }

    private static String describeOrigin(JsonNode setting) {
        return switch (setting.path("source").asText()) {
            case "cluster" -> "set for this cluster";
            case "configuration" -> setting.path("keys").path(0).asText();
            default -> "default";
        };
    }
}
