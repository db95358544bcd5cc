package io.quorate.config;

import io.quorate.config.keys.Area;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.KeyType;
import io.quorate.config.keys.Status;
import io.quorate.model.Secret;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Generates the tables of docs/reference/configuration.md, one for each area. */
public final class ReferenceTable {

    private ReferenceTable() {}

    /** Returns the page's Markdown from the first area heading to the end. */
    public static String markdown() {
        return Catalogue.areas().stream().map(ReferenceTable::areaTable).collect(Collectors.joining("\n"));
    }

    private static String areaTable(Area area) {
        return "### " + area.title() + "\n\n"
                + "| Key | Type | Default | Supported | Change | Origin | Description |\n"
                + "| --- | --- | --- | --- | --- | --- | --- |\n"
                + area.keys().stream().map(ReferenceTable::row).collect(Collectors.joining());
    }

    private static String row(Key<?> key) {
        String reloadLabel = key.isImplemented() ? key.reload().label() : "";
        return "| `" + key.name() + "` | " + key.type().label() + " | " + defaultText(key) + " | "
                + key.status().label() + " | " + reloadLabel + " | "
                + key.origin().label() + " | " + description(key)
                + " |\n";
    }

    private static String defaultText(Key<?> key) {
        if (key.aliasTarget().isPresent()) {
            return "";
        }
        return valueText(key.defaultValue())
                + key.derivedDefault()
                        .map(derived -> "; " + valueText(derived.value()) + " " + derived.condition())
                        .orElse("");
    }

    private static String valueText(Object value) {
        if (value instanceof Secret) {
            return "`\"\"`";
        }
        if (value instanceof String text) {
            return "`\"" + text + "\"`";
        }
        if (value instanceof List<?> list) {
            return "`" + list.stream().map(item -> "\"" + item + "\"").collect(Collectors.joining(", ", "[", "]"))
                    + "`";
        }
        return value instanceof Map<?, ?> ? "`{}`" : "`" + value + "`";
    }

    private static String description(Key<?> key) {
        String text = key.description();
        if (key.type() == KeyType.WORD) {
            text += " Allowed values: "
                    + key.allowedWords().stream()
                            .map(word -> "`\"" + word + "\"`")
                            .collect(Collectors.joining(", ")) + ".";
        }
        if (key.status() instanceof Status.NoEffect noEffect) {
            text += " Quorate ignores this key. " + noEffect.reason();
        }
        if (key.status() instanceof Status.Unsupported unsupported) {
            text += " " + unsupported.reason();
        }
        return text.replace("|", "\\|");
    }
}
