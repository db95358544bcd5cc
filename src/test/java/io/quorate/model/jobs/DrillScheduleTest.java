package io.quorate.model.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrillScheduleTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            daily 03:00 UTC             | 2026-01-05T03:00:00Z | 2026-01-05T03:00:00Z
            daily 03:00 UTC             | 2026-01-05T02:59:59Z | 2026-01-04T03:00:00Z
            Mon,thu 03:00 Europe/Berlin | 2026-01-07T12:00:00Z | 2026-01-05T02:00:00Z
            mon 03:00 Europe/Berlin     | 2026-07-06T00:59:00Z | 2026-06-29T01:00:00Z
            mon 01:00 +09:00            | 2026-01-04T16:00:00Z | 2026-01-04T16:00:00Z
            # The clocks skip 02:30 in March, and repeat it in October.
            sun 02:30 Europe/Berlin     | 2026-03-29T12:00:00Z | 2026-03-29T01:30:00Z
            sun 02:30 Europe/Berlin     | 2026-10-25T01:31:00Z | 2026-10-25T00:30:00Z
            """)
    void findsTheLatestTime(String schedule, Instant now, Instant expected) {
        assertThat(DrillSchedule.parse(schedule).orElseThrow().latestAt(now)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "sun 03:00",
                "sunday 03:00 UTC",
                "sun, 03:00 UTC",
                "sun 24:00 UTC",
                "sun 03:00 Berlin",
                "0 3 * * 0"
            })
    void rejectsOtherText(String text) {
        assertThat(DrillSchedule.isValid(text)).isFalse();
    }
}
