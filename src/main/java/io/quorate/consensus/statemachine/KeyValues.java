package io.quorate.consensus.statemachine;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The key-value store, which holds the primary of each cluster for scripts and proxies, and any keys that clients
 * write. Every write gets a revision, and a key's version is the revision that last wrote it. The store is an
 * immutable persistent tree, so a write copies only the nodes on the path to its key.
 *
 * <p>The store also keeps its recent writes for watchers. They are not stored in snapshots and do not affect
 * {@code equals}.
 */
public final class KeyValues {

    public static final int MAX_KEY_BYTES = 512;
    public static final int MAX_VALUE_BYTES = 512 * 1024;

    /** Holds the ID by which external stores recognize this store. Only Quorate writes it. */
    public static final String STORE_ID_KEY = "quorate/series";

    public static final KeyValues EMPTY =
            new KeyValues(TreePMap.empty(), AddressIndex.EMPTY, 0, 0, RecentWrites.startingAfter(0));

    /**
     * A stored value.
     *
     * @param version the revision that wrote the value; above 0
     */
    public record Entry(String value, long version) {}

    private final TreePMap<String, Entry> entries;
    private final AddressIndex addresses;
    private final long revision;
    private final long bytes;
    private final RecentWrites recent;

    private KeyValues(
            TreePMap<String, Entry> entries,
            AddressIndex addresses,
            long revision,
            long bytes,
            RecentWrites recentWrites) {
        this.entries = entries;
        this.addresses = addresses;
        this.revision = revision;
        this.bytes = bytes;
        this.recent = recentWrites;
    }

