package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingReplicasTest {

    /**
     * Returns the replicas that the node would reconnect, {@code secondsAfterOutage} after their source has returned.
     * The node has not forced any reconnect yet.
     */
    private static List<InstanceKey> replicasToReconnect(
            String sourceFailure, String replicaAttributes, int secondsAfterOutage) {
        Topology topologyAfterOutage = Topologies.parse("db1\n+ db2 " + replicaAttributes);
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH)
                .updatedWith(
                        Topologies.parse("db1 failing=2s " + sourceFailure + "\n+ db2", Topologies.NOW.minusSeconds(4)))
                .updatedWith(Topologies.parse(
                        "db1 failing=4s " + sourceFailure + "\n+ db2 " + replicaAttributes,
                        Topologies.NOW.minusSeconds(2)))
                .updatedWith(topologyAfterOutage);
        return WaitingReplicas.of(topologyAfterOutage, memory, Topologies.NOW.plusSeconds(secondsAfterOutage)).stream()
                .flatMap(action -> action.targets().stream())
                .toList();
    }

    @Test
    void aReplicaThatFailedDuringAStallIsReconnectedOnlyIfTheStallEndedRecently() {
        assertThat(replicasToReconnect("timeout", "io-error", 0)).containsExactly(Topologies.key("db2"));
        assertThat(replicasToReconnect("timeout", "io-error", 20)).isEmpty();
    }

    @Test
    void aReplicaOfARestartedSourceIsReconnectedUntilItsConnectRetryHasPassed() {
        assertThat(replicasToReconnect("refused", "io-error", 0)).containsExactly(Topologies.key("db2"));
        assertThat(replicasToReconnect("refused", "io-error", 40)).containsExactly(Topologies.key("db2"));
        assertThat(replicasToReconnect("refused", "io-error", 70)).isEmpty();
    }

    @Test
    void aNodeThatMissedTheOutageUsesTheSourcesUptime() {
        assertThat(actionsOfANewlyStartedNode("db1 uptime=10s\n+ db2 io-error")).hasSize(1);
        assertThat(actionsOfANewlyStartedNode("db1 uptime=10m\n+ db2 io-error")).isEmpty();
        assertThat(actionsOfANewlyStartedNode("db1 uptime=10s downtime\n+ db2 io-error"))
                .isEmpty();
    }

    private static List<EmergencyAction> actionsOfANewlyStartedNode(String topologyText) {
        Topology topology = Topologies.parse(topologyText);
        return WaitingReplicas.of(
                topology, AnalysisMemory.startingAt(Instant.EPOCH).updatedWith(topology), Topologies.NOW);
    }

    @Test
    void doesNotReconnectStoppedReplicasOrReplicasInMaintenance() {
        assertThat(replicasToReconnect("refused", "io-error maintenance", 0)).isEmpty();
        assertThat(replicasToReconnect("timeout", "io-error io-stopped", 0)).isEmpty();
        assertThat(replicasToReconnect("timeout", "mariadb io-error sql-stopped", 0))
                .isEmpty();
    }
}
