package io.quorate.service.api.v1;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoDurationTest {

    @ParameterizedTest
    @CsvSource({
        "PT0S, 0s",
        "PT0.000000090S, 90ns",
        "PT0.000350S, 350µs",
        "PT0.7S, 700ms",
        "PT0.003250001S, 3.250001ms",
        "PT1.668448966S, 1.668448966s",
        "PT10S, 10s",
        "PT2M0.5S, 2m0.5s",
        "PT1H, 1h0m0s",
    })
    void formatsDurationsLikeGo(Duration duration, String text) {
        assertThat(GoDuration.format(duration)).isEqualTo(text);
    }
}
