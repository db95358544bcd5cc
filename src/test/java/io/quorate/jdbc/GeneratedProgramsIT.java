package io.quorate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.jdbc.ProgramComparison.Difference;
import io.quorate.jdbc.RoutedServer.Connector;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the driver with the plain one. The properties {@code driver.seed} and {@code driver.programs} choose others. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class GeneratedProgramsIT {

    private static final int QUICK = 250;
    private static final int MAX_FAILURES = 12;

    @ParameterizedTest
    @EnumSource
    void fixedPrograms(Connector connector) throws SQLException {
        compare(connector, Long.getLong("driver.seed", 0), Integer.getInteger("driver.programs", QUICK));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void morePrograms(Connector connector) throws SQLException {
        compare(connector, QUICK, 1_000);
    }

    private static void compare(Connector connector, long firstSeed, int count) throws SQLException {
        Map<String, Integer> endings = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        try (RoutedServer server = new RoutedServer(connector)) {
            for (long seed = firstSeed; seed < firstSeed + count && failures.size() < MAX_FAILURES; seed++) {
                Program program = ProgramGenerator.of(seed);
                ProgramComparison comparison = new ProgramComparison(server, program);
                Optional<Difference> difference;
                try {
                    difference = comparison.compare();
                } catch (RuntimeException | SQLException | AssertionError e) {
                    throw new AssertionError("Seed " + seed + ": " + program, e);
                }
                endings.merge(comparison.ending, 1, Integer::sum);
                if (difference.isPresent()) {
                    failures.add("Seed " + seed + ": " + shrink(server, program, difference.get()));
                }
            }
        }
        System.out.println("Programs on " + connector + " by their ending: " + endings);
        assertThat(failures)
                .withFailMessage(() -> "Shrunk programs that differ:\n" + String.join("\n", failures))
                .isEmpty();
        if (count >= QUICK) {
            assertThat(endings).containsKeys("40001", "08006", "08007");
            assertThat(endings.get(ProgramComparison.EQUAL))
                    .as("an error is no way out")
                    .isGreaterThan(count / 3);
        }
    }

    /** Leaves out each step that the difference does not need. */
    private static String shrink(RoutedServer server, Program failing, Difference first) throws SQLException {
        Program program = failing;
        Difference difference = first;
        for (int i = program.steps().size() - 1; i >= 0; i--) {
            Optional<Difference> remaining = new ProgramComparison(server, program.without(i))
                    .compare()
                    .filter(found -> found.kind().equals(first.kind()));
            if (remaining.isPresent()) {
                program = program.without(i);
                difference = remaining.get();
            }
        }
        return difference.kind() + ": " + difference.detail() + "\n    " + program;
    }
}
