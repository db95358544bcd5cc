package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.time.DateTimeException;
import org.junit.jupiter.api.Test;

class FootprintTest {

    /** The log's trial run rejects a change whose times overflow. */
    private static ReplicatedState applyIfValid(Change change, ReplicatedState state) {
        try {
            return change.applyTo(state).state();
        } catch (DateTimeException | ArithmeticException | Formats.Unsupported rejected) {
            return state;
        }
    }

    @Test
    void theGrowthBetweenTwoStatesIsTheDifferenceOfTheirSizes() {
        RandomChanges changes = new RandomChanges(TestSeed.get());
        ReplicatedState state = ReplicatedState.EMPTY;
        for (int round = 0; round < 4; round++) {
            ReplicatedState atStartOfRound = state;
            for (Change change : changes.oneOfEachKind()) {
                ReplicatedState next = applyIfValid(change, state);
                assertThat(Footprint.growth(state, next))
                        .as("%s", change)
                        .isEqualTo(Footprint.of(next) - Footprint.of(state));
                state = next;
            }
            assertThat(Footprint.growth(state, atStartOfRound))
                    .isEqualTo(Footprint.of(atStartOfRound) - Footprint.of(state));
        }
    }
}
