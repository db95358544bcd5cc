package io.quorate.health.findings;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportScheduleTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # servers, large outage, milliseconds of the last report, seconds until the next
                    4, false,     5,  2
                  500, false,    50,  5
                 5000, false,   300, 10
                 5000, true,    300, 30
                 5000, false,  1000, 20
                 5000, true,   2000, 40
                 5000, false, 10000, 60
            """)
    void aLargeFleetALargeOutageAndASlowReportDelayTheNextReport(
            int servers, boolean isLargeOutage, int reportMillis, int seconds) {
        ReportSchedule schedule = new ReportSchedule();
        assertThat(schedule.isDue(servers, isLargeOutage, Instant.EPOCH)).isTrue();

        schedule.recordStart(Instant.EPOCH);
        schedule.recordDuration(Duration.ofMillis(reportMillis));

        Instant dueAt = Instant.EPOCH.plusSeconds(seconds);
        assertThat(schedule.isDue(servers, isLargeOutage, dueAt)).isFalse();
        assertThat(schedule.isDue(servers, isLargeOutage, dueAt.plusMillis(1))).isTrue();
    }

    @Test
    void noBackgroundReportRunsInTheFirstHalfMinuteOfALargeOutage() {
        ReportSchedule schedule = new ReportSchedule();
        schedule.recordStart(Instant.EPOCH);
        schedule.recordDuration(Duration.ofSeconds(2));

        assertThat(schedule.isDue(5000, false, Instant.ofEpochSecond(38))).isFalse();
        assertThat(schedule.isDue(5000, true, Instant.ofEpochSecond(67))).isFalse();
        assertThat(schedule.isDue(5000, true, Instant.ofEpochSecond(69))).isTrue();
    }
}
