package io.quorate.sim;

import java.util.function.LongFunction;

/**
 * Runs the {@link Scenario} of a seed against the product classes of this class's own class loader. The result
 * is a string, so that it can be passed between class loaders: {@code INVARIANT: detail} for a violated
 * invariant, and an empty string if the run passed.
 */
public final class SeedRunner implements LongFunction<String> {

    @Override
    public String apply(long seed) {
        return Scenario.run(seed)
                .failure()
                .map(failure -> failure instanceof InvariantViolation ? failure.getMessage() : failure.toString())
                .orElse("");
    }
}
