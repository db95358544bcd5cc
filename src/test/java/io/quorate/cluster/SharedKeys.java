package io.quorate.cluster;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The keys that the clients share. Each operation with an unknown outcome makes a key's history more expensive to
 * check, so the clients switch to new keys after a few of them. Thread-safe.
 */
final class SharedKeys {

    private static final int ACTIVE_KEYS = 3;
    private static final int MAX_UNKNOWN_OUTCOMES = 4;
    private static final int MAX_OPERATIONS = 1500;

    private final String name;
    private final Set<String> all = new LinkedHashSet<>();
    private int generation;
    private int unknownOutcomes;
    private int operations;

    SharedKeys(String name) {
        this.name = name;
    }

    synchronized String pick(RandomGenerator random) {
        if (unknownOutcomes > MAX_UNKNOWN_OUTCOMES || ++operations > MAX_OPERATIONS) {
            generation++;
            unknownOutcomes = 0;
            operations = 0;
        }
        String key = name + "-" + generation + "-" + random.nextInt(ACTIVE_KEYS);
        all.add(key);
        return key;
    }

    synchronized void recordUnknownOutcome() {
        unknownOutcomes++;
    }

    /** Every key that was ever picked. */
    synchronized List<String> all() {
        return List.copyOf(all);
    }
}
