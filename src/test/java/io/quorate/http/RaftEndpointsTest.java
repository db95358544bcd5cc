package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the endpoints that report and change the state of the Raft cluster. */
class RaftEndpointsTest {

    private final FakeNodeCluster raftCluster = FakeNodeCluster.ofThree();
    private final TestNode node = new TestNode(raftCluster);

    @AfterEach
    void stop() {
        node.close();
    }

    private void becomeFollower() {
        raftCluster.ledBy("n2");
        node.log.setLeadership(new Leadership(false, 7, Optional.of("n2")));
    }

    private TestNode.Response post(String path) {
        return node.send(HttpRequest.POST(path));
    }

    @Test
    void leaderCheckPassesOnlyWhileTheLeaseIsHeld() {
        raftCluster.ledBy("n1");
        assertThat(node.get("/api/leader-check").status()).isEqualTo(200);
        assertThat(node.get("/api/leader-check").body()).isEqualTo("\"OK\"");
        raftCluster.loseLease();
        assertThat(node.get("/api/leader-check").status()).isEqualTo(404);
        assertThat(node.get("/api/leader-check/503").status()).isEqualTo(503);
        assertThat(node.get("/api/leader-check/200").body()).isEqualTo("\"Not leader\"");
        assertThat(node.get("/api/leader-check/nonsense").status()).isEqualTo(404);
        assertThat(node.get("/api/lb-check").status()).isEqualTo(200);
    }

    @Test
    void followerAnswersRaftQueriesLocally() {
        becomeFollower();
        assertThat(node.get("/api/raft-state").body()).isEqualTo("\"Follower\"");
        assertThat(node.get("/api/raft-leader").body()).isEqualTo("\"10.0.0.2:10008\"");
        assertThat(node.get("/api/raft-health").body()).isEqualTo("\"healthy\"");
        assertThat(node.get("/api/raft-peers").body())
                .isEqualTo("[\"10.0.0.1:10008\",\"10.0.0.2:10008\",\"10.0.0.3:10008\"]");
        assertThat(node.get("/api/raft-status").body())
                .isEqualTo(
                        "{\"RaftBind\":\"0.0.0.0:10008\",\"RaftAdvertise\":\"10.0.0.1:10008\",\"State\":\"Follower\","
                                + "\"Healthy\":true,\"IsPartOfQuorum\":true,\"Leader\":\"10.0.0.2:10008\","
                                + "\"LeaderURI\":\"http://10.0.0.2:3000\","
                                + "\"Peers\":[\"10.0.0.1:10008\",\"10.0.0.2:10008\",\"10.0.0.3:10008\"]}");
        assertThat(node.get("/api/raft-follower-health-report/t/a/b").body()).isEqualTo("\"health reported\"");
    }

    @Test
    void nodeWithoutALeaderReportsUnhealthy() {
        raftCluster.withoutLeader();
        TestNode.Response healthResponse = node.get("/api/raft-health");
        assertThat(healthResponse.status()).isEqualTo(500);
        assertThat(healthResponse.json().get("Message").asText()).isEqualTo("unhealthy");
        assertThat(node.get("/api/raft-leader").body()).isEqualTo("\"\"");
        assertThat(node.get("/api/raft-state").body()).isEqualTo("\"Candidate\"");
    }

    @Test
    void nodeStatusIncludesRaftRoleAndLeader() {
        becomeFollower();
        for (String path : List.of("/api/health", "/api/status")) {
            JsonNode details = node.get(path).details();
            assertThat(details.get("IsActiveNode").asBoolean()).isFalse();
            assertThat(details.get("ActiveNode").get("Hostname").asText()).isEqualTo("10.0.0.2:10008");
            assertThat(details.get("RaftLeader").asText()).isEqualTo("10.0.0.2:10008");
            assertThat(details.get("IsRaftLeader").asBoolean()).isFalse();
            assertThat(details.get("RaftLeaderURI").asText()).isEqualTo("http://10.0.0.2:3000");
            assertThat(details.get("RaftAdvertise").asText()).isEqualTo("10.0.0.1:10008");
            assertThat(details.get("RaftHealthyMembers").toString())
                    .isEqualTo("[\"10.0.0.1:10008\",\"10.0.0.2:10008\"]");
        }
    }

    @Test
    void yieldsLeadershipByIdAddressOrHint() {
        becomeFollower();
        assertThat(node.get("/api/raft-yield/n3").json().get("Code").asText()).isEqualTo("OK");
        node.get("/api/raft-yield/10.0.0.3");
        node.get("/api/raft-yield/10.0.0.3:10008");
        TestNode.Response hintResponse = node.get("/api/raft-yield-hint/0.3");
        assertThat(hintResponse.details().asText()).isEqualTo("0.3");
        assertThat(hintResponse.json().get("Message").asText()).isEqualTo("Leader is n3");
        node.get("/api/raft-yield-hint/machine-n3");
        assertThat(raftCluster.calls).hasSize(5).containsOnly("transfer to n3");
        TestNode.Response unknownMemberResponse = node.get("/api/raft-yield/10.9.9.9");
        assertThat(unknownMemberResponse.status()).isEqualTo(500);
        assertThat(unknownMemberResponse.json().get("Message").asText())
                .isEqualTo("No Raft member is called '10.9.9.9'; the members are 10.0.0.1:10008, 10.0.0.2:10008, "
                        + "10.0.0.3:10008");
    }

