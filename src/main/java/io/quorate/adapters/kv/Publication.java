package io.quorate.adapters.kv;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that are published for one cluster. The base key holds the primary's address, and the keys below it hold the
 * parts of that address. The keys are written atomically together with a version (the stamp), and never replace keys
 * that have a newer stamp.
 *
 * @param baseKey the base key, such as {@code mysql/master/orders}
 * @param pairs the base key, and the keys below it that have a value
 */
public record Publication(String baseKey, SortedMap<String, String> pairs, Stamp stamp) {

    /** The key suffixes of a publication. The first is empty and stands for the base key itself. */
    public static final List<String> KEY_SUFFIXES = List.of("", "/hostname", "/port", "/ipv4", "/ipv6");

    private static final String STAMP_SUFFIX = "/revision";

    public Publication {
        pairs = Collections.unmodifiableSortedMap(new TreeMap<>(pairs));
    }

    /** Strips a suffix in {@link #KEY_SUFFIXES} from the key, if it has one. */
    public static String baseOf(String key) {
        return KEY_SUFFIXES.stream()
                .filter(suffix -> !suffix.isEmpty() && key.endsWith(suffix))
                .map(suffix -> key.substring(0, key.length() - suffix.length()))
                .findFirst()
                .orElse(key);
    }

    public String stampKey() {
        return baseKey + STAMP_SUFFIX;
    }

    /** The keys that have no value in this publication, and must be deleted if an older publication set them. */
    public List<String> absentKeys() {
        return KEY_SUFFIXES.stream()
                .map(suffix -> baseKey + suffix)
                .filter(key -> !pairs.containsKey(key))
                .toList();
    }

    /** All keys that a publication can set, including the stamp key. */
    public List<String> keys() {
        List<String> keys = new java.util.ArrayList<>(
                KEY_SUFFIXES.stream().map(suffix -> baseKey + suffix).toList());
        keys.add(stampKey());
        return keys;
    }

    /** The outcome if the store already has this publication or a newer one; empty if it must be written. */
    public Optional<WriteOutcome> outcomeWithoutWrite(Map<String, String> storedPairs) {
        Optional<Stamp> storedStamp =
                Optional.ofNullable(storedPairs.get(stampKey())).flatMap(Stamp::parse);
        if (storedStamp
                .filter(existingStamp -> existingStamp.isNewerThan(stamp))
                .isPresent()) {
            return Optional.of(new WriteOutcome.Superseded(storedStamp.get()));
        }
        boolean isSame = storedStamp.equals(Optional.of(stamp))
                && pairs.entrySet().stream().allMatch(pair -> pair.getValue().equals(storedPairs.get(pair.getKey())))
                && absentKeys().stream().noneMatch(storedPairs::containsKey);
        return isSame ? Optional.of(new WriteOutcome.Unchanged()) : Optional.empty();
    }

    /** The primary as {@code host:port}; an empty string if there is none. */
    public String primary() {
        return pairs.getOrDefault(baseKey, "");
    }
}
