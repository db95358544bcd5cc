package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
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

/** Tests API v2 over sockets on three Raft nodes, and validates the responses against the OpenAPI document. */
class ApiV2OverHttpIT {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final ObjectMapper MAPPER = new ObjectMapper();

    @TempDir
    private static Path folder;

    private static RaftNodes nodes;
    private static OpenApiValidator openApiValidator;

    @BeforeAll
    static void start() throws IOException {
        nodes = new RaftNodes(folder, 3);
        await().atMost(Duration.ofSeconds(60)).until(() -> currentFollowers().size() == 2);
        HttpResponse<String> document =
                sendWithoutValidation(HttpRequest.newBuilder(), nodes.members().get(0), "/api/v2/openapi.json");
        openApiValidator = new OpenApiValidator(MAPPER.readTree(document.body()));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static HttpResponse<String> sendWithoutValidation(HttpRequest.Builder request, Member member, String path) {
        try {
            return CLIENT.send(
                    request.uri(URI.create(member.uri() + path)).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no answer from " + member.uri() + path, e);
        }
    }

    private static HttpResponse<String> send(
            String method, Member member, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = sendWithoutValidation(request, member, "/api/v2/" + path);
        openApiValidator.check(
                method,
                "/api/v2/" + path,
                response.statusCode(),
                response.headers().firstValue("Content-Type").orElse(""),
                response.body());
        return response;
    }

    private static HttpResponse<String> get(Member member, String path) {
        return send("GET", member, path, "");
    }

    /** Waits for both followers, because a busy machine can cause an election between two tests. */
    private static List<Member> awaitFollowers() {
        return await().atMost(Duration.ofSeconds(60))
                .until(ApiV2OverHttpIT::currentFollowers, followers -> followers.size() == 2);
    }

    private static List<Member> currentFollowers() {
        return nodes.members().stream()
                .filter(member -> sendWithoutValidation(HttpRequest.newBuilder(), member, "/api/raft-state")
                                .body()
                                .equals("\"Follower\"")
                        && sendWithoutValidation(HttpRequest.newBuilder(), member, "/api/raft-health")
                                        .statusCode()
                                == 200)
                .toList();
    }

    @Test
    void changeSentToAFollowerIsVisibleOnThatFollowerAndInLeaderReads() {
        for (Member member : awaitFollowers()) {
            String tagPath = "instances/db1:3306/tags/by-" + member.uri().replaceAll("\\D", "");
            HttpResponse<String> putResponse = send("PUT", member, tagPath, "{\"value\":\"yes\"}");
            assertThat(putResponse.statusCode()).as(putResponse.body()).isEqualTo(200);
            assertThat(putResponse.headers().firstValue("X-Request-Id")).isPresent();
            assertThat(get(member, tagPath).body()).isEqualTo(putResponse.body());
            for (Member otherMember : nodes.members()) {
                assertThat(send("GET", otherMember, tagPath + "?consistency=leader", "")
                                .body())
                        .isEqualTo(putResponse.body());
            }
            assertThat(send("DELETE", member, tagPath, "").statusCode()).isEqualTo(204);
            assertThat(get(member, tagPath).statusCode()).isEqualTo(404);
        }
    }

    @Test
    void repeatedRequestTakesEffectOnceAcrossNodes() {
        for (Member member : nodes.members()) {
            HttpResponse<String> putResponse = send(
                    "PUT",
                    member,
                    "instances/db2:3306/maintenance",
                    "{\"reason\":\"a new disk\",\"owner\":\"eva\",\"durationSeconds\":3600}",
                    "Idempotency-Key",
                    "maintenance-of-db2");
            assertThat(putResponse.statusCode()).as(putResponse.body()).isEqualTo(200);
        }
        HttpResponse<String> conflictingResponse =
                send("PUT", awaitFollowers().get(0), "instances/db2:3306/maintenance", "{\"reason\":\"mine\"}");
        assertThat(conflictingResponse.statusCode())
                .as(conflictingResponse.body())
                .isEqualTo(409);
        assertThat(conflictingResponse.headers().firstValue("Content-Type")).contains("application/problem+json");
    }

    @Test
    void conditionalRequestsWorkAcrossNodes() {
        Member follower = awaitFollowers().get(0);
        String target = "recoveries/settings";
        String etag = get(follower, target).headers().firstValue("ETag").orElseThrow();
        HttpResponse<String> disableResponse = send("PUT", follower, target, "{\"isEnabled\":false}", "If-Match", etag);
        assertThat(disableResponse.statusCode()).as(disableResponse.body()).isEqualTo(200);
        Member otherMember = awaitFollowers().get(1);
        assertThat(send("PUT", otherMember, target, "{\"isEnabled\":false}", "If-Match", etag)
                        .statusCode())
                .isEqualTo(412);
        assertThat(send("PUT", otherMember, target, "{\"isEnabled\":true}").statusCode())
                .isEqualTo(200);
        assertThat(send("GET", otherMember, target, "", "If-None-Match", etag).statusCode())
                .isEqualTo(304);
    }

    @Test
    void everyNodeServesTheReadEndpoints() {
        for (Member member : nodes.members()) {
            for (String path : List.of(
                    "",
                    "openapi.json",
                    "node",
                    "clusters",
                    "instances",
                    "analysis",
                    "recoveries",
                    "detections",
                    "maintenances",
                    "names",
                    "operations",
                    "raft",
                    "fleet",
                    "recoveries/blocked")) {
                assertThat(get(member, path).statusCode()).as(path).isEqualTo(200);
            }
            assertThat(get(member, "clusters/nothing").statusCode()).isEqualTo(404);
            assertThat(get(member, "instances/nobody:3306").statusCode()).isEqualTo(404);
        }
    }
}
