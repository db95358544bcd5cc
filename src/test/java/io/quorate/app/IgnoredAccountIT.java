package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Replicas that serve other systems are recognized by their replication account and ignored. */
class IgnoredAccountIT {

    @Test
    void forgetsAReplicaWhoseReplicationAccountIsIgnored() {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .replica(ReplicaSpec.named("warehouse").withAccount("etl_reader"))
                        .start();
                LocalNode node = LocalNode.withSeeds(
                        List.of(servers.replicas().get(0).key()),
                        Map.of("DiscoveryIgnoreReplicationUsernameFilters", List.of("^etl_")))) {
            InstanceKey ignoredReplica = servers.server("warehouse").key();
            FailoverFixture.awaitThat("the node has probed and forgotten the ignored replica")
                    .until(() -> node.readModel()
                            .view()
                            .state()
                            .fleet()
                            .isForgottenAt(ignoredReplica, Instant.now().plusSeconds(600)));

            assertThat(node.readModel().view().state().fleet().known())
                    .containsExactlyInAnyOrder(
                            servers.primary().key(), servers.server("replica1").key());
            assertThat(node.readModel().view().clusterOf(ignoredReplica)).isEmpty();
        }
    }
}
