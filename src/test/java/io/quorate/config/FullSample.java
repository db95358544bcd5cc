package io.quorate.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.config.keys.Area;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.Reload;
import io.quorate.config.keys.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Generates the full sample file, which has every key with its default and a description. */
public final class FullSample {

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int MAX_COMMENT_WIDTH = 110;
    private static final String HEADER = """
            // Every key with its default, as a comment: a stated value counts as your choice. Start from one of the
            // smaller samples in this directory and copy the keys you need. See also docs/reference/configuration.md.
            //
            // In any string, ${NAME} and ${env:NAME:-default} expand to an environment variable, and
            // ${file:/path} to the content of a file. Comments and trailing commas are allowed.
            {
            """;

    private FullSample() {}

    /** The text of {@code conf/quorate-full.conf.json}. */
    public static String text() {
        return withEveryKeyStated().replaceAll("(?m)^  \"", "  // \"");
    }

    static String withEveryKeyStated() {
        StringBuilder text = new StringBuilder(HEADER);
        for (Area area : Catalogue.areas()) {
            List<Key<?>> keysWithDefaults =
                    area.keys().stream().filter(Key::isNeitherAliasNorObsolete).toList();
            List<Key<?>> commentOnlyKeys = area.keys().stream()
                    .filter(key -> !key.isNeitherAliasNorObsolete())
                    .toList();
            text.append("\n  // ---- ").append(area.title()).append(" ----\n");
            keysWithDefaults.forEach(key -> appendKeyWithDefault(text, key));
            commentOnlyKeys.forEach(key -> appendKeyAsComment(text, key));
        }
        return text.append("}\n").toString();
    }

    private static void appendKeyWithDefault(StringBuilder text, Key<?> key) {
        text.append('\n');
        wrapLines(explanation(key))
                .forEach(line -> text.append("  // ").append(line).append('\n'));
        text.append("  \"")
                .append(key.name())
                .append("\": ")
                .append(defaultValueAsJson(key))
                .append(",\n");
    }

    private static String explanation(Key<?> key) {
        String text = key.description().replace("](", "](../docs/reference/").replace("reference/../", "");
        if (key.status() instanceof Status.Unsupported unsupported) {
            text += " Unsupported: " + unsupported.reason();
        }
        text += key.derivedDefault()
                .map(derived -> " The default is `" + derived.value() + "` " + derived.condition() + ".")
                .orElse("");
        return key.reload() == Reload.RESTART ? text + " Requires a restart." : text;
    }

    private static void appendKeyAsComment(StringBuilder text, Key<?> key) {
        String reason = key.status() instanceof Status.NoEffect noEffect
                ? "No effect. " + noEffect.reason()
                : key.description();
        wrapLines("(" + key.name() + ") " + reason)
                .forEach(line -> text.append("  // ").append(line).append('\n'));
    }

    private static String defaultValueAsJson(Key<?> key) {
        Object value = key.isSecret() ? "" : key.defaultValue();
        if (value instanceof List<?> list && list.isEmpty()) {
            return "[]";
        }
        if (value instanceof Map<?, ?> map && map.isEmpty()) {
            return "{}";
        }
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(key.name() + " has a default that cannot be written as JSON", e);
        }
    }

    private static List<String> wrapLines(String text) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ")) {
            if (line.length() > 0 && line.length() + 1 + word.length() > MAX_COMMENT_WIDTH) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }
}
