package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with a heap of 256 MB and the default limits. */
@Tag(Rotation.TAG)
class StoreLimitsIT {

    private static final String PRIMARY_KV_KEY = "mysql/master/shop";

    private static NodeOptions smallHeapOptions() {
        List<String> program = new ArrayList<>(NodeOptions.fromClasspath().launchCommand());
        program.replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx256m" : word);
        return new NodeOptions(program, Map.of()).withJvmOption("-Xmn24m").withJvmOption("-XX:+ExitOnOutOfMemoryError");
    }

    private static NodeOptions monitoringOptions(SandboxTopology servers) {
        return smallHeapOptions()
                .with("MySQLTopologyUser", NodeConfigFile.jsonString("quorate"))
                .with("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                .with("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                .with("DetectClusterAliasQuery", NodeConfigFile.jsonString("SELECT 'shop'"))
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(servers.servers().stream()
                                .map(server -> server.key().toString())
                                .toList()))
                .with("RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")));
    }

    @Test
    void aClusterWithAFullStoreRefusesWritesButStillRestartsAndFailsOver() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(1)
                        .start();
                Network network = new LoopbackNetwork(3);
                QuorateCluster quorateCluster = QuorateCluster.of(network, monitoringOptions(servers))) {
            quorateCluster.start();
            LargeWrites writes = new LargeWrites(quorateCluster);
            awaitPublished(quorateCluster, servers.primary());
            assertRefusesOverlongPolicyName(quorateCluster);
            assertRefusesOversizedWrites(writes, quorateCluster.anyFollower());
            assertRefusesReusedRequestId(writes, quorateCluster.anyFollower());

            // The stopped node later needs a snapshot of the full store.
            ClusterNode stoppedNode = quorateCluster.anyFollower();
            stoppedNode.kill();
            int storedCount = writes.fillStore(quorateCluster.leader(), "large", LargeWrites.VALUE);
            assertThat(storedCount).isBetween(60, 67);
            overwriteLargeKeys(writes, quorateCluster.leader(), 10);
            fillMetadata(writes, quorateCluster.leader());
            stoppedNode.start();
            writes.assertHasKeys(stoppedNode, "large", 1);
            writes.fillStore(stoppedNode, "medium", "x".repeat(10_000));
            writes.fillStore(stoppedNode, "small", "");

            assertThat(quorateCluster.nodes()).allMatch(ClusterNode::isRunning);
            quorateCluster.nodes().forEach(ClusterNode::kill);
            quorateCluster.start();
            for (ClusterNode node : quorateCluster.nodes()) {
                writes.assertHasKeys(node, "large", node.equals(stoppedNode) ? storedCount : 1);
                assertThat(writes.put(node, "more", "x".repeat(100)).status()).isEqualTo(507);
                assertThat(writes.putWithRequestId(node, "first", "reused")).isEqualTo(200);
            }

            assertFailsOver(quorateCluster, servers);
            assertThat(writes.send(stoppedNode, "DELETE", "/hraftd/key/large0", "", "")
                            .status())
                    .isEqualTo(200);
            assertThat(writes.put(stoppedNode, "more", "x".repeat(100)).status())
                    .isEqualTo(200);
            assertThat(quorateCluster.nodes()).allMatch(ClusterNode::isRunning);
        }
    }

    @Test
    void aNodeWithoutRaftHasTheSameLimitsAndRestarts() {
        try (Network network = new LoopbackNetwork(1);
                QuorateCluster quorateCluster =
                        QuorateCluster.of(network, smallHeapOptions().with("RaftEnabled", "false"))) {
            ClusterNode node = quorateCluster.node(0);
            LargeWrites writes = new LargeWrites(quorateCluster);
            node.start();
            assertRefusesOversizedWrites(writes, node);
            assertRefusesReusedRequestId(writes, node);
            int storedCount = writes.fillStore(node, "large", LargeWrites.VALUE);
            overwriteLargeKeys(writes, node, 10);

            node.kill();
            node.start();

            writes.assertHasKeys(node, "large", storedCount);
            assertThat(writes.put(node, "more", LargeWrites.VALUE).status()).isEqualTo(507);
            assertRefusesReusedRequestId(writes, node);
        }
    }

    /**
     * Sends the body in UTF-16, where the JSON parser's length limit counts characters instead of bytes. The name
     * therefore gets past the parser.
     */
    private static void assertRefusesOverlongPolicyName(QuorateCluster quorateCluster) throws Exception {
        String path = "/api/v2/clusters/shop/policy";
        quorateCluster.await(
                "the MySQL cluster has an ID, so its policy can be changed",
                () -> quorateCluster
                        .leader()
                        .request("PATCH", path, "Content-Type: application/json\r\n", "{\"settings\":{}}")
                        .filter(PlainHttp.Response::isOk)
                        .isPresent());
        InetSocketAddress leader = quorateCluster.leader().httpAddress();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + leader.getHostString() + ":" + leader.getPort() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .method(
                        "PATCH",
                        HttpRequest.BodyPublishers.ofString(
                                "{\"settings\":{\"" + "漢".repeat(20_000) + "\":null}}", StandardCharsets.UTF_16BE))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(400);
    }

    private static void assertRefusesOversizedWrites(LargeWrites writes, ClusterNode node) {
        assertThat(writes.send(
                                node,
                                "POST",
                                "/hraftd/key?ifValue=" + "v".repeat(15_000),
                                "X-Request-Id: many\r\n",
                                jsonWithKeys(20_000, ""))
                        .status())
                .isEqualTo(413);
        assertThat(writes.send(node, "POST", "/hraftd/key", "", jsonWithKeys(50_001, ""))
                        .status())
                .isEqualTo(400);
        assertThat(writes.send(node, "POST", "/hraftd/key", "", jsonWithKeys(3, LargeWrites.VALUE))
                        .status())
                .isEqualTo(400);
        assertThat(writes.put(node, "k".repeat(513), "").status()).isEqualTo(400);
        assertThat(writes.put(node, "k", "v".repeat(512 * 1024 + 1)).status()).isEqualTo(400);
        assertThat(writes.send(node, "GET", "/api/ack-all-recoveries?comment=" + "c".repeat(4_097), "", "")
                        .status())
                .isEqualTo(400);
    }

    private static String jsonWithKeys(int count, String value) {
        return IntStream.range(0, count)
                .mapToObj(i -> "\"k" + i + "\":\"" + value + "\"")
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static void assertRefusesReusedRequestId(LargeWrites writes, ClusterNode node) {
        assertThat(writes.putWithRequestId(node, "first", "reused")).isEqualTo(200);
        assertThat(writes.putWithRequestId(node, "second", "reused")).isEqualTo(409);
        assertThat(writes.putWithRequestId(node, "first", "reused")).isEqualTo(200);
        assertThat(new KeyClient(writes.nodes()).read(node, "second")).isEqualTo("absent");
    }

    private static void overwriteLargeKeys(LargeWrites writes, ClusterNode node, int keyCount) {
        IntStream.range(0, keyCount)
                .parallel()
                .forEach(i -> assertThat(
                                writes.put(node, "large" + i, LargeWrites.VALUE).status())
                        .isEqualTo(200));
    }

    private static void fillMetadata(LargeWrites writes, ClusterNode node) {
        int number = 0;
        for (int length : List.of(15_000, 1_000, 1)) {
            PlainHttp.Response response;
            do {
                // The euro sign makes every character of the value count as two bytes.
                response = writes.send(
                        node,
                        "GET",
                        "/api/host-attribute/filler/a" + number++ + "/%E2%82%AC" + "x".repeat(length),
                        "",
                        "");
            } while (response.isOk() && number < 1_000);
            assertThat(response.status()).as(response.body()).isEqualTo(507);
        }
        assertThat(writes.send(
                                node,
                                "PUT",
                                "/api/v2/hosts/filler/attributes/more",
                                "Content-Type: application/json\r\n",
                                "{\"value\":\"" + "x".repeat(1_000) + "\"}")
                        .body())
                .contains("store-full");
    }

    private static void assertFailsOver(QuorateCluster quorateCluster, SandboxTopology servers) {
        SandboxServer replica = servers.replicas().get(0);
        quorateCluster.await(
                "every node sees a writable primary and a running replica",
                () -> quorateCluster.nodes().stream()
                        .allMatch(node -> node.get("/api/v2/fleet")
                                .filter(response -> response.body().contains("\"isReplicating\":true")
                                        && response.body().contains("\"isReadOnly\":false"))
                                .isPresent()));

        servers.primary().kill();

        awaitPublished(quorateCluster, replica);
        quorateCluster.await(
                "the replica is writable",
                () -> replica.queryOne("SELECT @@read_only").equals(Optional.of("0")));
        quorateCluster.await(
                "the recovery is recorded",
                () -> quorateCluster
                        .leader()
                        .get("/api/audit-recovery")
                        .filter(response -> response.body().contains("\"IsSuccessful\":true"))
                        .isPresent());
    }

    private static void awaitPublished(QuorateCluster quorateCluster, SandboxServer primary) {
        quorateCluster.await(
                primary + " is published",
                () -> new KeyClient(quorateCluster)
                        .read(quorateCluster.leader(), PRIMARY_KV_KEY)
                        .equals(primary.key().toString()));
    }
}
