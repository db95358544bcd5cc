package io.quorate.app.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.TopologyHistory;
import io.quorate.model.TopologySnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologySnapshotScheduleTest {

    private static final Instant START = Instant.parse("2026-03-01T10:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void aSnapshotIsDueImmediatelyAndThenOncePerInterval() {
        assertThat(TopologySnapshotSchedule.isDue(TopologyHistory.EMPTY, START, DAY))
                .isTrue();
        TopologyHistory historyWithSnapshot = new TopologyHistory(List.of(new TopologySnapshot(START, List.of())));
        assertThat(TopologySnapshotSchedule.isDue(
                        historyWithSnapshot, START.plus(DAY).minusMillis(1), DAY))
                .isFalse();
        assertThat(TopologySnapshotSchedule.isDue(historyWithSnapshot, START.plus(DAY), DAY))
                .isTrue();
    }
}
