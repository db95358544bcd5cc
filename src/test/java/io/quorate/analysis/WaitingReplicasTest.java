package io.quorate.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingReplicasTest {

    /**
     * The replicas to reconnect {@code seconds} after the source returns, on a node that has forced no reconnect so
     * far.
     */
    private static List<InstanceKey> reconnected(String outage, String replica, int seconds) {
        Topology afterReturn = Topologies.parse("db1\n+ db2 " + replica);
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH)
                .after(Topologies.parse("db1 failing=2s " + outage + "\n+ db2", Topologies.NOW.minusSeconds(4)))
                .after(Topologies.parse(
                        "db1 failing=4s " + outage + "\n+ db2 " + replica, Topologies.NOW.minusSeconds(2)))
                .after(afterReturn);
        return WaitingReplicas.of(afterReturn, memory, Topologies.NOW.plusSeconds(seconds)).stream()
                .flatMap(action -> action.targets().stream())
                .toList();
    }

    @Test
    void aReplicaThatFailedDuringAStallIsReconnectedForAWhile() {
        assertThat(reconnected("timeout", "io-error", 0)).containsExactly(Topologies.key("db2"));
        assertThat(reconnected("timeout", "io-error", 20)).isEmpty();
    }

    @Test
    void aReplicaOfARestartedSourceIsReconnectedUntilItsConnectRetryHasPassed() {
        assertThat(reconnected("refused", "io-error", 0)).containsExactly(Topologies.key("db2"));
        assertThat(reconnected("refused", "io-error", 40)).containsExactly(Topologies.key("db2"));
        assertThat(reconnected("refused", "io-error", 70)).isEmpty();
    }

    @Test
    void aNodeThatMissedTheOutageUsesTheSourcesUptime() {
        assertThat(actionsOfANewNode("db1 uptime=10s\n+ db2 io-error")).hasSize(1);
        assertThat(actionsOfANewNode("db1 uptime=10m\n+ db2 io-error")).isEmpty();
        assertThat(actionsOfANewNode("db1 uptime=10s downtime\n+ db2 io-error")).isEmpty();
    }

    private static List<EmergencyAction> actionsOfANewNode(String topologyText) {
        Topology topology = Topologies.parse(topologyText);
        return WaitingReplicas.of(
                topology, AnalysisMemory.startingAt(Instant.EPOCH).after(topology), Topologies.NOW);
    }

    @Test
    void doesNotReconnectStoppedReplicasOrReplicasInMaintenance() {
        assertThat(reconnected("refused", "io-error maintenance", 0)).isEmpty();
        assertThat(reconnected("timeout", "io-error io-stopped", 0)).isEmpty();
        assertThat(reconnected("timeout", "mariadb io-error sql-stopped", 0)).isEmpty();
    }
}
