package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.PlainHttp.Response;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Tests authentication of writes through a follower. Two nodes use the authentication method {@code multi}, which adds
 * a read-only user, and one uses {@code basic}; later all use {@code proxy}. A joining node must authenticate too.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AuthenticationIT {

    private static final String USER = "operator";
    private static final String PASSWORD = "s3cret:word";
    private static final String NO_CREDENTIALS = "";

    private static final Network NETWORK = new LoopbackNetwork(4);
    private static final QuorateCluster RAFT_CLUSTER = QuorateCluster.of(
            NETWORK,
            NodeOptions.fromClasspath()
                    .with("AuthenticationMethod", "\"multi\"")
                    .with("HTTPAuthUser", NodeConfigFile.jsonString(USER))
                    .with("HTTPAuthPassword", NodeConfigFile.jsonString(PASSWORD)));

    @BeforeAll
    static void start() {
        RAFT_CLUSTER.nodes().forEach(node -> node.useCredentials(USER, PASSWORD));
        String nodes = NodeConfigFile.jsonArray(
                members().stream().map(ClusterNode::raftAddress).toList());
        members().forEach(node -> node.configFile().set("RaftNodes", nodes));
        RAFT_CLUSTER.node(2).configFile().set("AuthenticationMethod", "\"basic\"");
        RAFT_CLUSTER.start(members());
    }

    @AfterAll
    static void stop() {
        RAFT_CLUSTER.close();
        NETWORK.close();
    }

    private static List<ClusterNode> members() {
        return RAFT_CLUSTER.nodes().subList(0, 3);
    }

    private static List<ClusterNode> followers() {
        ClusterNode leader = RAFT_CLUSTER.awaitLeaderAmong(members());
        return members().stream().filter(node -> node != leader).toList();
    }

    /**
     * Sends only the given headers, without the node's stored credentials. Retries on 503, which means that there is no
     * leader.
     */
    private static Response request(ClusterNode node, String method, String path, String headers, String body) {
        Deque<Response> responses = new ArrayDeque<>();
        RAFT_CLUSTER.await(node + " knows the leader", () -> {
            responses.add(requestOnce(node, method, path, headers, body));
            return responses.getLast().status() != 503;
        });
        return responses.getLast();
    }

    private static Response requestOnce(ClusterNode node, String method, String path, String headers, String body) {
        try (PlainHttp http = node.connect()) {
            return http.send(method, path, headers, body);
        } catch (IOException e) {
            throw new AssertionError(node + " does not answer " + path + "\n" + RAFT_CLUSTER.logTails(), e);
        }
    }

    @Test
    @Order(1)
    void aFollowerForwardsAnAuthenticatedWriteExactlyOnce() {
        String authorization = PlainHttp.basicAuthHeader(USER, PASSWORD);
        // The first leader writes the key quorate/series, which also increments the revision.
        RAFT_CLUSTER.await("the key quorate/series exists", () -> keyListJson().contains("\"quorate/series\""));
        long revision = revision();
        for (ClusterNode follower : followers()) {
            Response writeResponse =
                    request(follower, "POST", "/hraftd/key", authorization, "{\"by\":\"" + follower.number() + "\"}");
            assertThat(writeResponse.status()).as(writeResponse.body()).isEqualTo(200);
            Response tagResponse =
                    request(follower, "GET", "/api/tag/db1/3306?tag=by%3D" + follower.number(), authorization, "");
            assertThat(tagResponse.status()).as(tagResponse.body()).isEqualTo(200);
            assertThat(request(follower, "GET", "/api/tags/db1/3306", authorization, "")
                            .body())
                    .isEqualTo("[\"by=" + follower.number() + "\"]");
        }
        assertThat(revision()).isEqualTo(revision + followers().size());
    }

    /** The store's revision, which every key write increments. */
    private static long revision() {
        return Long.parseLong(keyListJson().replaceFirst("^\\{\"revision\":(\\d+).*$", "$1"));
    }

    private static String keyListJson() {
        return request(
                        RAFT_CLUSTER.awaitLeaderAmong(members()),
                        "GET",
                        "/hraftd/list",
                        PlainHttp.basicAuthHeader(USER, PASSWORD),
                        "")
                .body();
    }

    @Test
    @Order(2)
    void aFollowerRefusesWritesFromAnonymousAndReadOnlyUsers() {
        String stateBefore = keysAndTags();
        for (ClusterNode follower : followers()) {
            assertThat(request(follower, "GET", "/api/tag/db1/3306?tag=x%3Dy", NO_CREDENTIALS, "")
                            .status())
                    .isEqualTo(401);
            assertThat(request(
                                    follower,
                                    "POST",
                                    "/hraftd/key",
                                    PlainHttp.basicAuthHeader(USER, "wrong"),
                                    "{\"x\":\"y\"}")
                            .status())
                    .isEqualTo(401);
            String readOnlyAuthorization = PlainHttp.basicAuthHeader("readonly", "anything");
            boolean hasReadOnlyUser = follower.number() != 2;
            Response readResponse = request(follower, "GET", "/api/tags/db1/3306", readOnlyAuthorization, "");
            assertThat(readResponse.status()).isEqualTo(hasReadOnlyUser ? 200 : 401);
            Response refusedResponse =
                    request(follower, "GET", "/api/tag/db1/3306?tag=x%3Dy", readOnlyAuthorization, "");
            assertThat(refusedResponse.status()).isEqualTo(hasReadOnlyUser ? 500 : 401);
            assertThat(refusedResponse.body()).contains(hasReadOnlyUser ? "Unauthorized" : "Not Authorized");
            Response keyResponse = request(follower, "POST", "/hraftd/key", readOnlyAuthorization, "{\"x\":\"y\"}");
            assertThat(keyResponse.status()).isEqualTo(hasReadOnlyUser ? 403 : 401);
        }
        assertThat(keysAndTags()).isEqualTo(stateBefore);
    }

    private static String keysAndTags() {
        ClusterNode leader = RAFT_CLUSTER.awaitLeaderAmong(members());
        String authorization = PlainHttp.basicAuthHeader(USER, PASSWORD);
        return request(leader, "GET", "/hraftd/list", authorization, "").body()
                + request(leader, "GET", "/api/tags/db1/3306", authorization, "")
                        .body();
    }

    @Test
    @Order(3)
    void aForwardedRequestCarriesTheCredentialsAndClientAddress() {
        String clientHeaders = PlainHttp.basicAuthHeader(USER, PASSWORD) + "X-Forwarded-For: 192.0.2.7\r\n";
        for (ClusterNode follower : followers()) {
            Response response = request(follower, "GET", "/api/headers?consistency=leader", clientHeaders, "");
            assertThat(response.status()).as(response.body()).isEqualTo(200);
            assertThat(response.body())
                    .containsPattern("\"X-Forwarded-For\":\\[\"192\\.0\\.2\\.7, 127\\.[0-9.]+\"\\]")
                    .contains("\"Authorization\":[\"***\"]")
                    .contains("\"X-Quorate-Forwarded\":[\"" + follower.raftAddress());
        }
    }

    @Test
    @Order(4)
    void aJoiningNodeMustAuthenticate() {
        ClusterNode joiningNode = RAFT_CLUSTER.node(3);
        joiningNode
                .configFile()
                .set("RaftNodes", "[]")
                .set("HTTPAuthPassword", "\"wrong\"")
                .set(
                        "RaftJoin",
                        NodeConfigFile.jsonArray(List.of("http://"
                                + RAFT_CLUSTER.node(0).httpAddress().getHostString() + ":" + NETWORK.httpPort())))
                .set("RaftJoinTimeoutSeconds", "8");
        joiningNode.start();
        RAFT_CLUSTER.await(joiningNode + " exits", () -> !joiningNode.isRunning());
        assertThat(joiningNode.process().exitValue()).isEqualTo(1);
        assertThat(joiningNode.logOutput())
                .contains("(refused: the credentials are missing or wrong)")
                .doesNotContain(PASSWORD);

        joiningNode
                .configFile()
                .set("HTTPAuthPassword", NodeConfigFile.jsonString(PASSWORD))
                .set("RaftJoinTimeoutSeconds", "60");
        joiningNode.start();
        RAFT_CLUSTER.await(
                "the joining node is a voter",
                () -> RaftStats.voterCount(RAFT_CLUSTER.awaitLeaderAmong(members())) == 4);
        RAFT_CLUSTER.await("the joining node is healthy", joiningNode::isHealthy);
    }

    @Test
    @Order(5)
    void aFollowerForwardsTheUserNameWithProxyAuthentication() {
        RAFT_CLUSTER.nodes().stream().filter(ClusterNode::isRunning).forEach(node -> {
            node.configFile().set("AuthenticationMethod", "\"proxy\"").set("PowerAuthUsers", "[\"alice\"]");
            node.kill();
        });
        RAFT_CLUSTER.start(members());
        String aliceHeader = "X-Forwarded-User: alice\r\n";
        String bobHeader = "X-Forwarded-User: bob\r\n";
        for (ClusterNode follower : followers()) {
            Response writeResponse =
                    request(follower, "POST", "/hraftd/key", aliceHeader, "{\"proxy\":\"" + follower.number() + "\"}");
            assertThat(writeResponse.status()).as(writeResponse.body()).isEqualTo(200);
            assertThat(request(follower, "GET", "/api/tag/db1/3306?tag=by%3Dalice", aliceHeader, "")
                            .status())
                    .isEqualTo(200);
            assertThat(request(follower, "POST", "/hraftd/key", bobHeader, "{\"proxy\":\"bob\"}")
                            .status())
                    .isEqualTo(403);
            assertThat(request(follower, "GET", "/api/tag/db1/3306?tag=by%3Dbob", bobHeader, "")
                            .body())
                    .contains("Unauthorized");
            assertThat(request(follower, "GET", "/hraftd/key/proxy", NO_CREDENTIALS, "")
                            .body())
                    .isEqualTo("{\"proxy\":" + follower.number() + "}");
        }
    }
}
