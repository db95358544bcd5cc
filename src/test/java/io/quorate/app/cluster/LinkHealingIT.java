package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that nodes reconnect after an address change or a long partition. The nodes address each other by host name,
 * and run in network namespaces with the kernel's default TCP settings.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class LinkHealingIT {

    private static final List<String> HOST_NAMES =
            List.of("node1.quorate.test", "node2.quorate.test", "node3.quorate.test");

    /** TCP retransmits about 51 s and 105 s after the first loss, and not in between. */
    private static final Duration LONG_PARTITION = Duration.ofSeconds(57);

    /** Expires before the next TCP retransmission, so the nodes must reconnect without waiting for it. */
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(40);

    private NamespaceNetwork network;
    private HostsFile hosts;
    private QuorateCluster raftCluster;
    private KeyClient keyClient;

    @BeforeAll
    void start(@TempDir Path folder) {
        NamespaceNetwork.firewallUnavailabilityReason().ifPresent(Assumptions::abort);
        network = NamespaceNetwork.open(HOST_NAMES.size());
        hosts = new HostsFile(folder);
        for (int i = 0; i < HOST_NAMES.size(); i++) {
            hosts.set(HOST_NAMES.get(i), network.address(i));
        }
        NodeOptions options = NodeOptions.fromClasspath()
                .withJvmOption(hosts.jvmOption())
                .with("RaftBind", NodeConfigFile.jsonString("0.0.0.0"));
        raftCluster = QuorateCluster.of(network, options, HOST_NAMES, Map.of());
        raftCluster.start();
        keyClient = new KeyClient(raftCluster);
    }

    @AfterAll
    void stop() {
        if (raftCluster != null) {
            raftCluster.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void aNodeRestartedAtANewAddressCountsTowardsTheQuorum() {
        ClusterNode movedNode = raftCluster.anyFollower();
        keyClient.write(movedNode, "before-move", "1");

        String address = network.changeAddress(movedNode.number());
        movedNode.kill();
        hosts.set(HOST_NAMES.get(movedNode.number()), address);
        movedNode.start();

        raftCluster.awaitHealthy();
        ClusterNode thirdNode = raftCluster.others(movedNode).get(0);
        thirdNode.kill();
        keyClient.write(movedNode, "after-move", "2");
        assertThat(keyClient.read(movedNode, "before-move")).isEqualTo("1");
        thirdNode.start();
        raftCluster.awaitHealthy();
    }

    @Test
    @Tag("long")
    void aRunningNodeIsFoundAtANewAddress() {
        ClusterNode movedNode = raftCluster.anyFollower();
        hosts.set(HOST_NAMES.get(movedNode.number()), network.changeAddress(movedNode.number()));
        keyClient.write(raftCluster.others(movedNode).get(0), "moved-while-running", "1");
        assertThat(keyClient.read(movedNode, "moved-while-running")).isEqualTo("1");
        raftCluster.awaitHealthy();
    }

    @Test
    @Tag("long")
    void aLongOneWayPartitionHealsWithoutWaitingForTcpRetransmission() {
        ClusterNode leader = raftCluster.leader();
        ClusterNode partitionedNode = raftCluster.others(leader).get(0);
        long term = raftCluster.term();
        raftCluster.others(partitionedNode).forEach(other -> network.drop(other.number(), partitionedNode.number()));
        keyClient.write(leader, "partition", "1");
        LockSupport.parkNanos(LONG_PARTITION.toNanos());

        network.heal();

        raftCluster.await(partitionedNode + " is healthy", RECONNECT_TIMEOUT, partitionedNode::isHealthy);
        assertThat(keyClient.read(partitionedNode, "partition")).isEqualTo("1");
        raftCluster.assertAtMostOneElectionSince(term);
        Awaitility.await("only two connections from each peer are left")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () -> assertThat(inboundConnections(partitionedNode)).hasSize(4));
    }

    private List<String> inboundConnections(ClusterNode node) {
        List<String> command =
                new ArrayList<>(network.nodeHosts().get(node.number()).commandPrefix());
        command.addAll(List.of("ss", "-Htno", "state", "established", "sport = :" + network.raftPort()));
        return Commands.run(command.toArray(String[]::new)).lines().toList();
    }
}
