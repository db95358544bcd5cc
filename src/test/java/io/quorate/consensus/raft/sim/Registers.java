package io.quorate.consensus.raft.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * The keys that the clients use. There are few, so that operations conflict. A key is replaced after a few of its
 * operations end with an unknown outcome, because such operations make the linearizability check expensive.
 */
final class Registers {

    private static final int MAX_UNKNOWN_OUTCOMES = 5;

    private final List<Integer> generations = new ArrayList<>();
    private final List<Integer> unknownOutcomeCounts = new ArrayList<>();

    Registers(int keyCount) {
        for (int i = 0; i < keyCount; i++) {
            generations.add(0);
            unknownOutcomeCounts.add(0);
        }
    }

    String pickKey(SeededRandom random) {
        int keyIndex = random.nextInt(generations.size());
        return keyName(keyIndex);
    }

    private String keyName(int keyIndex) {
        return "k" + keyIndex + "." + generations.get(keyIndex);
    }

    void recordUnknownOutcome(String key) {
        for (int keyIndex = 0; keyIndex < generations.size(); keyIndex++) {
            if (keyName(keyIndex).equals(key)) {
                unknownOutcomeCounts.set(keyIndex, unknownOutcomeCounts.get(keyIndex) + 1);
                if (unknownOutcomeCounts.get(keyIndex) > MAX_UNKNOWN_OUTCOMES) {
                    unknownOutcomeCounts.set(keyIndex, 0);
                    generations.set(keyIndex, generations.get(keyIndex) + 1);
                }
            }
        }
    }
}
