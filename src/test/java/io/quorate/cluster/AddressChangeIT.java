package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes know each other by host name, and one name later resolves to a new address, as in a cloud. */
class AddressChangeIT {

    private static final int SIZE = 3;
    private static final List<String> NAMES = IntStream.rangeClosed(1, SIZE)
            .mapToObj(number -> "node" + number + ".quorate.test")
            .toList();

    private static final LoopbackNetwork NETWORK = new LoopbackNetwork(SIZE);

    @TempDir
    private static Path folder;

    private static final List<String> ADDRESSES = new ArrayList<>();
    private static NodeGroup group;
    private static KeyClient keyClient;

    /** The configuration files contain only host names, no IP addresses. */
    @BeforeAll
    static void start() {
        NETWORK.nodeHosts().forEach(nodeHost -> ADDRESSES.add(nodeHost.peerAddress()));
        writeHosts();
        group = NodeGroup.of(
                NETWORK,
                NodeOptions.fromClasspath().withJvmOption("-Djdk.net.hosts.file=" + hostsFile()),
                NAMES,
                Map.of());
        group.nodes().forEach(node -> {
            String name = NAMES.get(node.number());
            node.file()
                    .set("RaftBind", NodeConfigFile.jsonString(name))
                    .set("ListenAddress", NodeConfigFile.jsonString(name + ":" + NETWORK.httpPort()))
                    .set("HTTPAdvertise", NodeConfigFile.jsonString("http://" + name + ":" + NETWORK.httpPort()));
        });
        group.start();
        keyClient = new KeyClient(group);
    }

    @AfterAll
    static void stop() {
        group.close();
        NETWORK.close();
    }

    private static Path hostsFile() {
        return folder.resolve("hosts");
    }

    private static void writeHosts() {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        IntStream.range(0, SIZE).forEach(i -> lines.add(ADDRESSES.get(i) + " " + NAMES.get(i)));
        try {
            Path temporaryFile = Files.write(folder.resolve("hosts.new"), lines);
            Files.move(temporaryFile, hostsFile(), StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theClusterFindsANodeAtItsNewAddress() {
        ClusterNode moved = group.anyFollower();
        keyClient.write(moved, "before", "1");
        moved.kill();
        ADDRESSES.set(moved.number(), NETWORK.secondAddress(moved.number()));
        writeHosts();
        moved.setHttpHost(ADDRESSES.get(moved.number()));
        moved.start();
        group.awaitHealthy();
        assertThat(keyClient.read(moved, "before")).isEqualTo("1");

        // With the third node down, a write needs the moved node's acknowledgement.
        ClusterNode third = group.others(moved, group.leader()).get(0);
        third.kill();
        keyClient.write(moved, "counted", "2");
        third.start();
        group.awaitHealthy();

        assertRequestsAreForwardedToNewAddress(moved, third);
    }

    private static void assertRequestsAreForwardedToNewAddress(ClusterNode moved, ClusterNode third) {
        String name = NAMES.get(moved.number()) + ":" + NETWORK.raftPort();
        group.await("leadership is transferred to " + name, () -> {
            if (!moved.isLeader()) {
                third.request("POST", "/api/v2/raft/transfer/" + name, "", "");
            }
            return moved.isLeader();
        });
        group.await(
                third + " forwards requests to " + name,
                () -> third.get("/api/headers?consistency=leader")
                        .filter(response -> response.isOk() && response.body().contains("X-Quorate-Forwarded"))
                        .isPresent());
        assertThat(moved.isLeader()).isTrue();
        keyClient.write(third, "passed-on", "3");
        assertThat(keyClient.read(moved, "passed-on")).isEqualTo("3");
    }
}