    /** Restores a store from its entries, without any recent writes. */
    public static KeyValues of(SortedMap<String, Entry> entries, long revision) {
        long bytes = 0;
        AddressIndex addresses = AddressIndex.EMPTY;
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            bytes += bytesOf(entry.getKey(), entry.getValue());
            addresses = addresses.plus(entry.getKey(), entry.getValue().value());
        }
        return new KeyValues(
                PersistentCollections.map(entries), addresses, revision, bytes, RecentWrites.startingAfter(revision));
    }

    /** Why a key cannot be stored; empty when it can. */
    public static Optional<String> findKeyError(String key) {
        if (key.isEmpty()) {
            return Optional.of("a key must not be empty");
        }
        return exceedsByteLimit(key, MAX_KEY_BYTES)
                ? Optional.of("key '" + key.substring(0, 40) + "…' is longer than " + MAX_KEY_BYTES + " bytes")
                : Optional.empty();
    }

    /** Why a pair cannot be stored; empty when it can. */
    public static Optional<String> findValidationError(String key, String value) {
        Optional<String> problem = findKeyError(key);
        return problem.isEmpty() && exceedsByteLimit(value, MAX_VALUE_BYTES)
                ? Optional.of("the value of key '" + key + "' is longer than " + MAX_VALUE_BYTES + " bytes")
                : problem;
    }

    private static boolean exceedsByteLimit(String text, int maxBytes) {
        // A char takes one to three bytes, so most strings need not be encoded to check the limit.
        return text.length() > maxBytes
                || (text.length() > maxBytes / 3 && text.getBytes(StandardCharsets.UTF_8).length > maxBytes);
    }

    /** The revision of the latest write; 0 before the first. */
    public long revision() {
        return revision;
    }

    /** The {@link Footprint} of all keys and values. */
    public long bytes() {
        return bytes;
    }

    /** How much {@link #bytes()} would grow if these pairs were written; negative if it would shrink. */
    public long byteGrowth(SortedMap<String, String> puts) {
        long byteGrowth = 0;
        for (Map.Entry<String, String> put : puts.entrySet()) {
            byteGrowth +=
                    Footprint.ofPair(put.getKey(), put.getValue()) - bytesOf(put.getKey(), entries.get(put.getKey()));
        }
        return byteGrowth;
    }

    private static long bytesOf(String key, @Nullable Entry entry) {
        return entry == null ? 0 : Footprint.ofPair(key, entry.value());
    }

    public Optional<String> get(String key) {
        Entry entry = entries.get(key);
        return entry == null ? Optional.empty() : Optional.of(entry.value());
    }

    public Optional<Entry> entry(String key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** The version of a key; 0 when it is absent. */
    public long version(String key) {
        Entry entry = entries.get(key);
        return entry == null ? 0 : entry.version();
    }

    public SortedMap<String, Entry> entries() {
        return entries;
    }

    /** A sorted view of the entries whose keys start with the prefix. Nothing is copied. */
    public SortedMap<String, Entry> withPrefix(String prefix) {
        if (prefix.isEmpty()) {
            return entries;
        }
        NavigableMap<String, Entry> tailEntries = entries.tailMap(prefix, true);
        String end = prefixEnd(prefix);
        return end.isEmpty() ? tailEntries : tailEntries.headMap(end, false);
    }

    /** The keys with this prefix and this value, in order. Needs no scan if the value is a server's address. */
    List<String> keysWithValue(String prefix, String value) {
        return AddressIndex.covers(value)
                ? addresses.find(prefix, value)
                : withPrefix(prefix).entrySet().stream()
                        .filter(entry -> entry.getValue().value().equals(value))
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** The lowest string above all strings with this prefix; empty if there is none. */
    private static String prefixEnd(String prefix) {
        int last = prefix.length() - 1;
        while (last >= 0 && prefix.charAt(last) == Character.MAX_VALUE) {
            last--;
        }
        return last < 0 ? "" : prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    /** A copy of the keys and values, without versions. */
    public SortedMap<String, String> pairs() {
        SortedMap<String, String> pairs = new TreeMap<>();
        entries.forEach((key, entry) -> pairs.put(key, entry.value()));
        return Collections.unmodifiableSortedMap(pairs);
    }

    /**
     * The writes after the given revision, oldest first.
     *
     * @return empty if the revision is too old or in the future; the caller must then read all keys again
     */
    public Optional<List<KeyWrite>> writesSince(long lastSeenRevision) {
        return lastSeenRevision > revision ? Optional.empty() : recent.since(lastSeenRevision);
    }

    KeyValues withWrites(SortedMap<String, String> puts, Collection<String> deletes) {
        long nextRevision = revision + 1;
        TreePMap<String, Entry> updatedEntries = entries;
        RecentWrites writes = recent;
        AddressIndex updatedAddresses = addresses;
        long newBytes = bytes;
        for (Map.Entry<String, String> put : puts.entrySet()) {
            Entry replaced = entries.get(put.getKey());
            newBytes += Footprint.ofPair(put.getKey(), put.getValue()) - bytesOf(put.getKey(), replaced);
            if (replaced != null) {
                updatedAddresses = updatedAddresses.minus(put.getKey(), replaced.value());
            }
            updatedAddresses = updatedAddresses.plus(put.getKey(), put.getValue());
            updatedEntries = updatedEntries.plus(put.getKey(), new Entry(put.getValue(), nextRevision));
            writes = writes.plus(new KeyWrite(nextRevision, put.getKey(), Optional.of(put.getValue())));
        }
        for (String key : deletes) {
            Entry deleted = updatedEntries.get(key);
            if (deleted != null) {
                newBytes -= bytesOf(key, deleted);
                updatedAddresses = updatedAddresses.minus(key, deleted.value());
                updatedEntries = updatedEntries.minus(key);
                writes = writes.plus(new KeyWrite(nextRevision, key, Optional.empty()));
            }
        }
        return writes == recent
                ? this
                : new KeyValues(updatedEntries, updatedAddresses, nextRevision, newBytes, writes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyValues that && revision == that.revision && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return 31 * entries.hashCode() + Long.hashCode(revision);
    }

    @Override
    public String toString() {
        return "KeyValues[" + entries.size() + " keys, revision " + revision + "]";
    }
}
