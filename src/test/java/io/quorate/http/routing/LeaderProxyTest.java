package io.quorate.http.routing;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.RawClient;
import io.quorate.http.TestNode;
import io.quorate.http.server.HttpServer;
import io.quorate.model.InstanceKey;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests forwarding from a follower to its leader over sockets. */
class LeaderProxyTest {

    private static final FakeNodeCluster LEADER_RAFT_VIEW = FakeNodeCluster.ofThree();
    private static final FakeNodeCluster FOLLOWER_RAFT_VIEW = FakeNodeCluster.ofThree();
    private static TestNode leader;
    private static TestNode follower;
    private static HttpServer leaderServer;
    private static HttpServer followerServer;

    @BeforeAll
    static void start() {
        leader = new TestNode(LEADER_RAFT_VIEW);
        follower = new TestNode(FOLLOWER_RAFT_VIEW);
        leaderServer = TestNode.await(
                HttpServer.start(leader.system, HttpSettingsFixtures.onLoopback(0), leader.ports, Telemetry.NONE));
        followerServer = TestNode.await(
                HttpServer.start(follower.system, HttpSettingsFixtures.onLoopback(0), follower.ports, Telemetry.NONE));
    }

    @AfterAll
    static void stop() {
        TestNode.await(followerServer.stop(Duration.ofMillis(100)));
        TestNode.await(leaderServer.stop(Duration.ofMillis(100)));
        follower.close();
        leader.close();
    }

    @BeforeEach
    void resetLeadership() {
        // Each fake calls its own node n1, so the leader is n1 in its own view and n2 in the follower's view.
        LEADER_RAFT_VIEW.ledBy("n1");
        leader.log.setLeadership(new Leadership(true, 7, Optional.of("n2")));
        setLeaderPort(leaderServer.address().getPort());
        follower.log.setLeadership(new Leadership(false, 7, Optional.of("n2")));
        FOLLOWER_RAFT_VIEW.setRemovalMessage(Optional.empty());
        FOLLOWER_RAFT_VIEW.calls.clear();
    }

    private static void setLeaderPort(int port) {
        FOLLOWER_RAFT_VIEW.putMember("n2", "10.0.0.2:10008", "http://127.0.0.1:" + port, true);
        FOLLOWER_RAFT_VIEW.ledBy("n2");
    }

    private static String sendToFollower(String request) {
        try (RawClient client = new RawClient(followerServer.address())) {
            return client.send(request).readAll();
        }
    }

    private static String get(String target) {
        return sendToFollower(
                lines("GET " + target + " HTTP/1.1", "Host: follower.example", "Connection: close", "", ""));
    }

    private static String lines(String... lines) {
        return String.join("\r\n", lines);
    }

    @Test
    void forwardsAChangeToTheLeader() {
        assertThat(get("/api/tag/db1/3306?tag=a%3D1%26b"))
                .startsWith("HTTP/1.1 200")
                .contains("\"Code\":\"OK\"");
        assertThat(leader.get("/api/tags/db1/3306").body()).isEqualTo("[\"a=1\\u0026b\"]");
        assertThat(follower.get("/api/tags/db1/3306").body()).isEqualTo("[]");
        assertThat(FOLLOWER_RAFT_VIEW.calls)
                .as("the follower catches up before it answers")
                .containsExactly("barrier");
    }

    @Test
    void aReadIsAnsweredFromTheFollowersOwnView() {
        publishUnanalyzed(follower.readModel, io.quorate.control.observe.readmodel.SampleServers.paymentsTopology());
        assertThat(get("/api/clusters")).startsWith("HTTP/1.1 200");
        assertThat(get("/api/leader-check")).startsWith("HTTP/1.1 404");
        assertThat(get("/api/routed-leader-check")).startsWith("HTTP/1.1 200").endsWith("\"OK\"");
        assertThat(FOLLOWER_RAFT_VIEW.calls).isEmpty();
    }

    @Test
    void newlyStartedNodeForwardsReadsUntilItHasProbedAllServers() {
        leader.get("/api/tag/pay1/3306?tag=storedOn=leader");
        try (TestNode newlyStartedNode = TestNode.justStarted(FOLLOWER_RAFT_VIEW)) {
            InstanceKey unprobedServer = SampleServers.key("db9");
            newlyStartedNode.log.propose(
                    new FleetChange.Discover(new TreeSet<>(List.of(SampleServers.key("pay1"), unprobedServer))));
            newlyStartedNode.log.setLeadership(new Leadership(false, 7, Optional.of("n2")));
            assertThat(newlyStartedNode.get("/api/tags/pay1/3306").body()).isEqualTo("[\"storedOn=leader\"]");
            assertThat(newlyStartedNode.get("/api/v2/instances/pay1:3306/tags").body())
                    .contains("storedOn");
            assertThat(newlyStartedNode.get("/api/leader-check").status()).isEqualTo(404);

            setLeaderPort(unusedPort());
            assertThat(newlyStartedNode.get("/api/tags/pay1/3306").body()).isEqualTo("[]");

            setLeaderPort(leaderServer.address().getPort());
            newlyStartedNode.log.propose(new FleetChange.Forget(List.of(unprobedServer), TestNode.NOW));
            assertThat(newlyStartedNode.get("/api/tags/pay1/3306").body()).isEqualTo("[]");
        }
    }

