package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.Secret;
import io.quorate.settings.Catalogue;
import io.quorate.settings.Key;
import io.quorate.settings.KeyType;
import io.quorate.settings.Origin;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.Status;
import io.quorate.text.Suggestion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Merges configuration files. A later file replaces single values and lists, and adds to objects. {@code null} keeps a
 * single value and empties a list or object. Different files may use different aliases of a key; within one file, the
 * aliases must agree.
 */
final class ConfigMerger {

    private static final String BLOCK_MINUTES = "RecoveryPeriodBlockMinutes";
    private static final int SECONDS_PER_MINUTE = 60;

    private final ValueReader reader;
    private final Findings findings;
    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Map<String, ConfigLocation> locations = new TreeMap<>();

    private boolean isHam4db;

    ConfigMerger(ValueReader reader, Findings findings) {
        this.reader = reader;
        this.findings = findings;
    }

    /** The merged result of all files added so far. */
    Configuration merged() {
        Configuration defaults = Configuration.defaults();
        return (isHam4db ? defaults.with(ProcessKeys.API_DIALECT, "ham4db") : defaults).withGiven(values, locations);
    }

    /** A value from a file, with the key or alias under which the file gives it. */
    private record Given(Key<?> key, Object value, ConfigLocation location) {

        /** Whether this is the zero value that orchestrator and ham4db treat as unset. */
        boolean isUnset() {
            return value.equals("") || value.equals(0) || value.equals(Secret.NONE);
        }
    }

    void add(SourceFile file) {
        Map<String, List<Given>> byTarget = new LinkedHashMap<>();
        for (SourceFile.Entry entry : lastOfEach(file)) {
            known(entry)
                    .filter(key -> !(key.status() instanceof Status.NoEffect))
                    .ifPresent(key -> read(key, entry)
                            .ifPresent(given -> byTarget.computeIfAbsent(
                                            key.target().orElse(key.name()), target -> new ArrayList<>())
                                    .add(given)));
        }
        byTarget.forEach(this::combine);
    }

    /** If a file has the same key twice, the last value is used, as in orchestrator and ham4db. */
    private List<SourceFile.Entry> lastOfEach(SourceFile file) {
        Map<String, SourceFile.Entry> last = new LinkedHashMap<>();
        for (SourceFile.Entry entry : file.entries()) {
            if (isComment(entry.name())) {
                continue;
            }
            String name =
                    Catalogue.findIgnoringCase(entry.name()).map(Key::name).orElse(entry.name());
            SourceFile.Entry earlier = last.put(name, entry);
            if (earlier != null) {
                findings.warning(
                        Optional.of(earlier.location()),
                        name,
                        name + " is given again at line " + entry.location().line() + "; the last value is used");
            }
        }
        return List.copyOf(last.values());
    }

    /** Keys with these prefixes are a common way to write comments in plain JSON. */
    private static boolean isComment(String name) {
        return name.startsWith("_") || name.startsWith("//") || name.startsWith("#");
    }

    private Optional<Key<?>> known(SourceFile.Entry entry) {
        String name = entry.name();
        Optional<ConfigLocation> location = Optional.of(entry.location());
        Optional<Key<?>> known = Catalogue.findIgnoringCase(name);
        if (known.isEmpty()) {
            findings.warning(
                    location,
                    name,
                    "unknown key " + name
                            + nearestKey(name)
                                    .map(near -> "; did you mean " + near + "?")
                                    .orElse("; it has no effect"));
            return known;
        }
        Key<?> key = known.get();
        isHam4db |= key.origin() == Origin.HAM4DB
                || String.valueOf(entry.location().file().getFileName()).startsWith("ham4db");
        if (!key.name().equals(name) && !(key.status() instanceof Status.NoEffect)) {
            findings.warning(location, key.name(), name + " is read as " + key.name() + "; use that spelling");
        }
        if (key.status() instanceof Status.NoEffect noEffect) {
            findings.note(location, key.name(), key.name() + " has no effect. " + noEffect.reason());
        }
        key.target().ifPresent(target -> findings.note(location, target, key.name() + " is an alias of " + target));
        return known;
    }

