package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the client library against three real nodes, one of which is killed.
 *
 * <p>{@code withPatience} sets how long the client retries a request, {@code notes()} is the API for tags and
 * downtimes, and {@code forOneQuestion} creates a client for short-lived programs.
 */
@Tag(Rotation.TAG)
class ClientRaftClusterIT {

    private static final Network NETWORK = new LoopbackNetwork(3);
    private static final QuorateCluster RAFT_CLUSTER = QuorateCluster.of(NETWORK, NodeOptions.fromClasspath());
    private static final ServerKey DB1 = ServerKey.parse("db1.invalid");

    @BeforeAll
    static void start() {
        RAFT_CLUSTER.start();
    }

    @AfterAll
    static void stop() {
        RAFT_CLUSTER.close();
        NETWORK.close();
    }

    private static String address(ClusterNode node) {
        return "http://" + node.httpAddress().getAddress().getHostAddress() + ":"
                + node.httpAddress().getPort();
    }

    private static ClientSettings settingsForAllNodes() {
        return ClientSettings.of(RAFT_CLUSTER.nodes().stream()
                        .map(ClientRaftClusterIT::address)
                        .toArray(String[]::new))
                .withPatience(Duration.ofMinutes(1));
    }

    @Test
    void switchesToTheNewLeaderAfterTheOldOneIsKilled() {
        QuorateClient client = QuorateClient.of(settingsForAllNodes());
        ClusterNode oldLeader = RAFT_CLUSTER.leader();
        assertThat(QuorateClient.await(client.endpoint())).hasToString(address(oldLeader) + "/api");
        QuorateClient.await(client.notes().tag(DB1, "before-kill=yes"));
        oldLeader.kill();
        QuorateClient.await(client.notes().tag(DB1, "after-kill=yes"));
        assertThat(QuorateClient.await(client.notes().tags(DB1))).containsExactly("after-kill=yes", "before-kill=yes");
        assertThat(QuorateClient.await(client.endpoint()))
                .hasToString(address(RAFT_CLUSTER.awaitLeaderAmong(RAFT_CLUSTER.others(oldLeader))) + "/api");
        oldLeader.start();
        RAFT_CLUSTER.awaitHealthy();
    }

    @Test
    void sendsChangesWhenTheOnlyEndpointIsAFollower() {
        QuorateClient client = QuorateClient.forOneQuestion(
                ClientSettings.of(address(RAFT_CLUSTER.anyFollower())).withPatience(Duration.ofMinutes(1)));
        QuorateClient.await(client.recoveries().disable());
        assertThat(QuorateClient.await(client.recoveries().areEnabled())).isFalse();
        QuorateClient.await(client.recoveries().enable());
        assertThat(QuorateClient.await(client.nodes().members())).hasSize(3);
        assertThat(QuorateClient.await(client.nodes().health()).isHealthy()).isTrue();
    }
}
