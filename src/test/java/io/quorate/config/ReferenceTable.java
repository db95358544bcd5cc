package io.quorate.config;

import io.quorate.config.keys.Area;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.KeyType;
import io.quorate.config.keys.Origin;
import io.quorate.config.keys.Reload;
import io.quorate.config.keys.Status;
import io.quorate.model.Secret;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the tables of docs/reference/configuration.md, one for each area. */
public final class ReferenceTable {

    private static final Set<KeyType> TYPES_SHOWN_BY_DEFAULT =
            EnumSet.of(KeyType.FLAG, KeyType.INTEGER, KeyType.NUMBER, KeyType.TEXT, KeyType.WORD, KeyType.MAPPING);

    private ReferenceTable() {}

    /** Returns the page's Markdown from the first area heading to the end. */
    public static String markdown() {
        String areas = Catalogue.areas().stream()
                .filter(area ->
                        area.keys().stream().anyMatch(key -> reasonToIgnore(key).isEmpty()))
                .map(area -> "### " + area.title() + "\n" + workingKeys(area) + aliases(area) + "\n")
                .collect(Collectors.joining());
        return areas + "### Ignored keys\n" + ignoredKeys();
    }

    private static String workingKeys(Area area) {
        return table(
                "| Key | Default | Notes | Description |\n|---|---|---|---|\n",
                area.keys().stream()
                        .filter(key -> reasonToIgnore(key).isEmpty()
                                && key.aliasTarget().isEmpty())
                        .map(key -> row(List.of(name(key), defaultText(key), notes(key), description(key)))));
    }

    private static String aliases(Area area) {
        return table(
                "| Key | Origin | Alias of |\n|---|---|---|\n",
                area.keys().stream()
                        .filter(key -> key.aliasTarget().isPresent())
                        .map(key -> row(List.of(
                                name(key),
                                key.origin().label(),
                                key.description().replaceFirst("^Alias of (`\\w+`)(\\.$)?", "$1")))));
    }

    /** Keys with the same status, origin and reason share a row. */
    private static String ignoredKeys() {
        Map<List<String>, List<String>> namesByCells = new LinkedHashMap<>();
        for (Key<?> key :
                Catalogue.areas().stream().flatMap(area -> area.keys().stream()).toList()) {
            reasonToIgnore(key)
                    .map(reason -> List.of(key.status().label(), key.origin().label(), reason))
                    .ifPresent(cells -> namesByCells
                            .computeIfAbsent(cells, _ -> new ArrayList<>())
                            .add(name(key)));
        }
        return table(
                "| Keys | Status | Origin | Reason |\n|---|---|---|---|\n",
                namesByCells.entrySet().stream()
                        .map(group -> "| " + String.join(", ", group.getValue()) + " " + row(group.getKey())));
    }

    private static Optional<String> reasonToIgnore(Key<?> key) {
        return switch (key.status()) {
            case Status.NoEffect(String reason) -> Optional.of(reason);
            case Status.Unsupported(String reason) -> Optional.of(reason);
            case Status.Implemented _, Status.Alias _ -> Optional.empty();
        };
    }

    private static String table(String header, Stream<String> rows) {
        String body = rows.collect(Collectors.joining());
        return body.isEmpty() ? "" : "\n" + header + body;
    }

    private static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String name(Key<?> key) {
        return "`" + key.name() + "`";
    }

    /** The page's introduction says what holds for a key without notes. */
    private static String notes(Key<?> key) {
        List<String> notes = new ArrayList<>();
        if (key.isImplemented() && !TYPES_SHOWN_BY_DEFAULT.contains(key.type())) {
            notes.add(key.type().label());
        }
        if (key.isImplemented() && key.reload() == Reload.RESTART) {
            notes.add(key.reload().label());
        }
        if (key.origin() != Origin.OPENARK) {
            notes.add(key.origin().label());
        }
        return String.join(", ", notes);
    }

    private static String defaultText(Key<?> key) {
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

    private static boolean isDescribed(Key<?> key, String word) {
        return key.description().replace("\"", "").contains("`" + word + "`");
    }

    private static String description(Key<?> key) {
        String text = key.description();
        if (key.type() == KeyType.WORD && !key.allowedWords().stream().allMatch(word -> isDescribed(key, word))) {
            text += " Allowed values: "
                    + key.allowedWords().stream()
                            .map(word -> "`\"" + word + "\"`")
                            .collect(Collectors.joining(", ")) + ".";
        }
        return text.replace("|", "\\|");
    }
}
