package io.quorate.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32;

/**
 * The settings that decide what a leader does to the servers, in a form that nodes can compare.
 *
 * @param checksums by the key's name; with a mark if the key has the default of the node's version
 */
public record SafetySettings(Map<String, String> checksums) {

    private static final String DEFAULT_MARK = "default:";

    public static SafetySettings of(Configuration configuration) {
        Map<String, String> checksums = new TreeMap<>();
        for (Key<?> key : Catalogue.safetyKeys()) {
            comparablePart(key, configuration.get(key)).ifPresent(text -> {
                CRC32 checksum = new CRC32();
                checksum.update(text.getBytes(UTF_8));
                boolean isDefault =
                        comparablePart(key, key.defaultIn(configuration)).equals(Optional.of(text));
                checksums.put(key.name(), (isDefault ? DEFAULT_MARK : "") + Long.toHexString(checksum.getValue()));
            });
        }
        return new SafetySettings(checksums);
    }

    /** Leaves out whatever can hold a secret or a local path, because even a checksum helps to guess a password. */
    private static Optional<String> comparablePart(Key<?> key, Object value) {
        return switch (key.type()) {
            case FLAG, INTEGER, NUMBER, WORD -> Optional.of(value.toString());
            case CLUSTER_FILTERS, HOST_PATTERNS, PATTERNS, TEXTS -> Optional.of(sorted((List<?>) value));
            case PROXIES, HOOK_SETS -> Optional.of(sorted(((Map<?, ?>) value).keySet()));
            case COMMANDS -> Optional.of(((List<?>) value).isEmpty() ? "none" : "some");
            case TEXT, SECRET, PATTERN, MAPPING, ALERT_RECEIVERS -> Optional.empty();
        };
    }

    private static String sorted(Collection<?> values) {
        return values.stream().map(String::valueOf).sorted().distinct().toList().toString();
    }

    /** Ignores what an upgrade causes: a key that only one version knows, and a changed default. */
    public List<String> keysDifferingFrom(SafetySettings other) {
        return checksums.entrySet().stream()
                .filter(entry ->
                        differ(entry.getValue(), other.checksums.getOrDefault(entry.getKey(), entry.getValue())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean differ(String one, String other) {
        return !(one.startsWith(DEFAULT_MARK) && other.startsWith(DEFAULT_MARK))
                && !one.replace(DEFAULT_MARK, "").equals(other.replace(DEFAULT_MARK, ""));
    }
}
