package io.quorate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTextTest {

    @ParameterizedTest
    @CsvSource({"999, 999 ms", "1000, 1.00 s", "1005, 1.01 s", "119600, 2 min 0 s", "233000, 3 min 53 s"})
    void anOutageKeepsItsSeconds(long millis, String text) {
        assertThat(TimeText.outage(millis)).isEqualTo(text);
    }
}
