package io.quorate.model.gtid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares each operation with the same operation on plain sets of elements, for random sets. */
class OracleGtidSetLawsTest {

    private static final int CASES = 4000;

    private final long seed = TestSeed.get();
    private final RandomGtids random = new RandomGtids(new Random(seed), /* tagged= */ true);

    @Test
    void everyOperationAgreesWithPlainSets() {
        for (int i = 0; i < CASES; i++) {
            String leftText = random.text();
            String rightText = random.text();
            assertAgreesWithPlainSets(
                    leftText, rightText, "seed %d, case %d: [%s] and [%s]".formatted(seed, i, leftText, rightText));
        }
    }

    private static void assertAgreesWithPlainSets(String leftText, String rightText, String label) {
        OracleGtidSet left = OracleGtidSet.parse(leftText);
        OracleGtidSet right = OracleGtidSet.parse(rightText);
        Set<String> leftElements = RandomGtids.elements(leftText);
        Set<String> rightElements = RandomGtids.elements(rightText);
        Set<String> intersection = new TreeSet<>(leftElements);
        intersection.retainAll(rightElements);
        Set<String> difference = new TreeSet<>(leftElements);
        difference.removeAll(rightElements);
        Set<String> union = new TreeSet<>(leftElements);
        union.addAll(rightElements);

        assertThat(elements(left)).as(label).isEqualTo(leftElements);
        assertThat(elements(left.intersect(right))).as(label).isEqualTo(intersection);
        assertThat(elements(left.subtract(right))).as(label).isEqualTo(difference);
        assertThat(elements(left.union(right))).as(label).isEqualTo(union);
        assertThat(left.contains(right)).as(label).isEqualTo(leftElements.containsAll(rightElements));
        assertThat(left.count()).as(label).isEqualTo(leftElements.size());
        assertThat(left.countNotIn(right)).as(label).isEqualTo(difference.size());
        assertThat(left.equals(right)).as(label).isEqualTo(leftElements.equals(rightElements));
        assertThat(OracleGtidSet.parse(left.toString()))
                .as(label)
                .isEqualTo(left)
                .hasToString(left.toString());
        assertThat(left.union(right)).as(label).isEqualTo(right.union(left)).hasSameHashCodeAs(right.union(left));
        assertThat(right.contains(left))
                .as(label)
                .isEqualTo(left.subtract(right).isEmpty());
    }

    private static Set<String> elements(OracleGtidSet set) {
        return set.toGtidList(Integer.MAX_VALUE).orElseThrow().stream()
                .map(Gtid::toString)
                .collect(Collectors.toSet());
    }
}
