package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class IndexedListTest {

    private static final int KEYS = 8;

    private record Element(int id, Set<Integer> keys) {}

    @Test
    void anInheritedIndexAgreesWithAScanAndLeavesEarlierListsAlone() {
        Random random = new Random(TestSeed.get());
        IndexedList<Element> list = IndexedList.of(List.of(), Element::keys);
        for (int step = 0; step < 2_000; step++) {
            IndexedList<Element> before = list;
            List<Element> expectedBefore = List.copyOf(before);
            List<Element> expected = new ArrayList<>(before);
            int choice = list.isEmpty() ? 0 : random.nextInt(3);
            if (choice == 0) {
                expected.add(new Element(step, keys(random)));
                list = list.plus(expected.get(expected.size() - 1));
            } else if (choice == 1) {
                int position = random.nextInt(list.size());
                expected.remove(position);
                list = list.minus(position);
            } else {
                int remainder = random.nextInt(3);
                Set<Integer> keys = keys(random);
                expected.replaceAll(old -> old.id() % 3 == remainder ? new Element(old.id(), keys) : old);
                list = list.withChanged(old -> old.id() % 3 == remainder, old -> new Element(old.id(), keys));
            }

            assertAgrees(list, expected);
            assertAgrees(before, expectedBefore);
        }
    }

    private static Set<Integer> keys(Random random) {
        return random.ints(random.nextInt(4), 0, KEYS).boxed().collect(Collectors.toSet());
    }

    private static void assertAgrees(IndexedList<Element> list, List<Element> expected) {
        assertThat(list).isEqualTo(expected);
        for (int i = 0; i < KEYS; i++) {
            int key = i;
            assertThat(list.find(key))
                    .isEqualTo(expected.stream()
                            .filter(element -> element.keys().contains(key))
                            .toList());
        }
    }
}
