package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withConfirmation;
import static io.quorate.control.diagnose.analysis.ConfirmationFixtures.withStallTimeout;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timing of forced replica reconnects while a primary hangs. */
class EmergencyActionsTest {

    private EmergencyThrottle throttle = EmergencyThrottle.NONE;

    /**
     * Simulates a primary that hangs for the given duration, beginning at the given second. Returns the seconds at
     * which replicas were reconnected.
     */
    private List<Integer> reconnectTimes(int startSecond, int durationSeconds) {
        List<Integer> reconnectSeconds = new ArrayList<>();
        for (int second = startSecond + 2; second < startSecond + durationSeconds; second++) {
            Instant now = Topologies.NOW.plusSeconds(second);
            int secondsFailing = second - startSecond;
            Topology topology = Topologies.parse(
                    "db1 timeout attempts=5 failing=" + secondsFailing + "s seen=" + (secondsFailing + 1)
                            + "s\n+ db2\n+ db3",
                    now);
            for (Diagnosis diagnosis : AnalyzerFixtures.analyze(
                    topology,
                    withConfirmation(AnalysisSettings.DEFAULT, withStallTimeout(Confirmation.DEFAULT, Duration.ZERO)),
                    now)) {
                for (EmergencyAction action : diagnosis.emergencyActions()) {
                    if (action.kind() == EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS) {
                        EmergencyThrottle.Selection selection = throttle.tryAcquire(action, now);
                        throttle = selection.updatedThrottle();
                        if (!selection.targets().isEmpty()) {
                            reconnectSeconds.add(second);
                        }
                    }
                }
            }
        }
        return reconnectSeconds;
    }

    @Test
    void forcedReconnectsBackOffWhileThePrimaryHangs() {
        assertThat(reconnectTimes(0, 200)).containsExactly(2, 32, 64, 128);
    }

    @Test
    void aNewOutageResetsTheBackoff() {
        assertThat(reconnectTimes(0, 5)).containsExactly(2);
        assertThat(reconnectTimes(7, 20)).containsExactly(12);
    }
}
