package io.quorate.control.diagnose.analysis;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmergencyThrottleTest {

    private static final Instant NOW = Topologies.NOW;

    private static EmergencyAction action(EmergencyAction.Kind kind, Duration minInterval) {
        return action(kind, "db1", minInterval);
    }

    private static EmergencyAction action(EmergencyAction.Kind kind, String source, Duration minInterval) {
        return new EmergencyAction(kind, List.of(key("db2"), key("db3")), key(source), minInterval, "a test");
    }

    private static final EmergencyAction PROBE_REPLICAS =
            action(EmergencyAction.Kind.PROBE_REPLICAS, Duration.ofMillis(200));
    private static final EmergencyAction RESTART_IO_THREADS =
            action(EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS, Duration.ofSeconds(30));

    @Test
    void allowsAnActionAgainAfterItsInterval() {
        EmergencyThrottle.Selection firstSelection = EmergencyThrottle.NONE.tryAcquire(PROBE_REPLICAS, NOW);
        assertThat(firstSelection.targets()).containsExactly(key("db2"), key("db3"));

        assertThat(firstSelection
                        .updatedThrottle()
                        .tryAcquire(PROBE_REPLICAS, NOW.plusMillis(199))
                        .targets())
                .isEmpty();
        assertThat(firstSelection
                        .updatedThrottle()
                        .tryAcquire(PROBE_REPLICAS, NOW.plusMillis(200))
                        .targets())
                .hasSize(2);
    }

    @Test
    void aProbeIsAwaitedUntilItsResultArrivesOrForASecond() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.tryAcquire(PROBE_REPLICAS, NOW).updatedThrottle();
        Instant before = NOW.minusSeconds(3);

        assertThat(throttle.isAwaitingProbe(key("db2"), before, NOW.plusMillis(999)))
                .isTrue();
        assertThat(throttle.isAwaitingProbe(key("db2"), before, NOW.plusMillis(1000)))
                .isFalse();
        assertThat(throttle.isAwaitingProbe(key("db2"), NOW.plusMillis(5), NOW.plusMillis(300)))
                .isFalse();
        assertThat(throttle.isAwaitingProbe(key("db4"), before, NOW)).isFalse();
    }

    @Test
    void throttlesEachServerSeparately() {
        EmergencyThrottle throttle = EmergencyThrottle.NONE
                .tryAcquire(key("db2"), RESTART_IO_THREADS, NOW)
                .updatedThrottle();

        assertThat(throttle.tryAcquire(RESTART_IO_THREADS, NOW.plusSeconds(1)).targets())
                .containsExactly(key("db3"));
        assertThat(throttle.tryAcquire(key("db2"), RESTART_IO_THREADS, NOW.plusSeconds(1))
                        .isAllowed())
                .isFalse();
    }

    @Test
    void aProbeDoesNotThrottleAnIoThreadRestart() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.tryAcquire(PROBE_REPLICAS, NOW).updatedThrottle();

        assertThat(throttle.tryAcquire(RESTART_IO_THREADS, NOW).targets()).hasSize(2);
    }

    /** The new primary may hang before the old primary's throttle interval has passed. */
    @Test
    void throttlesReconnectsSeparatelyForEachSource() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.tryAcquire(RESTART_IO_THREADS, NOW).updatedThrottle();
        EmergencyAction restartForNewSource =
                action(EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS, "db4", Duration.ofSeconds(30));

        assertThat(throttle.tryAcquire(restartForNewSource, NOW.plusSeconds(1)).targets())
                .hasSize(2);
        assertThat(throttle.tryAcquire(RESTART_IO_THREADS, NOW.plusSeconds(1)).targets())
                .isEmpty();
    }

    @Test
    void sourceAndReplicaProbesShareOneThrottle() {
        EmergencyThrottle throttle = EmergencyThrottle.NONE
                .tryAcquire(key("db2"), PROBE_REPLICAS, NOW)
                .updatedThrottle();
        EmergencyAction sourceProbe = new EmergencyAction(
                EmergencyAction.Kind.PROBE_SOURCE, List.of(key("db2")), key("db2"), Duration.ofSeconds(1), "a test");

        assertThat(throttle.tryAcquire(sourceProbe, NOW.plusMillis(500)).targets())
                .isEmpty();
    }

    @Test
    void aThrottledActionLeavesTheStateUnchanged() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.tryAcquire(PROBE_REPLICAS, NOW).updatedThrottle();

        assertThat(throttle.tryAcquire(PROBE_REPLICAS, NOW).updatedThrottle()).isSameAs(throttle);
    }
}
