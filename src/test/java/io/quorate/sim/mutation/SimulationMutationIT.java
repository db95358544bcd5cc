package io.quorate.sim.mutation;

import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.LoggerContext;
import io.quorate.mutation.MutatedCode;
import io.quorate.sim.SeedRunner;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Injects one bug at a time into the product. A generated scenario must violate the expected invariant with the bug,
 * and must pass without the bug.
 *
 * <p>A change to the scenarios or to the product's timing changes what a seed does. If the recorded seed no longer
 * catches the bug, the test searches from seed 1. To keep the test fast, copy the seeds that it prints into
 * {@link Mutants}. {@code -Dmutation.bugs=REGEX} selects bugs by name.
 */
@Tag("long")
class SimulationMutationIT {

    private static final int MAX_SEEDS = Integer.getInteger("mutation.seeds", 2_000);
    private static final long MILLION = 1_000_000;

    static List<Mutant> mutants() {
        Pattern bugFilter = Pattern.compile(System.getProperty("mutation.bugs", ""));
        return Mutants.ALL.stream()
                .filter(mutant -> bugFilter.matcher(mutant.bug()).find())
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void aSeedCatchesTheBug(Mutant mutant) throws ReflectiveOperationException {
        LongFunction<String> mutatedRunner = MutatedCode.load(mutant.patches(), "io.quorate.", SeedRunner.class);
        try {
            findCatchingSeed(mutant, mutatedRunner);
        } finally {
            removeLogFilter(mutatedRunner.getClass().getClassLoader());
        }
    }

    private static void findCatchingSeed(Mutant mutant, LongFunction<String> mutatedRunner) {
        LongFunction<String> originalRunner = new SeedRunner();
        Map<Long, String> otherFailures = new TreeMap<>();
        // Some incidents occur only from a certain million on.
        long base = mutant.seed() / MILLION * MILLION;
        long[] seeds = LongStream.concat(
                        LongStream.of(mutant.seed()), LongStream.rangeClosed(base + 1, base + MAX_SEEDS))
                .distinct()
                .toArray();
        for (long seed : seeds) {
            String failure = mutatedRunner.apply(seed);
            if (failure.startsWith(mutant.invariant() + ":")
                    && originalRunner.apply(seed).isEmpty()) {
                System.out.printf("%s: seed %d (recorded: %d): %s%n", mutant, seed, mutant.seed(), failure);
                return;
            }
            if (!failure.isEmpty()) {
                otherFailures.put(seed, failure.lines().findFirst().orElseThrow());
            }
        }
        fail(
                "No seed up to %d violates %s with the bug \"%s\" and passes without it. Extend Scenario or the"
                        + " invariant, or add a patch for any new guard that prevents the bug. Other failures: %s",
                base + MAX_SEEDS, mutant.invariant(), mutant, otherFailures);
    }

    /** Each reloaded simulation adds a filter to the shared logger context. */
    private static void removeLogFilter(ClassLoader loader) {
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getTurboFilterList()
                .removeIf(filter -> loader.equals(filter.getClass().getClassLoader()));
    }
}
