package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.http.RaftNodes.Member;
import io.quorate.service.port.OperationCommands;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions and API tokens on three Raft nodes that fail one after the other. */
class NamedUsersOverRaftIT {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String CHANGE = "/api/disable-global-recoveries";
    private static final String READ = "/api/check-global-recoveries";

    private record Header(String name, String value) {}

    private static final Header ANONYMOUS = new Header("Accept", "*/*");

    private static HttpResponse<String> send(Member member, String method, String path, Header header, String body) {
        try {
            return CLIENT.send(
                    HttpRequest.newBuilder(URI.create(member.uri() + path))
                            .header(header.name(), header.value())
                            .method(method, HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no answer from " + member.uri() + path, e);
        }
    }

    private static int status(Member member, String path, Header header) {
        return send(member, "GET", path, header, "").statusCode();
    }

    private static void awaitStatus(List<Member> members, String path, Header header, int status) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> members.stream().allMatch(member -> status(member, path, header) == status));
    }

    private static Header signIn(Member member) {
        String cookie = send(
                        member,
                        "POST",
                        "/api/v2/session",
                        ANONYMOUS,
                        "{\"user\":\"operator\",\"password\":\"operator-password\"}")
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow();
        return new Header("Cookie", cookie.substring(0, cookie.indexOf(';')));
    }

    private static Member awaitLeader(RaftNodes nodes) {
        return await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> nodes.members().stream()
                                .filter(member -> status(member, "/api/leader-check", ANONYMOUS) == 200)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void credentialsWorkOnEveryNodeAcrossALeaderChangeAndWithoutAQuorum(@TempDir Path folder) throws IOException {
        try (RaftNodes nodes = new RaftNodes(
                folder,
                3,
                (system, log, address) -> OperationCommands.NONE,
                SampleUsers.DEFAULT.authentication(/* isReadOnly= */ false))) {
            Member leader = awaitLeader(nodes);
            Member follower = nodes.members().stream()
                    .filter(member -> !member.equals(leader))
                    .findAny()
                    .orElseThrow();
            Header session = signIn(leader);
            Header endedSession = signIn(follower);
            String tokenRequest = "{\"name\":\"ci\",\"role\":\"operator\",\"expiresInSeconds\":3600}";
            String created = await().atMost(Duration.ofSeconds(60))
                    .until(
                            () -> send(follower, "POST", "/api/v2/tokens", session, tokenRequest),
                            response -> response.statusCode() == 201)
                    .body();
            Header token = new Header(
                    "Authorization",
                    "Bearer "
                            + new ObjectMapper().readTree(created).path("token").asText());
            Header password =
                    new Header("Authorization", SampleUsers.basic("operator").value());
            for (Header credentials : List.of(session, endedSession, token, password)) {
                awaitStatus(nodes.members(), CHANGE, credentials, 200);
            }
            awaitStatus(nodes.members(), "/api/routed-leader-check", ANONYMOUS, 200);

            assertThat(send(follower, "DELETE", "/api/v2/session", endedSession, "")
                            .statusCode())
                    .isEqualTo(204);
            awaitStatus(nodes.members(), READ, endedSession, 401);

            nodes.terminate(leader);
            awaitStatus(nodes.members(), CHANGE, session, 200);
            awaitStatus(nodes.members(), CHANGE, token, 200);

            nodes.terminate(awaitLeader(nodes));
            Member survivor = nodes.members().get(0);
            awaitStatus(nodes.members(), CHANGE, session, 503);
            for (Header credentials : List.of(signIn(survivor), session, token, password)) {
                assertThat(status(survivor, READ, credentials)).isEqualTo(200);
            }
            assertThat(status(survivor, READ, endedSession)).isEqualTo(401);
        }
    }
}