    private Optional<Given> read(Key<?> key, SourceFile.Entry entry) {
        JsonNode node = entry.value();
        if (!node.isNull()) {
            return reader.read(key, entry).map(value -> new Given(key, value, entry.location()));
        }
        if (key.type().isList()) {
            return Optional.of(new Given(key, List.of(), entry.location()));
        }
        return key.type() == KeyType.MAPPING
                ? Optional.of(new Given(key, Map.of(), entry.location()))
                : Optional.empty();
    }

    private void combine(String target, List<Given> names) {
        List<Given> significant = significant(names);
        if (significant.isEmpty()) {
            return;
        }
        Given first = significant.get(0);
        boolean agree = significant.stream().allMatch(given -> given.value().equals(first.value()));
        if (agree) {
            seconds(first).ifPresent(value -> put(target, value, first.location()));
        } else if (significant.stream()
                .allMatch(given ->
                        given.key().type() == KeyType.FLAG && given.key().origin() == Origin.OPENARK)) {
            findings.warning(
                    Optional.of(first.location()),
                    target,
                    contradiction(significant) + ". Using true, as orchestrator does");
            put(target, true, first.location());
        } else {
            findings.error(Optional.of(first.location()), target, contradiction(significant));
        }
    }

    /**
     * Selects the values that count when one file sets a key under several of its names. An alias with an empty or zero
     * value is dropped. {@code RecoveryPeriodBlockMinutes} is dropped if {@code RecoveryPeriodBlockSeconds} is also
     * set.
     */
    private static List<Given> significant(List<Given> names) {
        List<Given> significant = names.stream()
                .filter(given -> given.key().target().isEmpty() || !given.isUnset())
                .toList();
        boolean hasAlias =
                significant.stream().anyMatch(given -> given.key().target().isPresent());
        if (hasAlias && significant.size() > 1) {
            significant = significant.stream().filter(given -> !given.isUnset()).toList();
        }
        return significant.size() > 1
                ? significant.stream()
                        .filter(given -> !given.key().name().equals(BLOCK_MINUTES))
                        .toList()
                : significant;
    }

    private static String contradiction(List<Given> names) {
        String listed = names.stream()
                .map(given -> given.key().name() + " (line " + given.location().line() + ") is "
                        + (given.key().isSecret() ? "a secret value" : quoted(given.value())))
                .collect(Collectors.joining(", "));
        return listed + ": these are aliases of the same key; keep only one";
    }

    private static String quoted(Object value) {
        return value instanceof String ? '"' + value.toString() + '"' : value.toString();
    }

    private Optional<Object> seconds(Given given) {
        if (!given.key().name().equals(BLOCK_MINUTES)) {
            return Optional.of(given.value());
        }
        long seconds = (long) (Integer) given.value() * SECONDS_PER_MINUTE;
        if (Math.abs(seconds) > Integer.MAX_VALUE) {
            findings.error(
                    Optional.of(given.location()),
                    BLOCK_MINUTES,
                    BLOCK_MINUTES + " is " + given.value() + ": too large");
            return Optional.empty();
        }
        return Optional.of((int) seconds);
    }

    private void put(String name, Object value, ConfigLocation location) {
        values.merge(name, value, ConfigMerger::combined);
        locations.put(name, location);
    }

    /**
     * Combines the values that two files give for the same key: JSON objects are merged, and any other value is
     * replaced by the later value. An empty later object clears the earlier object, because merging it would have no
     * effect.
     */
    private static Object combined(Object earlier, Object later) {
        if (earlier instanceof Map<?, ?> first && later instanceof Map<?, ?> second && !second.isEmpty()) {
            Map<Object, Object> both = new LinkedHashMap<>(first);
            both.putAll(second);
            return Collections.unmodifiableMap(both);
        }
        return later;
    }

    static Optional<String> nearestKey(String name) {
        return Suggestion.nearest(
                name, Catalogue.keys().stream().map(Key::name).toList(), Math.max(2, name.length() / 4));
    }
}
