package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.Stamp;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.KeyWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the primaries from the replicated key-value store, and converts them to publications for the external stores.
 * The replicated log gives each write a version. The newest version among a cluster's keys becomes the publication's
 * stamp, by which an external store rejects outdated writes.
 *
 * @param prefix {@code KVClusterMasterPrefix}, with a trailing slash
 */
record StoredPrimaries(String prefix) {

    /** The key of the series ID, which uniquely identifies this key-value store; see {@link Stamp#series}. */
    static final String STORE_ID_KEY = KeyValues.STORE_ID_KEY;

    /**
     * The publications of all clusters. Empty while the store has no series ID, because stamps cannot be compared
     * without that ID.
     */
    List<Publication> all(KeyValues store) {
        Set<String> baseKeys = new TreeSet<>();
        store.withPrefix(prefix).keySet().forEach(key -> baseKeys.add(baseKeyOf(key, store)));
        return publications(baseKeys, store);
    }

    /** The publications with a key written after the given revision. */
    List<Publication> changedSince(long revision, KeyValues store) {
        Optional<List<KeyWrite>> writes = store.writesSince(revision);
        if (writes.isEmpty()) {
            return all(store);
        }
        Set<String> baseKeys = new TreeSet<>();
        for (KeyWrite write : writes.get()) {
            if (write.key().equals(STORE_ID_KEY)) {
                return all(store);
            }
            if (write.key().startsWith(prefix)) {
                baseKeys.add(baseKeyOf(write.key(), store));
            }
        }
        return publications(baseKeys, store);
    }

    /**
     * Removes a suffix such as {@code /port} to get the cluster's base key. If the store does not contain that base
     * key, the given key is returned unchanged.
     */
    private static String baseKeyOf(String key, KeyValues store) {
        String baseKey = Publication.baseOf(key);
        return store.get(baseKey).isPresent() ? baseKey : key;
    }

    private static List<Publication> publications(Set<String> baseKeys, KeyValues store) {
        Optional<String> seriesId = store.get(STORE_ID_KEY);
        List<Publication> publications = new ArrayList<>();
        if (seriesId.isPresent()) {
            baseKeys.forEach(
                    baseKey -> toPublication(baseKey, seriesId.get(), store).ifPresent(publications::add));
        }
        return publications;
    }

    private static Optional<Publication> toPublication(String baseKey, String seriesId, KeyValues store) {
        SortedMap<String, String> pairs = new TreeMap<>();
        long newestVersion = 0;
        for (String suffix : Publication.KEY_SUFFIXES) {
            Optional<KeyValues.Entry> entry = store.entry(baseKey + suffix);
            if (entry.isPresent()) {
                pairs.put(baseKey + suffix, entry.get().value());
                newestVersion = Math.max(newestVersion, entry.get().version());
            }
        }
        // The deletion of a key is not published, because the last known primary is more useful to readers than no
        // entry at all.
        return pairs.containsKey(baseKey)
                ? Optional.of(new Publication(baseKey, pairs, new Stamp(seriesId, newestVersion)))
                : Optional.empty();
    }
}
