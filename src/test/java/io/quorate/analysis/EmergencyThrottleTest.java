package io.quorate.analysis;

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

    private static final EmergencyAction READ = action(EmergencyAction.Kind.RE_READ_REPLICAS, Duration.ofMillis(200));
    private static final EmergencyAction RESTART =
            action(EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS, Duration.ofSeconds(30));

    @Test
    void allowsAnActionAgainAfterItsInterval() {
        EmergencyThrottle.Selection first = EmergencyThrottle.NONE.allow(READ, NOW);
        assertThat(first.targets()).containsExactly(key("db2"), key("db3"));

        assertThat(first.next().allow(READ, NOW.plusMillis(199)).targets()).isEmpty();
        assertThat(first.next().allow(READ, NOW.plusMillis(200)).targets()).hasSize(2);
    }

    @Test
    void throttlesEachServerSeparately() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.allow(key("db2"), RESTART, NOW).next();

        assertThat(throttle.allow(RESTART, NOW.plusSeconds(1)).targets()).containsExactly(key("db3"));
        assertThat(throttle.allow(key("db2"), RESTART, NOW.plusSeconds(1)).isAllowed())
                .isFalse();
    }

    @Test
    void aProbeDoesNotThrottleARestart() {
        EmergencyThrottle throttle = EmergencyThrottle.NONE.allow(READ, NOW).next();

        assertThat(throttle.allow(RESTART, NOW).targets()).hasSize(2);
    }

    /** The new primary may hang before the old primary's throttle interval has passed. */
    @Test
    void throttlesReconnectsSeparatelyForEachSource() {
        EmergencyThrottle throttle = EmergencyThrottle.NONE.allow(RESTART, NOW).next();
        EmergencyAction next = action(EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS, "db4", Duration.ofSeconds(30));

        assertThat(throttle.allow(next, NOW.plusSeconds(1)).targets()).hasSize(2);
        assertThat(throttle.allow(RESTART, NOW.plusSeconds(1)).targets()).isEmpty();
    }

    @Test
    void sourceAndReplicaProbesShareOneThrottle() {
        EmergencyThrottle throttle =
                EmergencyThrottle.NONE.allow(key("db2"), READ, NOW).next();
        EmergencyAction asSource = new EmergencyAction(
                EmergencyAction.Kind.RE_READ_SOURCE, List.of(key("db2")), key("db2"), Duration.ofSeconds(1), "a test");

        assertThat(throttle.allow(asSource, NOW.plusMillis(500)).targets()).isEmpty();
    }

    @Test
    void aThrottledActionLeavesTheStateUnchanged() {
        EmergencyThrottle throttle = EmergencyThrottle.NONE.allow(READ, NOW).next();

        assertThat(throttle.allow(READ, NOW).next()).isSameAs(throttle);
    }
}
