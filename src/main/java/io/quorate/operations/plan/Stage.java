package io.quorate.operations.plan;

import java.util.List;

/**
 * Strands that run side by side; the stage ends when each has ended.
 *
 * @param purpose what it is for, as a heading: "Promote db2:3306"
 * @param atOnce how many strands run at a time
 */
public record Stage(String purpose, List<Strand> strands, int atOnce) {

    public Stage {
        strands = List.copyOf(strands);
        if (atOnce < 1) {
            throw new IllegalArgumentException("a stage needs a concurrency of at least 1, not " + atOnce);
        }
    }

    /** All at once. */
    public Stage(String purpose, List<Strand> strands) {
        this(purpose, strands, Integer.MAX_VALUE);
    }

    public static Stage of(String purpose, Strand... strands) {
        return new Stage(purpose, List.of(strands));
    }
}
