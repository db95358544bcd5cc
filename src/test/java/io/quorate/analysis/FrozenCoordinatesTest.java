package io.quorate.analysis;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class FrozenCoordinatesTest {

    private static final Duration THRESHOLD = Duration.ofSeconds(10);
    private static final String WAITING = "db1 semi-sync-active wait=1 clients=0 ";

    private static Topology topologyAt(int second, String topologyText) {
        return Topologies.parse(topologyText, time(second));
    }

    private static Instant time(int second) {
        return Topologies.NOW.plusSeconds(second);
    }

    private static boolean isFrozen(FrozenCoordinates frozen, Topology topology) {
        return frozen.isFrozenFor(topology.member(key("db1")).orElseThrow(), THRESHOLD);
    }

    @Test
    void coordinatesAreFrozenAfterTheThreshold() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE.after(topologyAt(0, WAITING));
        assertThat(isFrozen(frozen.after(topologyAt(10, WAITING)), topologyAt(10, WAITING)))
                .isFalse();
        assertThat(isFrozen(frozen.after(topologyAt(11, WAITING)), topologyAt(11, WAITING)))
                .isTrue();
    }

    @Test
    void unchangedCoordinatesStayFrozenIndefinitely() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE;
        for (int second = 0; second <= 600; second += 5) {
            frozen = frozen.after(topologyAt(second, WAITING));
        }
        assertThat(isFrozen(frozen, topologyAt(600, WAITING))).isTrue();
    }

    @Test
    void newCoordinatesRestartTheTimer() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE
                .after(topologyAt(0, WAITING))
                .after(topologyAt(9, WAITING + "binlog=bin.000001:2000"));
        Topology later = topologyAt(12, WAITING + "binlog=bin.000001:2000");

        assertThat(isFrozen(frozen.after(later), later)).isFalse();
    }

    @Test
    void enoughSemiSyncReplicasResetTheTimer() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE
                .after(topologyAt(0, WAITING))
                .after(topologyAt(5, "db1 semi-sync-active wait=1 clients=1"))
                .after(topologyAt(6, WAITING));

        assertThat(isFrozen(frozen.after(topologyAt(15, WAITING)), topologyAt(15, WAITING)))
                .isFalse();
    }

    @Test
    void timeWhileUnreachableDoesNotCount() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE.after(topologyAt(0, WAITING));
        Topology unreachable = topologyAt(60, WAITING + "timeout failing=58s seen=59s");

        assertThat(isFrozen(frozen.after(unreachable), unreachable)).isFalse();
    }

    @Test
    void unchangedCoordinatesReturnTheSameInstance() {
        FrozenCoordinates frozen = FrozenCoordinates.NONE.after(topologyAt(0, WAITING));

        assertThat(frozen.after(topologyAt(3, WAITING))).isSameAs(frozen);
    }
}
