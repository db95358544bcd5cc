package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.text.Suggestion;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.KeyType;
import io.quorate.config.keys.Origin;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.Status;
import io.quorate.model.Secret;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Merges configuration files. A later file replaces scalar values and lists, and adds fields to objects. A JSON
 * {@code null} leaves an earlier scalar value unchanged, but empties a list or object. Different files may use
 * different aliases of a key; within one file, all aliases of a key must have the same value.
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
        return (isHam4db ? defaults.with(ProcessKeys.API_DIALECT, "ham4db") : defaults).withExplicit(values, locations);
    }

    /** A value from a file, with the key or alias under which the file gives it. */
    private record ConfiguredValue(Key<?> key, Object value, ConfigLocation location) {

        /** Whether this is the zero value that orchestrator and ham4db treat as unset. */
        boolean isUnset() {
            return value.equals("") || value.equals(0) || value.equals(Secret.NONE);
        }
    }

    void add(SourceFile file) {
        Map<String, List<ConfiguredValue>> valuesByCanonicalKey = new LinkedHashMap<>();
        for (SourceFile.Entry entry : lastEntryPerKey(file)) {
            lookUpKey(entry)
                    .filter(key -> !(key.status() instanceof Status.NoEffect))
                    .ifPresent(key -> read(key, entry)
                            .ifPresent(configuredValue -> valuesByCanonicalKey
                                    .computeIfAbsent(
                                            key.aliasTarget().orElse(key.name()), canonicalKey -> new ArrayList<>())
                                    .add(configuredValue)));
        }
        valuesByCanonicalKey.forEach(this::resolveAliases);
    }

    /** A key with two values is an error, because the one that is dropped may be a protection. */
    private List<SourceFile.Entry> lastEntryPerKey(SourceFile file) {
        Map<String, SourceFile.Entry> lastEntries = new LinkedHashMap<>();
        for (SourceFile.Entry entry : file.entries()) {
            if (isComment(entry.name())) {
                continue;
            }
            String name =
                    Catalogue.findIgnoringCase(entry.name()).map(Key::name).orElse(entry.name());
            SourceFile.Entry earlier = lastEntries.put(name, entry);
            if (earlier != null) {
                Optional<ConfigLocation> location = Optional.of(earlier.location());
                String repetition =
                        name + " is given again at line " + entry.location().line();
                if (earlier.value().equals(entry.value())) {
                    findings.warning(location, name, repetition);
                } else {
                    findings.error(location, name, repetition + " with another value; keep only one");
                }
            }
        }
        return List.copyOf(lastEntries.values());
    }

    /** Keys with these prefixes are a common way to write comments in plain JSON. */
    private static boolean isComment(String name) {
        return name.startsWith("_") || name.startsWith("//") || name.startsWith("#");
    }

    private Optional<Key<?>> lookUpKey(SourceFile.Entry entry) {
        String name = entry.name();
        Optional<ConfigLocation> location = Optional.of(entry.location());
        Optional<Key<?>> knownKey = Catalogue.findIgnoringCase(name);
        if (knownKey.isEmpty()) {
            reportUnknownKey(name, location);
            return knownKey;
        }
        Key<?> key = knownKey.get();
        isHam4db |= key.origin() == Origin.HAM4DB
                || String.valueOf(entry.location().file().getFileName()).startsWith("ham4db");
        if (!key.name().equals(name) && !(key.status() instanceof Status.NoEffect)) {
            findings.warning(location, key.name(), name + " is read as " + key.name() + "; use that spelling");
        }
        if (key.status() instanceof Status.NoEffect noEffect) {
            if (key.origin() == Origin.QUORATE && entry.value().asText().equals("false")) {
                findings.error(
                        location, key.name(), key.name() + " cannot be turned off; remove it. " + noEffect.reason());
            } else {
                findings.note(location, key.name(), key.name() + " has no effect. " + noEffect.reason());
            }
        }
        key.aliasTarget()
                .ifPresent(canonicalKey ->
                        findings.note(location, canonicalKey, key.name() + " is an alias of " + canonicalKey));
        return knownKey;
    }

    /** A misspelling is an error, because its setting was asked for. Other unknown keys may belong to other programs. */
    private void reportUnknownKey(String name, Optional<ConfigLocation> location) {
        Optional<String> intendedKey =
                nearestKey(name).filter(key -> !(Catalogue.get(key).status() instanceof Status.NoEffect));
        if (intendedKey.isPresent()) {
            findings.error(
                    location,
                    name,
                    "unknown key " + name + "; did you mean " + intendedKey.get() + "? Otherwise remove it");
        } else {
            findings.warning(location, name, "unknown key " + name + "; it has no effect");
        }
    }

    private Optional<ConfiguredValue> read(Key<?> key, SourceFile.Entry entry) {
        JsonNode node = entry.value();
        if (!node.isNull()) {
            return reader.read(key, entry).map(value -> new ConfiguredValue(key, value, entry.location()));
        }
        if (key.type().isList()) {
            return Optional.of(new ConfiguredValue(key, List.of(), entry.location()));
        }
        return key.type() == KeyType.MAPPING
                ? Optional.of(new ConfiguredValue(key, Map.of(), entry.location()))
                : Optional.empty();
    }

    private void resolveAliases(String canonicalKey, List<ConfiguredValue> configuredValues) {
        List<ConfiguredValue> significantValues = significantValues(configuredValues);
        if (significantValues.isEmpty()) {
            return;
        }
        ConfiguredValue first = significantValues.get(0);
        boolean valuesAgree = significantValues.stream()
                .allMatch(configuredValue -> configuredValue.value().equals(first.value()));
        if (valuesAgree) {
            toCanonicalUnit(first).ifPresent(value -> put(canonicalKey, value, first.location()));
        } else if (significantValues.stream()
                .allMatch(configuredValue -> configuredValue.key().type() == KeyType.FLAG
                        && configuredValue.key().origin() == Origin.OPENARK)) {
            findings.warning(
                    Optional.of(first.location()),
                    canonicalKey,
                    conflictMessage(significantValues) + ". Using true, as orchestrator does");
            put(canonicalKey, true, first.location());
        } else {
            findings.error(Optional.of(first.location()), canonicalKey, conflictMessage(significantValues));
        }
    }

    /**
     * Selects the values that count when one file sets a key under several of its names. An alias with an empty or zero
     * value is dropped. {@code RecoveryPeriodBlockMinutes} is dropped if {@code RecoveryPeriodBlockSeconds} is also
     * set.
     */
    private static List<ConfiguredValue> significantValues(List<ConfiguredValue> configuredValues) {
        List<ConfiguredValue> significantValues = configuredValues.stream()
                .filter(configuredValue -> configuredValue.key().aliasTarget().isEmpty() || !configuredValue.isUnset())
                .toList();
        boolean hasAlias = significantValues.stream()
                .anyMatch(configuredValue -> configuredValue.key().aliasTarget().isPresent());
        if (hasAlias && significantValues.size() > 1) {
            significantValues = significantValues.stream()
                    .filter(configuredValue -> !configuredValue.isUnset())
                    .toList();
        }
        return significantValues.size() > 1
                ? significantValues.stream()
                        .filter(configuredValue -> !configuredValue.key().name().equals(BLOCK_MINUTES))
                        .toList()
                : significantValues;
    }

    private static String conflictMessage(List<ConfiguredValue> configuredValues) {
        String descriptions = configuredValues.stream()
                .map(configuredValue -> configuredValue.key().name() + " (line "
                        + configuredValue.location().line() + ") is "
                        + (configuredValue.key().isSecret() ? "a secret value" : quoted(configuredValue.value())))
                .collect(Collectors.joining(", "));
        return descriptions + ": these are aliases of the same key; keep only one";
    }

    private static String quoted(Object value) {
        return value instanceof String ? '"' + value.toString() + '"' : value.toString();
    }

    /** Converts {@code RecoveryPeriodBlockMinutes} to seconds, and returns the value of any other key unchanged. */
    private Optional<Object> toCanonicalUnit(ConfiguredValue configuredValue) {
        if (!configuredValue.key().name().equals(BLOCK_MINUTES)) {
            return Optional.of(configuredValue.value());
        }
        long seconds = (long) (Integer) configuredValue.value() * SECONDS_PER_MINUTE;
        if (Math.abs(seconds) > Integer.MAX_VALUE) {
            findings.error(
                    Optional.of(configuredValue.location()),
                    BLOCK_MINUTES,
                    BLOCK_MINUTES + " is " + configuredValue.value() + ": too large");
            return Optional.empty();
        }
        return Optional.of((int) seconds);
    }

    private void put(String name, Object value, ConfigLocation location) {
        values.merge(name, value, ConfigMerger::mergeValues);
        locations.put(name, location);
    }

    /**
     * Combines the values that two files give for the same key: JSON objects are merged, and any other value is
     * replaced by the later value. As an exception, an empty later object clears the earlier object, since a file
     * would have no other reason to contain it.
     */
    private static Object mergeValues(Object earlier, Object later) {
        if (earlier instanceof Map<?, ?> first && later instanceof Map<?, ?> second && !second.isEmpty()) {
            Map<Object, Object> mergedMap = new LinkedHashMap<>(first);
            mergedMap.putAll(second);
            return Collections.unmodifiableMap(mergedMap);
        }
        return later;
    }

    static Optional<String> nearestKey(String name) {
        return Suggestion.nearest(
                name, Catalogue.keys().stream().map(Key::name).toList(), Math.max(2, name.length() / 4));
    }
}
