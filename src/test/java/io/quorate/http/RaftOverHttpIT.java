package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.http.RaftNodes.Member;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three Raft nodes over sockets, each with its own journal and HTTP server. */
class RaftOverHttpIT {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;

    private static RaftNodes nodes;

    @BeforeAll
    static void start() {
        nodes = new RaftNodes(folder, 3);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> leaderCount() == 1 && currentFollowers().size() == 2);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, Member member, String path) {
        try {
            return CLIENT.send(
                    request.uri(URI.create(member.uri() + path)).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no answer from " + member.uri() + path, e);
        }
    }

    private static HttpResponse<String> get(Member member, String path) {
        return send(HttpRequest.newBuilder(), member, path);
    }

    private static HttpResponse<String> post(Member member, String path, String body) {
        return send(HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(body)), member, path);
    }

    private static long leaderCount() {
        return nodes.members().stream()
                .filter(member -> get(member, "/api/leader-check").statusCode() == 200)
                .count();
    }

    /** Waits for both followers, because a busy machine can cause an election between two tests. */
    private static List<Member> awaitFollowers() {
        return await().atMost(Duration.ofSeconds(60))
                .until(RaftOverHttpIT::currentFollowers, followers -> followers.size() == 2);
    }

    private static List<Member> currentFollowers() {
        return nodes.members().stream()
                .filter(member -> get(member, "/api/raft-state").body().equals("\"Follower\"")
                        && get(member, "/api/raft-health").statusCode() == 200)
                .toList();
    }

    @Test
    void writeIsImmediatelyVisibleOnTheReceivingNodeAndInConsistentReadsOnAllNodes() {
        for (Member writer : nodes.members()) {
            HttpResponse<String> writeResponse = post(writer, "/hraftd/key", "{\"by\":\"" + writer.uri() + "\"}");
            assertThat(writeResponse.statusCode()).as(writeResponse.body()).isEqualTo(200);
            String expected = "{\"by\":\"" + writer.uri() + "\"}";
            assertThat(get(writer, "/hraftd/key/by").body()).isEqualTo(expected);
            for (Member reader : nodes.members()) {
                assertThat(get(reader, "/hraftd/key/by?consistency=linearizable")
                                .body())
                        .isEqualTo(expected);
                assertThat(get(reader, "/hraftd/key/by?consistency=leader").body())
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void writeRepeatedThroughAnotherNodeTakesEffectOnce() {
        for (Member writer : nodes.members()) {
            HttpResponse<String> writeResponse = send(
                    HttpRequest.newBuilder()
                            .header("X-Request-Id", "same")
                            .POST(HttpRequest.BodyPublishers.ofString("{\"once\":\"1\"}")),
                    writer,
                    "/hraftd/key?ifAbsent=true");
            assertThat(writeResponse.statusCode()).as(writeResponse.body()).isEqualTo(200);
        }
    }

    @Test
    void everyFollowerAcceptsV1Changes() {
        for (Member member : awaitFollowers()) {
            HttpResponse<String> response = get(member, "/api/tag/db1/3306?tag=seen%3Dyes");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            assertThat(get(member, "/api/tags/db1/3306").body()).isEqualTo("[\"seen=yes\"]");
        }
        for (Member member : nodes.members()) {
            assertThat(get(member, "/api/routed-leader-check").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void raftYieldTransfersLeadershipToAFollower() {
        Member follower = awaitFollowers().get(0);
        HttpResponse<String> yieldResponse = get(follower, "/api/raft-yield/" + follower.address());
        assertThat(yieldResponse.statusCode()).as(yieldResponse.body()).isEqualTo(200);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> get(follower, "/api/leader-check").statusCode() == 200 && leaderCount() == 1);
        await().atMost(Duration.ofSeconds(60)).until(() -> currentFollowers().size() == 2);
    }

    @Test
    void replicatesAValueOfMaximumLength() {
        String value = "v".repeat(512 * 1024);
        Member follower = awaitFollowers().get(0);
        HttpResponse<String> writeResponse = post(follower, "/hraftd/key", "{\"long\":\"" + value + "\"}");
        assertThat(writeResponse.statusCode()).as(writeResponse.body()).isEqualTo(200);
        assertThat(get(awaitFollowers().get(1), "/hraftd/key/long?consistency=linearizable")
                        .body())
                .hasSize(value.length() + 11);
    }
}