    @Test
    void aHintThatNamesANodeNeverSelectsALongerName() {
        raftCluster.putMember("n20", "10.0.0.20:10008", "http://10.0.0.20:3000", true);
        becomeFollower();
        assertThat(node.get("/api/raft-yield-hint/machine-n2")
                        .json()
                        .get("Message")
                        .asText())
                .isEqualTo("Leader is n2");
        assertThat(node.get("/api/raft-yield-hint/10.0.0.2")
                        .json()
                        .get("Message")
                        .asText())
                .isEqualTo("Leader is n2");
        assertThat(raftCluster.calls).doesNotContain("transfer to n20");
    }

    @Test
    void addsAndRemovesPeersUsingTheDefaultRaftPort() {
        becomeFollower();
        assertThat(node.get("/api/raft-add-peer/10.0.0.4").body()).isEqualTo("\"10.0.0.4:10008\"");
        assertThat(node.get("/api/raft-add-peer/db.example:7").body()).isEqualTo("\"db.example:7\"");
        assertThat(node.get("/api/raft-add-peer/2001:db8::1").body()).isEqualTo("\"[2001:db8::1]:10008\"");
        assertThat(node.get("/api/raft-remove-peer/10.0.0.3").body()).isEqualTo("\"10.0.0.3:10008\"");
        assertThat(raftCluster.calls)
                .containsExactly(
                        "add 10.0.0.4:10008 at 10.0.0.4:10008 {}",
                        "add db.example:7 at db.example:7 {}",
                        "add [2001:db8::1]:10008 at [2001:db8::1]:10008 {}",
                        "remove n3");
    }

    @Test
    void stepsDownAndTakesSnapshotsOnRequest() {
        raftCluster.ledBy("n1");
        assertThat(node.get("/api/reelect").json().get("Code").asText()).isEqualTo("OK");
        assertThat(node.get("/api/raft-snapshot").body()).isEqualTo("\"snapshot created\"");
        assertThat(node.get("/api/grab-election").status()).isEqualTo(500);
        assertThat(raftCluster.calls).containsExactly("transfer to any member", "snapshot");
    }

    @Test
    void v2ReportsTheFullRaftStatus() {
        becomeFollower();
        JsonNode raftStatus = node.get("/api/v2/raft").json();
        assertThat(raftStatus.get("self").asText()).isEqualTo("n1");
        assertThat(raftStatus.get("leader").asText()).isEqualTo("n2");
        assertThat(raftStatus.get("leadingSince").asText()).isEqualTo(TestNode.NOW.toString());
        assertThat(raftStatus.get("lastContactMillis").asLong()).isEqualTo(36);
        assertThat(raftStatus.get("log").get("appliedIndex").asLong()).isEqualTo(41);
        assertThat(raftStatus.get("disk").toString())
                .isEqualTo("{\"lastAppendMillis\":2,\"slowAppends\":3,\"slowestMillis\":730}");
        raftCluster.withoutLeader();
        assertThat(node.get("/api/v2/raft").json().get("leader").isNull()).isTrue();
        JsonNode thirdMember = raftStatus.get("members").get(2);
        assertThat(thirdMember.toString())
                .isEqualTo("{\"id\":\"n3\",\"address\":\"10.0.0.3:10008\",\"httpUri\":\"http://10.0.0.3:3000\","
                        + "\"leads\":false,\"voter\":true,\"admitted\":true,\"active\":false,"
                        + "\"lastContactMillis\":90000,\"priority\":50,"
                        + "\"matchIndex\":41,\"behind\":1,\"version\":\"1.0\",\"labels\":{\"hostname\":\"machine-n3\",\"version\":\"1.0\"},"
                        + "\"problems\":null}");
    }

    @Test
    void v2RaftChangesRequireTheRightMethodAndValidInput() {
        assertThat(node.get("/api/v2/raft/transfer").status()).isEqualTo(405);
        assertThat(node.get("/api/v2/raft/members/n2").status()).isEqualTo(405);
        post("/api/v2/raft/transfer");
        post("/api/v2/raft/transfer/n2");
        post("/api/v2/raft/snapshot");
        post("/api/v2/raft/members/n2/promote");
        post("/api/v2/raft/members/n2/priority/80");
        node.send(HttpRequest.create("/api/v2/raft/members/n2").withMethod(HttpMethods.DELETE));
        node.send(HttpRequest.POST("/api/v2/raft/members")
                .withEntity("{\"address\":\"10.0.0.4\",\"id\":\"n4\",\"dataCenter\":\"west\"}"));
        assertThat(raftCluster.calls)
                .containsExactly(
                        "transfer to any member",
                        "transfer to n2",
                        "snapshot",
                        "promote n2",
                        "set priority of n2 to 80",
                        "remove n2",
                        "add n4 at 10.0.0.4:10008 {dataCenter=west}");
        assertThat(post("/api/v2/raft/members/n2/priority/101")
                        .json()
                        .get("detail")
                        .asText())
                .isEqualTo("Invalid priority: '101' is not between 0 and 100");
        assertThat(post("/api/v2/raft/members").json().get("detail").asText())
                .isEqualTo("The body is not a JSON object");
    }

