package io.quorate.control.route.publishing.external;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValues;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lets publishing continue after the replicated log was rolled back to an earlier state. */
public final class PublicationReset {

    private PublicationReset() {}

    /**
     * The changes that restart publishing. After a rollback, the external stores hold version stamps above the log's
     * revision and would reject every publication. Stamps are compared only if they have the same series ID, so a new
     * series ID is stored, which also causes all keys to be published again. Keys that were rolled back may name a
     * former primary, so they are deleted first and later rewritten from the topology.
     *
     * @param previousStore the store before the rollback
     * @return changes to propose in order; each is refused if its key was written in the meantime
     */
    public static List<Change> of(String prefix, KeyValues previousStore, KeyValues currentStore) {
        List<Change> changes = new ArrayList<>();
        for (String key : currentStore.withPrefix(prefix).keySet()) {
            if (!previousStore.get(key).equals(currentStore.get(key))) {
                changes.add(new KeyValueChange.WriteKeyValues(
                        unchangedCondition(key, currentStore), new TreeMap<>(), new TreeSet<>(Set.of(key))));
            }
        }
        String seriesId = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        changes.add(new KeyValueChange.WriteKeyValues(
                unchangedCondition(StoredPrimaries.STORE_ID_KEY, currentStore),
                new TreeMap<>(Map.of(StoredPrimaries.STORE_ID_KEY, seriesId)),
                new TreeSet<>()));
        return changes;
    }

    private static List<KeyValueChange.Condition> unchangedCondition(String key, KeyValues store) {
        return List.of(KeyValueChange.Condition.version(
                key, store.entry(key).map(KeyValues.Entry::version).orElse(0L)));
    }
}
