package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.http.RawClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node does when its configuration does not state how its HTTP port is protected. */
@Tag(Rotation.TAG)
class NodeAccessIT {

    private static final String NOT_STATED = "null";
    private static final NodeOptions OPTIONS = NodeOptions.fromClasspath()
            .with("RaftEnabled", "false")
            .with("AuthenticationMethod", NOT_STATED)
            .with("HTTPAllowedOrigins", "[\"https://portal.test\"]");

    @Test
    void aNetworkAddressNeedsAStatedMethodAndNoneIsAFinding() {
        try (QuorateCluster cluster = QuorateCluster.of(new LoopbackNetwork(1), OPTIONS)) {
            ClusterNode node = cluster.node(0);
            node.configFile()
                    .set(
                            "ListenAddress",
                            NodeConfigFile.jsonString(":" + node.httpAddress().getPort()));
            node.start();
            assertThat(node.awaitExit()).isOne();
            assertThat(node.logOutput()).contains("error: AuthenticationMethod");
            assertThat(node.dataFolder()).isEmptyDirectory();

            node.configFile().set("AuthenticationMethod", "\"\"");
            node.start();
            cluster.await("the open port is a finding", () -> findings(node).contains("\"no_authentication\""));
            assertThat(statusFor(node, "quorate.example.com")).isEqualTo(200);

            node.configFile().set("AuthenticationMethod", NOT_STATED);
            assertThat(node.get("/api/reload-configuration").orElseThrow().isOk())
                    .isFalse();
            cluster.await("the reload is rejected", () -> findings(node).contains("\"reload_failed\""));
        }
    }

    @Test
    void aNodeWithoutALoginAnswersNoDomainThatPointsAtLoopback() {
        try (QuorateCluster cluster = QuorateCluster.of(new LoopbackNetwork(1), OPTIONS)) {
            ClusterNode node = cluster.node(0);
            node.start();
            cluster.await("the node leads", node::isLeader);

            assertThat(statusFor(node, "other.test:3000")).isEqualTo(403);
            assertThat(statusFor(node, "127.0.0.1.other.test")).isEqualTo(403);
            for (String host : new String[] {"localhost:3000", "127.0.0.1", "[::1]:3000", "node1", "Portal.test"}) {
                assertThat(statusFor(node, host)).as(host).isEqualTo(200);
            }
            assertThat(findings(node)).contains("\"no_servers\"").doesNotContain("no_authentication");
        }
    }

    private static String findings(ClusterNode node) {
        return node.get("/api/v2/findings").map(PlainHttp.Response::body).orElse("");
    }

    private static int statusFor(ClusterNode node, String host) {
        try (RawClient client = new RawClient(node.httpAddress())) {
            String response = client.send(
                            "GET /api/clusters HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                    .readAll();
            return Integer.parseInt(response.split(" ", 3)[1]);
        }
    }
}
