package io.quorate.sim;

import java.util.function.LongFunction;

/** As {@link SeedRunner}, for the {@link LosslessScenario}. */
public final class LosslessSeedRunner implements LongFunction<String> {

    @Override
    public String apply(long seed) {
        return SeedRunner.describe(LosslessScenario.run(seed));
    }
}
