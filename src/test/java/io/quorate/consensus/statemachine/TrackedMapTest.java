package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrackedMapTest {

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void theDifferenceOfAnyTwoVersionsEqualsThatOfPlainMaps(long seed, boolean isIndexed) {
        Random random = new Random(seed);
        TreeMap<Integer, Integer> empty = new TreeMap<>();
        List<TrackedMap<Integer, Integer>> versions = new ArrayList<>();
        versions.add(isIndexed ? IndexedMap.of(empty, value -> List.of(value % 2)) : TrackedMap.of(empty));
        for (int i = 0; i < 6 * TrackedMap.MAX_EDITS; i++) {
            // Editing an older version makes a branch, as the trial run of a proposal does.
            TrackedMap<Integer, Integer> base = recent(versions, 2, random);
            int key = random.nextInt(20);
            versions.add(random.nextInt(4) == 0 ? base.minus(key) : base.plus(key, random.nextInt(4)));

            TrackedMap<Integer, Integer> before = recent(versions, 12, random);
            TrackedMap<Integer, Integer> after = recent(versions, 4, random);
            assertThat(difference(before, after)).isEqualTo(difference(new TreeMap<>(before), new TreeMap<>(after)));
            if (after instanceof IndexedMap<Integer, Integer> indexed) {
                assertThat(indexed.find(1).toList())
                        .isEqualTo(after.values().stream()
                                .filter(value -> value % 2 == 1)
                                .toList());
            }
        }
    }

    @Test
    void remembersALimitedNumberOfEdits() {
        TrackedMap<Integer, Integer> first = TrackedMap.of(new TreeMap<>());
        TrackedMap<Integer, Integer> last = first;
        for (int key = 0; key < TrackedMap.MAX_EDITS; key++) {
            last = last.plus(key, key);
        }

        assertThat(last.keysEditedSince(first).orElseThrow()).hasSize(TrackedMap.MAX_EDITS);
        assertThat(last.minus(0).keysEditedSince(first)).isEmpty();
    }

    private static <T> T recent(List<T> versions, int count, Random random) {
        return versions.get(Math.max(0, versions.size() - 1 - random.nextInt(count)));
    }

    private static Set<Integer> difference(SortedMap<Integer, Integer> before, SortedMap<Integer, Integer> after) {
        Set<Integer> keys = new HashSet<>();
        MapDifference.collectChangedKeys(keys, before, after);
        return keys;
    }
}
