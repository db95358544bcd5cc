package io.quorate.publishing.external;

import io.quorate.kv.Publication;
import io.quorate.kv.Stamp;
import io.quorate.statemachine.KeyValues;
import io.quorate.statemachine.KeyWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the group's own store says of the heads of clusters, as it is to stand in the stores outside. Each write of the
 * group's store has a number that the log gave it; the newest one of a cluster's keys is the stamp.
 *
 * @param prefix {@code KVClusterMasterPrefix}, with its slash at the end
 */
record StoredPrimaries(String prefix) {

    /** The key whose value names this store among all that ever were; see {@link Stamp#series}. */
    static final String SERIES_KEY = "quorate/series";

    /** All there are. Nothing while the store has no name: then nobody could tell what is newer. */
    List<Publication> all(KeyValues store) {
        Set<String> bases = new TreeSet<>();
        store.withPrefix(prefix).keySet().forEach(key -> bases.add(baseOf(key, store)));
        return publications(bases, store);
    }

    /** Those that were written after that revision. */
    List<Publication> since(long revision, KeyValues store) {
        Optional<List<KeyWrite>> writes = store.since(revision);
        if (writes.isEmpty()) {
            return all(store);
        }
        Set<String> bases = new TreeSet<>();
        for (KeyWrite write : writes.get()) {
            if (write.key().equals(SERIES_KEY)) {
                return all(store);
            }
            if (write.key().startsWith(prefix)) {
                bases.add(baseOf(write.key(), store));
            }
        }
        return publications(bases, store);
    }

    /** A key that only looks like a part of another one stands for itself. */
    private static String baseOf(String key, KeyValues store) {
        String base = Publication.baseOf(key);
        return store.get(base).isPresent() ? base : key;
    }

    private static List<Publication> publications(Set<String> bases, KeyValues store) {
        Optional<String> series = store.get(SERIES_KEY);
        List<Publication> publications = new ArrayList<>();
        if (series.isPresent()) {
            bases.forEach(base -> of(base, series.get(), store).ifPresent(publications::add));
        }
        return publications;
    }

    private static Optional<Publication> of(String base, String series, KeyValues store) {
        SortedMap<String, String> pairs = new TreeMap<>();
        long newest = 0;
        for (String part : Publication.PARTS) {
            Optional<KeyValues.Entry> entry = store.entry(base + part);
            if (entry.isPresent()) {
                pairs.put(base + part, entry.get().value());
                newest = Math.max(newest, entry.get().version());
            }
        }
        // A head that was deleted is left in the stores outside: a reader is better served by the last one known.
        return pairs.containsKey(base)
                ? Optional.of(new Publication(base, pairs, new Stamp(series, newest)))
                : Optional.empty();
    }
}
