package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AppendLatencyMonitorTest {

    private final AppendLatencyMonitor monitor = new AppendLatencyMonitor();
    private long nowNanos = 7_000;

    private Optional<AppendLatencyMonitor.Notice> append(long millis) {
        monitor.begin(nowNanos);
        nowNanos += Duration.ofMillis(millis).toNanos();
        return monitor.finish(nowNanos);
    }

    private Optional<AppendLatencyMonitor.Notice> checkAfter(Duration delay) {
        nowNanos += delay.toNanos();
        return monitor.check(nowNanos);
    }

    @Test
    void fastAppendsAreNotReported() {
        assertThat(append(499)).isEmpty();
        assertThat(checkAfter(Duration.ofHours(1))).isEmpty();
        assertThat(monitor.latency())
                .isEqualTo(new DiskLatency(Optional.of(Duration.ofMillis(499)), 0, Optional.empty()));
    }

    @Test
    void aSlowPeriodIsReportedOnceAtItsStartAndOnceAtItsEnd() {
        assertThat(append(730).orElseThrow().message()).contains("took 730 ms (threshold 500 ms)");
        assertThat(append(5)).isEmpty();
        assertThat(append(1900)).isEmpty();
        assertThat(monitor.latency())
                .isEqualTo(
                        new DiskLatency(Optional.of(Duration.ofMillis(1900)), 2, Optional.of(Duration.ofMillis(1900))));
        assertThat(checkAfter(Duration.ofSeconds(59))).isEmpty();
        AppendLatencyMonitor.Notice recoveryNotice =
                checkAfter(Duration.ofSeconds(1)).orElseThrow();
        assertThat(recoveryNotice.isSlow()).isFalse();
        assertThat(recoveryNotice.message()).contains("2 appends", "the slowest 1900 ms");
        assertThat(monitor.latency().slowestAppend()).isEmpty();
        assertThat(append(600).orElseThrow().isSlow()).isTrue();
    }

    @Test
    void aHungAppendIsReportedBeforeItCompletes() {
        monitor.begin(nowNanos);
        assertThat(checkAfter(Duration.ofMillis(499))).isEmpty();
        assertThat(checkAfter(Duration.ofMillis(1)).orElseThrow().message()).contains("has taken 500 ms");
        assertThat(checkAfter(Duration.ofMinutes(2))).isEmpty();
        assertThat(monitor.latency().slowestAppend()).contains(Duration.ofMillis(120_500));
        assertThat(monitor.finish(nowNanos)).isEmpty();
        assertThat(monitor.latency().slowAppends()).isEqualTo(1);
    }

    @Test
    void theCompletionOfAnAppendThatNeverStartedIsIgnored() {
        assertThat(monitor.finish(nowNanos)).isEmpty();
        assertThat(monitor.latency()).isEqualTo(DiskLatency.UNKNOWN);
    }
}
