package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.jobs.JobKind;
import org.junit.jupiter.api.Test;

/** Runs the first seeds that end with an {@link AdviceCheck}. */
class AdviceTest {

    @Test
    void noAdvisedCommandIsRefused() {
        SeedSeries series = SeedSeries.run(Plan.FIRST_SEED_WITH_ALL_ADVICE, 60, 1);

        assertThat(series.failureReport()).isEmpty();
        assertThat(series.seedsWith(JobKind.REJOIN_ALL)).isGreaterThan(15);
        assertThat(series.seedsWith(AdviceCheck.Outcome.WHOLE_BY_ADVICE)).isGreaterThan(15);
    }
}
