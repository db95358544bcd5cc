package io.quorate.http.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.Leadership;
import io.quorate.http.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that a follower reuses its connections to the leader when it forwards requests. */
class LeaderConnectionsTest {

    private static final String FORWARDED_PATH = "/api/clusters?consistency=leader";
    private static final int REQUEST_COUNT = 20;

    @Test
    void connectionsAreReusedUntilTheLeaderIsLost() throws IOException {
        HttpServer leader = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        leader.createContext("/", exchange -> {
            byte[] clientPortBytes =
                    Integer.toString(exchange.getRemoteAddress().getPort()).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, clientPortBytes.length);
            exchange.getResponseBody().write(clientPortBytes);
            exchange.close();
        });
        leader.start();
        FakeNodeCluster raftCluster = FakeNodeCluster.ofThree();
        raftCluster.putMember(
                "n2",
                "10.0.0.2:10008",
                "http://127.0.0.1:" + leader.getAddress().getPort(),
                /* active= */ true);
        try (TestNode follower = new TestNode(raftCluster.ledBy("n2"))) {
            follower.log.setLeadership(new Leadership(/* isLeader= */ false, 7, Optional.of("n2")));
            Set<String> portsBeforeLeaderLoss = sendRequestsAndCollectClientPorts(follower);
            assertThat(portsBeforeLeaderLoss).hasSizeLessThan(REQUEST_COUNT);

            raftCluster.withoutLeader();
            assertThat(follower.get(FORWARDED_PATH).status()).isGreaterThanOrEqualTo(500);
            raftCluster.ledBy("n2");

            assertThat(sendRequestsAndCollectClientPorts(follower)).doesNotContainAnyElementsOf(portsBeforeLeaderLoss);
        } finally {
            leader.stop(0);
        }
    }

    private static Set<String> sendRequestsAndCollectClientPorts(TestNode follower) {
        Set<String> ports = new HashSet<>();
        for (int i = 0; i < REQUEST_COUNT; i++) {
            ports.add(follower.get(FORWARDED_PATH).body());
        }
        return ports;
    }
}
