package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link ErasureScenario} for consecutive seeds, starting at the {@link TestSeed}. The system property
 * {@code erasure.seeds} sets their number. A run of a single seed prints its trace.
 */
class ErasureSeedsTest {

    private static final int DEFAULT_SEED_COUNT = 150;

    @Test
    void invariantsHold() {
        long firstSeed = TestSeed.get();
        int seedCount = Integer.getInteger("erasure.seeds", DEFAULT_SEED_COUNT);
        if (seedCount == 1) {
            System.out.println(SeedSeries.trace(SeedSeries.Kind.ERASURE, firstSeed));
        }

        SeedSeries series = SeedSeries.run(SeedSeries.Kind.ERASURE, firstSeed, seedCount, 1);

        System.out.println("Erasure simulation: " + series);
        series.failureReport().ifPresent(Assertions::fail);
        if (seedCount >= DEFAULT_SEED_COUNT) {
            assertThat(series.seedsWith(ErasureCoverage.FINISHED_COPY))
                    .as("seeds that finish a copy")
                    .isGreaterThan(seedCount / 3);
        }
        if (firstSeed == 1 && seedCount >= DEFAULT_SEED_COUNT) {
            assertThat(ErasureCoverage.values())
                    .filteredOn(event -> series.seedsWith(event) == 0)
                    .as("events that no seed reaches; make them likelier in ErasureIncidents")
                    .isEmpty();
        }
    }

    @Test
    void aSeedGivesTheSameStatementsEachTime() {
        long seed = TestSeed.get();

        assertThat(statementsAndFaults(seed)).isNotEmpty().isEqualTo(statementsAndFaults(seed));
    }

    /** The other lines can name an export file, whose name is random. */
    private static List<String> statementsAndFaults(long seed) {
        return ErasureScenario.run(seed).trace().lines().stream()
                .filter(line -> line.matches(" *\\S+ (FAULT|node\\d +\\w+>) .*"))
                .toList();
    }
}
