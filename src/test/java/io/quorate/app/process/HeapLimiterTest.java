package io.quorate.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapLimiterTest {

    @ParameterizedTest
    @CsvSource({"30, 0, false", "33, 0, true", "50, 20, false", "290, 200, false", "301, 200, true"})
    void collectsOnlyAfterGrowthInProportionToTheLiveData(long usedMegabytes, long liveMegabytes, boolean isDue) {
        assertThat(HeapLimiter.isDue(usedMegabytes << 20, liveMegabytes << 20)).isEqualTo(isDue);
    }
}
