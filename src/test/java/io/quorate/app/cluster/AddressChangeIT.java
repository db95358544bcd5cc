package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes know each other by host name, and one name later resolves to a new address, as in a cloud. */
@Tag(Rotation.TAG)
class AddressChangeIT {

    private static final int NODE_COUNT = 3;
    private static final List<String> HOST_NAMES = IntStream.rangeClosed(1, NODE_COUNT)
            .mapToObj(number -> "node" + number + ".quorate.test")
            .toList();

    private static final LoopbackNetwork NETWORK = new LoopbackNetwork(NODE_COUNT);

    @TempDir
    private static Path folder;

    private static final List<String> ADDRESSES = new ArrayList<>();
    private static QuorateCluster raftCluster;
    private static KeyClient keyClient;

    /** The configuration files contain only host names, no IP addresses. */
    @BeforeAll
    static void start() {
        NETWORK.nodeHosts().forEach(nodeHost -> ADDRESSES.add(nodeHost.peerAddress()));
        writeHostsFile();
        raftCluster = QuorateCluster.of(
                NETWORK,
                NodeOptions.fromClasspath().withJvmOption("-Djdk.net.hosts.file=" + hostsFile()),
                HOST_NAMES,
                Map.of());
        raftCluster.nodes().forEach(node -> {
            String name = HOST_NAMES.get(node.number());
            node.configFile()
                    .set("RaftBind", NodeConfigFile.jsonString(name))
                    .set("ListenAddress", NodeConfigFile.jsonString(name + ":" + NETWORK.httpPort()))
                    .set("HTTPAdvertise", NodeConfigFile.jsonString("http://" + name + ":" + NETWORK.httpPort()));
        });
        raftCluster.start();
        keyClient = new KeyClient(raftCluster);
    }

    @AfterAll
    static void stop() {
        raftCluster.close();
        NETWORK.close();
    }

    private static Path hostsFile() {
        return folder.resolve("hosts");
    }

    private static void writeHostsFile() {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        IntStream.range(0, NODE_COUNT).forEach(i -> lines.add(ADDRESSES.get(i) + " " + HOST_NAMES.get(i)));
        try {
            Path temporaryFile = Files.write(folder.resolve("hosts.new"), lines);
            Files.move(temporaryFile, hostsFile(), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theClusterFindsANodeAtItsNewAddress() {
        ClusterNode movedNode = raftCluster.anyFollower();
        keyClient.write(movedNode, "before-move", "1");
        movedNode.kill();
        ADDRESSES.set(movedNode.number(), NETWORK.secondAddress(movedNode.number()));
        writeHostsFile();
        movedNode.setHttpHost(ADDRESSES.get(movedNode.number()));
        movedNode.start();
        raftCluster.awaitHealthy();
        assertThat(keyClient.read(movedNode, "before-move")).isEqualTo("1");

        // With the third node down, a write needs the moved node's acknowledgement.
        ClusterNode thirdNode =
                raftCluster.others(movedNode, raftCluster.leader()).get(0);
        thirdNode.kill();
        keyClient.write(movedNode, "needs-moved-node", "2");
        thirdNode.start();
        raftCluster.awaitHealthy();

        assertRequestsAreForwardedToNewAddress(movedNode, thirdNode);
    }

    private static void assertRequestsAreForwardedToNewAddress(ClusterNode movedNode, ClusterNode thirdNode) {
        String name = HOST_NAMES.get(movedNode.number()) + ":" + NETWORK.raftPort();
        raftCluster.await("leadership is transferred to " + name, () -> {
            if (!movedNode.isLeader()) {
                thirdNode.request("POST", "/api/v2/raft/transfer/" + name, "", "");
            }
            return movedNode.isLeader();
        });
        raftCluster.await(
                thirdNode + " forwards requests to " + name,
                () -> thirdNode
                        .get("/api/headers?consistency=leader")
                        .filter(response -> response.isOk() && response.body().contains("X-Quorate-Forwarded"))
                        .isPresent());
        assertThat(movedNode.isLeader()).isTrue();
        keyClient.write(thirdNode, "forwarded", "3");
        assertThat(keyClient.read(movedNode, "forwarded")).isEqualTo("3");
    }
}