    /**
     * The leader may reject a request that this node accepts, because nodes can use different authentication methods.
     */
    @Test
    void newlyStartedNodeAnswersLocallyWhenTheLeaderReturns401() throws IOException {
        var rejectingLeader =
                com.sun.net.httpserver.HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        rejectingLeader.createContext("/", exchange -> {
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        rejectingLeader.start();
        try (TestNode newlyStartedNode = TestNode.justStarted(FOLLOWER_RAFT_VIEW)) {
            newlyStartedNode.log.setLeadership(new Leadership(false, 7, Optional.of("n2")));
            setLeaderPort(rejectingLeader.getAddress().getPort());
            assertThat(newlyStartedNode.get("/api/tags/pay1/3306").body()).isEqualTo("[]");
        } finally {
            rejectingLeader.stop(0);
        }
    }

    @Test
    void forwardsHeadersAndAppendsTheClientAddress() {
        String response = sendToFollower(lines(
                "GET /api/headers?consistency=leader HTTP/1.1",
                "Host: follower.example",
                "Accept-Encoding: gzip",
                "Authorization: Basic dTpw",
                "Cookie: a=b",
                "X-Forwarded-For: 192.0.2.7",
                "Connection: close",
                "",
                ""));
        assertThat(response)
                .contains("\"X-Forwarded-For\":[\"192.0.2.7, 127.0.0.1\"]")
                .contains("\"X-Quorate-Forwarded\":[\"n1\"]")
                .contains("\"Cookie\":[\"***\"]")
                .contains("\"Authorization\":[\"***\"]")
                .contains("\"Host\":[\"follower.example\"]")
                .doesNotContain("Accept-Encoding");
    }

    @Test
    void forwardsAChunkedBody() {
        String chunkedRequest = lines(
                "POST /hraftd/key?consistency=leader HTTP/1.1",
                "Host: x",
                "Connection: close",
                "Transfer-Encoding: chunked",
                "",
                "5",
                "{\"k\":",
                "6",
                "\"val\"}",
                "0",
                "",
                "");
        assertThat(sendToFollower(chunkedRequest)).startsWith("HTTP/1.1 200");
        assertThat(sendToFollower(
                        chunkedRequest.replace("/hraftd/key?consistency=leader", "/api/tag/db2/3306?tag=b=2")))
                .startsWith("HTTP/1.1 200");
        assertThat(leader.get("/api/tags/db2/3306").body()).isEqualTo("[\"b=2\"]");
    }

    @Test
    void forwardsAKeyReadWithLeaderConsistency() {
        leader.send(HttpRequest.POST("/hraftd/key").withEntity("{\"storedOn\":\"leader\"}"));
        assertThat(get("/hraftd/key/storedOn")).startsWith("HTTP/1.1 404");
        assertThat(get("/hraftd/key/storedOn?consistency=leader"))
                .startsWith("HTTP/1.1 200")
                .endsWith("{\"storedOn\":\"leader\"}");
    }

    @Test
    void doesNotForwardARequestTwice() {
        HttpResponse response = follower.sendRaw(HttpRequest.GET("/api/tag/db1/3306?tag=loop=1")
                .addHeader(RawHeader.create("X-Quorate-Forwarded", "n3")));
        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(response.getHeader("Retry-After")).isPresent();
    }

    @Test
    void deposedLeaderRefusesAForwardedChange() {
        LEADER_RAFT_VIEW.withoutLeader();
        leader.log.setLeadership(Leadership.NONE);
        String response = get("/api/tag/db1/3306?tag=x=1");
        assertThat(response).startsWith("HTTP/1.1 503").contains("is not the leader");
    }

    @Test
    void explainsWhyAChangeIsRefusedWhenThereIsNoLeader() {
        FOLLOWER_RAFT_VIEW.withoutLeader();
        follower.log.setLeadership(Leadership.NONE);
        String response = get("/api/begin-downtime/db1/3306/me/why");
        assertThat(response)
                .startsWith("HTTP/1.1 503")
                .contains("Retry-After: 1")
                .contains("Nothing was changed: no leader is known; this node is a candidate in term 7");
        assertThat(get("/api/clusters")).startsWith("HTTP/1.1 200");
    }

    @Test
    void routedLeaderCheckFailsWithoutALeader() {
        FOLLOWER_RAFT_VIEW.withoutLeader();
        follower.log.setLeadership(Leadership.NONE);
        assertThat(get("/api/routed-leader-check")).startsWith("HTTP/1.1 404").endsWith("\"Not leader\"");
        assertThat(get("/api/routed-leader-check/500"))
                .startsWith("HTTP/1.1 500")
                .endsWith("\"Not leader\"");
    }

    @Test
    void routedLeaderCheckFailsWhenTheLeaderWasDeposed() {
        LEADER_RAFT_VIEW.withoutLeader();
        leader.log.setLeadership(Leadership.NONE);
        assertThat(get("/api/routed-leader-check")).startsWith("HTTP/1.1 404").endsWith("\"Not leader\"");
    }

    @Test
    void errorForAFailedLeaderReadDoesNotMentionChanges() {
        FOLLOWER_RAFT_VIEW.withoutLeader();
        follower.log.setLeadership(Leadership.NONE);
        for (String path : List.of("/api/clusters", "/hraftd/key/k")) {
            assertThat(get(path + "?consistency=leader"))
                    .startsWith("HTTP/1.1 503")
                    .contains("no leader is known")
                    .doesNotContainIgnoringCase("nothing was changed");
        }
    }

    @Test
    void removedNodeReportsItsRemoval() {
        FOLLOWER_RAFT_VIEW.withoutLeader();
        FOLLOWER_RAFT_VIEW.setRemovalMessage(Optional.of("This node, n1, was removed"));
        follower.log.setLeadership(Leadership.NONE);
        assertThat(get("/api/tag/db1/3306?tag=x=1"))
                .startsWith("HTTP/1.1 503")
                .contains("Nothing was changed: This node, n1, was removed");
    }

    @Test
    void unreachableLeaderReturns503() {
        setLeaderPort(unusedPort());
        assertThat(get("/api/tag/db1/3306?tag=x=1")).startsWith("HTTP/1.1 503").contains("cannot be reached");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenConnectionReportsAnUnknownOutcome(boolean isReset) throws IOException {
        try (ServerSocket silentServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            setLeaderPort(silentServer.getLocalPort());
            Thread connectionCloser = new Thread(() -> {
                try (var acceptedConnection = silentServer.accept()) {
                    acceptedConnection.setSoLinger(isReset, 0);
                    acceptedConnection.getInputStream().read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            connectionCloser.start();
            assertThat(get("/api/tag/db1/3306?tag=x=1"))
                    .startsWith("HTTP/1.1 500")
                    .contains("It is not known whether this took effect", "X-Request-Id: ");
        }
    }

    @Test
    void returns500IfTheLeaderIsLostDuringAForwardedRequest() throws IOException {
        try (ServerSocket silentServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RawClient client = new RawClient(followerServer.address())) {
            setLeaderPort(silentServer.getLocalPort());
            client.send(lines("GET /api/tag/db1/3306?tag=x=1 HTTP/1.1", "Host: x", "Connection: close", "", ""));
            try (var unansweredConnection = silentServer.accept()) {
                FOLLOWER_RAFT_VIEW.putMember(
                        "n2", "10.0.0.2:10008", "http://127.0.0.1:" + silentServer.getLocalPort(), false);
                FOLLOWER_RAFT_VIEW.ledBy("n3");
                assertThat(client.readAll()).startsWith("HTTP/1.1 500");
            }
        }
    }

    @Test
    void keepsWaitingForTheResponseOfAFormerLeaderThatIsStillReachable() throws IOException, InterruptedException {
        try (ServerSocket slowLeader = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RawClient client = new RawClient(followerServer.address())) {
            setLeaderPort(slowLeader.getLocalPort());
            client.send(lines("GET /api/tag/db1/3306?tag=x=1 HTTP/1.1", "Host: x", "Connection: close", "", ""));
            try (var acceptedConnection = slowLeader.accept()) {
                FOLLOWER_RAFT_VIEW.ledBy("n3");
                Thread.sleep(6_000);
                acceptedConnection
                        .getOutputStream()
                        .write(lines("HTTP/1.1 200 OK", "Content-Length: 0", "", "")
                                .getBytes(StandardCharsets.UTF_8));
                assertThat(client.readAll()).startsWith("HTTP/1.1 200");
            }
        }
    }

    private static int unusedPort() {
        return FreePort.allocate();
    }
}
