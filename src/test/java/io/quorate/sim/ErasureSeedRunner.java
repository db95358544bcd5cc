package io.quorate.sim;

import java.util.function.LongFunction;

/** As {@link SeedRunner}, for the {@link ErasureScenario}. */
public final class ErasureSeedRunner implements LongFunction<String> {

    @Override
    public String apply(long seed) {
        return SeedRunner.describe(ErasureScenario.run(seed));
    }
}
