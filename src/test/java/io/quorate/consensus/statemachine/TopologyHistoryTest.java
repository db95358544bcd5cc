package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.TopologySnapshot;
import io.quorate.model.TopologySnapshot.Placement;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologyHistoryTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private static final Placement DB1 = new Placement(new InstanceKey("db1", 3306), Optional.empty(), "db1:3306");

    private static TopologySnapshot snapshot(Instant at, int serverCount) {
        return new TopologySnapshot(at, Collections.nCopies(serverCount, DB1));
    }

    private static TopologyHistory historyOf(TopologySnapshot... snapshots) {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (TopologySnapshot snapshot : snapshots) {
            state = new TopologyChange.RecordTopologies(snapshot).applyTo(state).state();
        }
        return state.topologies();
    }

    @Test
    void findsTheLatestSnapshotAtOrBeforeATime() {
        TopologyHistory history = historyOf(snapshot(NOW, 1), snapshot(NOW.plusSeconds(60), 2));
        assertThat(history.at(NOW.minusSeconds(1))).isEmpty();
        assertThat(history.at(NOW)).contains(snapshot(NOW, 1));
        assertThat(history.at(NOW.plusSeconds(59))).contains(snapshot(NOW, 1));
        assertThat(history.at(NOW.plusSeconds(9999))).contains(snapshot(NOW.plusSeconds(60), 2));
    }

    @Test
    void mergesSnapshotsWithTheSameTimestamp() {
        assertThat(historyOf(snapshot(NOW, 3), snapshot(NOW, 4)).snapshots()).containsExactly(snapshot(NOW, 7));
    }

    @Test
    void dropsTheOldestSnapshotsBeyondTheServerLimit() {
        TopologyHistory history = historyOf(
                snapshot(NOW, 9_000),
                snapshot(NOW.plusSeconds(1), 9_000),
                snapshot(NOW.plusSeconds(2), 9_000),
                snapshot(NOW.plusSeconds(3), 30_000));
        assertThat(history.snapshots()).hasSize(1);
        assertThat(historyOf(
                                snapshot(NOW, 9_000),
                                snapshot(NOW.plusSeconds(1), 9_000),
                                snapshot(NOW.plusSeconds(2), 9_000))
                        .snapshots())
                .hasSize(2);
    }

    @Test
    void dropsTheOldestSnapshotsBeyondTheSnapshotLimit() {
        TopologySnapshot[] snapshots = new TopologySnapshot[TopologyHistory.MAX_SNAPSHOTS + 3];
        for (int i = 0; i < snapshots.length; i++) {
            snapshots[i] = snapshot(NOW.plusSeconds(i), 1);
        }
        assertThat(historyOf(snapshots).snapshots())
                .hasSize(TopologyHistory.MAX_SNAPSHOTS)
                .doesNotContain(snapshots[2]);
    }
}
