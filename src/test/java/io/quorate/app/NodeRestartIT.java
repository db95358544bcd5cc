package io.quorate.app;

import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The last known topology survives a restart of the node. */
class NodeRestartIT {

    @Test
    void replacesAPrimaryThatDiedBeforeTheNodeRestarted() {
        try (FailoverFixture fixture = FailoverFixture.start(
                TestServers.failoverVersions().get(0),
                builder -> builder.replicas(2),
                Map.of("InstancePollSeconds", 1, "RecoverMasterClusterFilters", List.of()))) {
            fixture.awaitProbeRounds(1);
            fixture.primary().kill();

            fixture.node().restart(Map.of("RecoverMasterClusterFilters", List.of("*")));

            FailoverFixture.awaitThat("a recovery starts before the replicas' next connection retry")
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> !fixture.recoveries().isEmpty());
            fixture.assertThatRecovery(fixture.awaitRecovery())
                    .isRecordedAs(fixture.primary().key(), "DeadMaster")
                    .replicatesToAllReplicas();
        }
    }
}