    @Test
    void rejectsDryRunForRaftChanges() {
        TestNode.Response removalResponse = node.send(
                HttpRequest.create("/api/v2/raft/members/n2?dryRun=true").withMethod(HttpMethods.DELETE));
        assertThat(removalResponse.status()).isEqualTo(400);
        assertThat(removalResponse.json().get("type").asText()).isEqualTo("urn:quorate:problem:invalid-parameter");
        assertThat(removalResponse.json().get("detail").asText())
                .contains("dryRun=true")
                .endsWith("nothing was done");
        assertThat(post("/api/v2/raft/transfer?dryrun=true").status()).isEqualTo(400);
        assertThat(post("/api/v2/raft/transfer/n2?planId=5").status()).isEqualTo(400);
        assertThat(raftCluster.calls).isEmpty();
    }

    @Test
    void identifiesMembersByAddressWithOrWithoutPort() {
        assertThat(post("/api/v2/raft/members/10.0.0.2/promote")
                        .json()
                        .get("message")
                        .asText())
                .isEqualTo("Member n2 made a voter");
        post("/api/v2/raft/transfer/10.0.0.2:10008");
        node.send(HttpRequest.create("/api/v2/raft/members/10.0.0.3").withMethod(HttpMethods.DELETE));
        node.send(HttpRequest.create("/api/v2/raft/members/10.0.0.3:7").withMethod(HttpMethods.DELETE));
        assertThat(raftCluster.calls).containsExactly("promote n2", "transfer to n2", "remove n3", "remove 10.0.0.3:7");
    }

    @Test
    void reportsWhyARaftChangeFailed() {
        raftCluster.failWith(new IllegalArgumentException("n2 lags 500 entries behind"));
        TestNode.Response refusedResponse = post("/api/v2/raft/members/n2/promote");
        assertThat(refusedResponse.status()).isEqualTo(409);
        assertThat(refusedResponse.json().get("type").asText()).isEqualTo("urn:quorate:problem:refused-by-state");
        assertThat(refusedResponse.json().get("detail").asText()).isEqualTo("n2 lags 500 entries behind");
        raftCluster.failWith(new LogUnavailable("no leader is known"));
        assertThat(post("/api/v2/raft/transfer").status()).isEqualTo(503);
        assertThat(node.get("/api/reelect").status()).isEqualTo(503);
    }

    @Test
    void requestRepeatedWithTheSameIdTakesEffectOnce() {
        raftCluster.ledBy("n1");
        HttpRequest tagRequest =
                HttpRequest.GET("/api/tag/db1/3306?tag=a=1").addHeader(RawHeader.create("X-Request-Id", "r1"));
        node.send(tagRequest);
        node.send(HttpRequest.GET("/api/untag/db1/3306?tag=a"));
        node.send(tagRequest);
        assertThat(node.get("/api/tags/db1/3306").body()).isEqualTo("[]");
        node.send(HttpRequest.GET("/api/tag/db1/3306?tag=a=1").addHeader(RawHeader.create("Idempotency-Key", "r2")));
        assertThat(node.get("/api/tags/db1/3306").body()).isEqualTo("[\"a=1\"]");
        TestNode.Response overlongIdResponse = node.send(HttpRequest.GET("/api/tag/db1/3306?tag=a=1")
                .addHeader(RawHeader.create("X-Request-Id", "x".repeat(101))));
        assertThat(overlongIdResponse.json().get("Message").asText())
                .isEqualTo("X-Request-Id has 101 characters; expected 1 to 100");
    }

    @Test
    void unknownOutcomeReportsTheRequestIdForARetry() {
        raftCluster.ledBy("n1");
        node.log.makeOutcomesUnknown();
        TestNode.Response response = node.send(
                HttpRequest.GET("/api/tag/db1/3306?tag=a=1").addHeader(RawHeader.create("X-Request-Id", "r1")));
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Message").asText())
                .isEqualTo(
                        "It is not known whether this took effect: the leader changed; it is safe to repeat the request with "
                                + "the header X-Request-Id: r1");
        assertThat(node.sendRaw(HttpRequest.GET("/api/tag/db1/3306?tag=a=1")).getHeader("X-Request-Id"))
                .isPresent();
    }
}
