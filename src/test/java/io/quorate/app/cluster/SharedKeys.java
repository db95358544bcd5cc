package io.quorate.app.cluster;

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

    private final String keyPrefix;
    private final Set<String> allKeys = new LinkedHashSet<>();
    private int generation;
    private int unknownOutcomeCount;
    private int operationCount;

    SharedKeys(String keyPrefix) {
        this.keyPrefix = keyPrefix;
    }

    synchronized String pick(RandomGenerator random) {
        if (unknownOutcomeCount > MAX_UNKNOWN_OUTCOMES || ++operationCount > MAX_OPERATIONS) {
            generation++;
            unknownOutcomeCount = 0;
            operationCount = 0;
        }
        String key = keyPrefix + "-" + generation + "-" + random.nextInt(ACTIVE_KEYS);
        allKeys.add(key);
        return key;
    }

    synchronized void recordUnknownOutcome() {
        unknownOutcomeCount++;
    }

    /** Every key that was ever picked. */
    synchronized List<String> allKeys() {
        return List.copyOf(allKeys);
    }
}
