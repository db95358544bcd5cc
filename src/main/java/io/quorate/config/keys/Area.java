package io.quorate.config.keys;

import io.quorate.model.Secret;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.proxies.ProxyDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One section of the configuration reference. Collects the keys declared through it, in order. */
public final class Area {

    private final String title;
    private final List<Key<?>> keys = new ArrayList<>();

    Area(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    public List<Key<?>> keys() {
        return List.copyOf(keys);
    }

    KeyBuilder<Boolean> flag(String name, boolean defaultValue) {
        return new KeyBuilder<>(keys::add, name, KeyType.FLAG, defaultValue);
    }

    /** A whole number of 0 or more. {@link KeyBuilder#between} can replace these bounds. */
    KeyBuilder<Integer> nonNegativeInteger(String name, int defaultValue) {
        return new KeyBuilder<>(keys::add, name, KeyType.INTEGER, defaultValue);
    }

    /** A whole number that may be negative. */
    KeyBuilder<Integer> integer(String name, int defaultValue) {
        return nonNegativeInteger(name, defaultValue).between(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    KeyBuilder<Integer> port(String name, int defaultValue) {
        return nonNegativeInteger(name, defaultValue).between(1, 65_535);
    }

    KeyBuilder<Double> number(String name, double defaultValue) {
        return new KeyBuilder<>(keys::add, name, KeyType.NUMBER, defaultValue);
    }

    KeyBuilder<String> text(String name, String defaultValue) {
        return new KeyBuilder<>(keys::add, name, KeyType.TEXT, defaultValue);
    }

    KeyBuilder<String> text(String name) {
        return text(name, "");
    }

    KeyBuilder<String> choice(String name, String defaultValue, String... allowedWords) {
        return new KeyBuilder<>(keys::add, name, KeyType.WORD, defaultValue).oneOf(allowedWords);
    }

    KeyBuilder<Secret> secret(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.SECRET, Secret.NONE);
    }

    KeyBuilder<String> pattern(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.PATTERN, "");
    }

    KeyBuilder<List<String>> textList(String name, String... defaultValue) {
        return new KeyBuilder<>(keys::add, name, KeyType.TEXTS, List.of(defaultValue));
    }

    KeyBuilder<List<?>> commands(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.COMMANDS, List.of());
    }

    KeyBuilder<Map<String, ?>> hookSets(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.HOOK_SETS, Map.of());
    }

    KeyBuilder<Map<String, Receiver>> alertReceivers(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.ALERT_RECEIVERS, Map.of());
    }

    KeyBuilder<Map<String, ProxyDefinition>> proxies(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.PROXIES, Map.of());
    }

    KeyBuilder<List<String>> patterns(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.PATTERNS, List.of());
    }

    KeyBuilder<List<String>> hostPatterns(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.HOST_PATTERNS, List.of());
    }

    KeyBuilder<List<String>> clusterFilters(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.CLUSTER_FILTERS, List.of());
    }

    KeyBuilder<Map<String, String>> mapping(String name) {
        return new KeyBuilder<>(keys::add, name, KeyType.MAPPING, Map.of());
    }
}
