package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose own address is spelled differently from their entry in RaftNodes. */
@Tag(Rotation.TAG)
class NodeNamesIT {

    private static final List<String> HOST_NAMES =
            List.of("node1.quorate.test", "node2.quorate.test", "node3.quorate.test");

    private final LoopbackNetwork network = new LoopbackNetwork(HOST_NAMES.size());
    private HostsFile hosts;
    private QuorateCluster cluster;

    /** Each node has its IP address in RaftBind, no RaftAdvertise, and the names in RaftNodes. */
    @BeforeEach
    void configure(@TempDir Path folder) {
        hosts = new HostsFile(folder);
        for (int i = 0; i < HOST_NAMES.size(); i++) {
            hosts.set(HOST_NAMES.get(i), network.nodeHosts().get(i).peerAddress());
        }
        NodeOptions options = NodeOptions.fromClasspath()
                .withJvmOption(hosts.jvmOption())
                .with("RaftAdvertise", NodeConfigFile.jsonString(""));
        cluster = QuorateCluster.of(network, options, HOST_NAMES, Map.of());
    }

    @AfterEach
    void stop() {
        cluster.close();
        network.close();
    }

    @Test
    void aClusterFormsWithIpAddressesInRaftBindAndHostNamesInRaftNodes() {
        cluster.start();

        KeyClient keyClient = new KeyClient(cluster);
        keyClient.write(cluster.node(0), "key", "1");
        assertThat(keyClient.read(cluster.node(2), "key")).isEqualTo("1");
        assertThat(cluster.nodes()).noneMatch(node -> node.logOutput().contains("Dropping Handshake"));
    }

    @Test
    void refusesARaftBindNameThatDiffersFromRaftNodesBeforeStoringAnything() {
        ClusterNode node = cluster.node(0);
        hosts.set("node1", network.nodeHosts().get(0).peerAddress());
        node.configFile().set("RaftBind", NodeConfigFile.jsonString("node1"));

        node.start();

        assertThat(node.awaitExit()).isEqualTo(1);
        assertThat(node.logOutput()).contains("\"" + HOST_NAMES.get(0) + ":" + network.raftPort() + "\"");
        assertThat(node.dataFolder()).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void logsAPeerWhoseAdvertisedAddressDiffersFromRaftNodes() {
        ClusterNode advertisingNode = cluster.node(0);
        advertisingNode.configFile().set("RaftAdvertise", NodeConfigFile.jsonString(HOST_NAMES.get(0)));
        advertisingNode.start();
        cluster.node(1).start();

        String peer = network.nodeHosts().get(1).peerAddress() + ":" + network.raftPort();
        cluster.await(
                advertisingNode + " logs the address mismatch",
                () -> advertisingNode
                        .logOutput()
                        .lines()
                        .anyMatch(line -> line.contains(peer) && line.contains("RaftAdvertise")));
    }
}
