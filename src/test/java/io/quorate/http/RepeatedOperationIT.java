package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import io.quorate.Rotation;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.log.RaftLog;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.Operations;
import io.quorate.control.act.operations.run.TestOperationServices;
import io.quorate.http.RaftNodes.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.service.local.LocalOperationCommands;
import io.quorate.service.port.OperationCommands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three Raft nodes operate on the same servers. A retried request must run at most once, even after a disconnect or the
 * loss of the leader.
 */
@Tag(Rotation.TAG)
class RepeatedOperationIT {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RELOCATE_PATH = "/api/relocate/db2/3306/db3/3306";

    @TempDir
    private Path folder;

    private final Topology topology = Topologies.parse("""
            db1 primary gtid=1-900
            + db2 gtid=1-900
            + db3 gtid=1-900
            """);
    private final FakeServers servers = FakeServers.of(topology);
    private final ExecutorService blockingExecutor = Executors.newCachedThreadPool();
    private final CountDownLatch operationStarted = new CountDownLatch(1);
    private final CountDownLatch operationMayContinue = new CountDownLatch(1);
    private RaftNodes nodes;

    @BeforeEach
    void start() {
        nodes = new RaftNodes(folder, 3, this::operations);
        servers.server("db2").beforeCall("changeSource", () -> {
            operationStarted.countDown();
            try {
                operationMayContinue.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        await().atMost(TIMEOUT).until(() -> leader().isPresent());
    }

    @AfterEach
    void stop() {
        operationMayContinue.countDown();
        nodes.close();
        blockingExecutor.shutdownNow();
    }

    private OperationCommands operations(ActorSystem<Void> system, RaftLog log, String address) {
        OperationServices services = TestOperationServices.of(
                address,
                log,
                servers,
                key -> topology.member(key).map(member -> topology),
                key -> CompletableFuture.completedFuture(null),
                () -> OperationPolicy.DEFAULTS,
                new ThreadTasks(blockingExecutor, InstantSource.fixed(Topologies.NOW)));
        Operations operations = new Operations(services);
        system.getWhenTerminated().thenRun(operations::close);
        return new LocalOperationCommands(operations, services.policySupplier(), OperationCommands.NONE.queries());
    }

    private static CompletableFuture<HttpResponse<String>> post(Member member, String path) {
        return CLIENT.sendAsync(
                HttpRequest.newBuilder(URI.create(member.uri() + path))
                        .header("X-Request-Id", "r1")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> get(Member member, String path) {
        try {
            return CLIENT.send(
                    HttpRequest.newBuilder(URI.create(member.uri() + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("no answer from " + member.uri() + path, e);
        }
    }

    private Optional<Member> leader() {
        return nodes.members().stream()
                .filter(member -> get(member, "/api/leader-check").statusCode() == 200)
                .findFirst();
    }

    /** Waits for a follower that knows its leader. */
    private Member awaitFollower() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> nodes.members().stream()
                                .filter(member -> get(member, "/api/raft-state")
                                                .body()
                                                .equals("\"Follower\"")
                                        && get(member, "/api/raft-health").statusCode() == 200)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private long changeSourceCount() {
        return servers.server("db2").calls().stream()
                .filter(call -> call.startsWith("changeSource"))
                .count();
    }

    /** Sends the request and disconnects once the operation has started, before the response arrives. */
    private void postAndDisconnect(Member member) throws InterruptedException {
        URI uri = URI.create(member.uri());
        try (RawClient client = new RawClient(new InetSocketAddress(uri.getHost(), uri.getPort()))) {
            client.send("POST " + RELOCATE_PATH
                    + " HTTP/1.1\r\nHost: any\r\nX-Request-Id: r1\r\nContent-Length: 0\r\n\r\n");
            operationStarted.await();
        }
    }

    @Test
    void requestRetriedAfterADisconnectRunsOnce() throws InterruptedException {
        postAndDisconnect(awaitFollower());
        CompletableFuture<HttpResponse<String>> retryResponse = post(awaitFollower(), RELOCATE_PATH);
        CompletableFuture<HttpResponse<String>> leaderRetryResponse = post(leader().orElseThrow(), RELOCATE_PATH);
        HttpResponse<String> reusedIdResponse =
                post(leader().orElseThrow(), "/api/relocate/db3/3306/db2/3306").join();
        assertThat(reusedIdResponse.body()).contains("request id r1 was already used to ");
        assertThat(changeSourceCount()).isLessThanOrEqualTo(1);
        operationMayContinue.countDown();
        assertThat(retryResponse.join().statusCode())
                .as(retryResponse.join().body())
                .isEqualTo(200);
        assertThat(leaderRetryResponse.join().body())
                .isEqualTo(retryResponse.join().body());
        Member follower = awaitFollower();
        assertThat(get(follower, "/api/raft-yield/" + follower.address()).statusCode())
                .isEqualTo(200);
        await().atMost(TIMEOUT).until(() -> get(follower, "/api/leader-check").statusCode() == 200);
        HttpResponse<String> responseFromNextLeader =
                post(awaitFollower(), RELOCATE_PATH).join();
        assertThat(responseFromNextLeader.body()).contains("\"Code\":\"OK\"").contains("relocated below");
        assertThat(changeSourceCount()).isEqualTo(1);
    }

    @Test
    void newLeaderDoesNotRepeatAnOperationThatADeadLeaderStarted() throws InterruptedException {
        Member oldLeader = leader().orElseThrow();
        postAndDisconnect(oldLeader);
        nodes.terminate(oldLeader);
        await().atMost(TIMEOUT).until(() -> leader().isPresent());
        HttpResponse<String> retryResponse =
                post(awaitFollower(), RELOCATE_PATH).join();
        assertThat(retryResponse.statusCode()).isEqualTo(500);
        assertThat(retryResponse.body())
                .contains("It is not known whether this took effect: " + oldLeader.address()
                        + " started the operation under");
        HttpResponse<String> v2Response = CLIENT.sendAsync(
                        HttpRequest.newBuilder(URI.create(leader().orElseThrow().uri() + "/api/v2/operations"))
                                .header("Idempotency-Key", "r1")
                                .POST(
                                        HttpRequest.BodyPublishers.ofString(
                                                "{\"operation\":\"relocate\",\"instance\":\"db2:3306\",\"target\":\"db3:3306\"}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(v2Response.statusCode()).as(v2Response.body()).isEqualTo(504);
        assertThat(v2Response.body()).contains("urn:quorate:problem:outcome-unknown");
        assertThat(changeSourceCount()).isLessThanOrEqualTo(1);
    }
}
