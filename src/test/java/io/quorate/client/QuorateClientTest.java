package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ScriptedNode.Reply;
import io.quorate.client.ScriptedNode.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests retries, leader detection and error reporting with and without a connection pool.
 *
 * <p>{@code withPatience} sets how long the client retries a request, and {@code notes()} is the API for tags and
 * downtimes. {@code forOneQuestion} creates a client for short-lived programs.
 */
@ParameterizedClass
@MethodSource("clientFactories")
class QuorateClientTest {

    private static final Duration SHORT_RETRY_PERIOD = Duration.ofMillis(300);
    private static final String DB2_KEY = "{\"Hostname\":\"db2\",\"Port\":3306}";

    record ClientFactory(String name, Function<ClientSettings, QuorateClient> open) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<ClientFactory> clientFactories() {
        return Stream.of(
                new ClientFactory("pooled", QuorateClient::of),
                new ClientFactory("unpooled", QuorateClient::forOneQuestion));
    }

    private final ClientFactory clientFactory;
    private final ScriptedNode firstNode = new ScriptedNode();
    private final ScriptedNode secondNode = new ScriptedNode();

    QuorateClientTest(ClientFactory clientFactory) {
        this.clientFactory = clientFactory;
    }

    @AfterEach
    void stop() {
        firstNode.close();
        secondNode.close();
    }

    private QuorateClient client(ClientSettings settings) {
        // Long timeouts keep the tests from failing on a busy machine.
        ClientSettings withLongTimeouts =
                settings.withConnectTimeout(Duration.ofSeconds(60)).withLeaderTimeout(Duration.ofSeconds(60));
        return clientFactory.open().apply(withLongTimeouts);
    }

    private QuorateClient singleNodeClient() {
        return client(ClientSettings.of(firstNode.address()).withPatience(SHORT_RETRY_PERIOD));
    }

    private QuorateClient twoNodeClient() {
        return client(ClientSettings.of(firstNode.address() + " " + secondNode.address() + "/api/")
                .withPatience(Duration.ofSeconds(30)));
    }

    private static <T> T await(CompletableFuture<T> future) {
        return QuorateClient.await(future.orTimeout(120, java.util.concurrent.TimeUnit.SECONDS));
    }

    private static Reply leaderCheckReply(boolean isLeader) {
        return isLeader ? Reply.json("\"OK\"") : Reply.json(404, "\"Not leader\"");
    }

    @Test
    void aResponseThatStallsAfterItsHeadersTimesOut() {
        firstNode.answer("clusters-info", "[").stallAfterBodies();
        QuorateClient client = clientFactory
                .open()
                .apply(ClientSettings.of(firstNode.address())
                        .withReadTimeout(Duration.ofSeconds(2))
                        .withPatience(Duration.ZERO));
        assertThatThrownBy(() -> await(client.clusters().all())).isInstanceOf(QuorateException.TimedOut.class);
    }

    @Test
    void sendsNoHeaderThatTheJdkWouldAlterOrReject() {
        for (Credentials header : List.of(Credentials.header("X-User", "josé"), Credentials.header("Host", "a"))) {
            QuorateClient client =
                    client(ClientSettings.of(firstNode.address()).with(header).withPatience(Duration.ZERO));
            assertThatThrownBy(() -> await(client.clusters().all())).isInstanceOf(QuorateException.NoLeader.class);
        }
        assertThat(firstNode.requests()).isEmpty();
    }

    @Test
    void skipsLeaderDetectionWithASingleEndpoint() {
        firstNode.answer("clusters-info", "[]");
        assertThat(await(singleNodeClient().clusters().all())).isEmpty();
        assertThat(firstNode.paths()).containsExactly("clusters-info");
    }

    @Test
    void findsTheLeaderOnceAndKeepsUsingIt() {
        firstNode.answer("leader-check", leaderCheckReply(false));
        secondNode.answer("leader-check", leaderCheckReply(true)).answer("raft-leader", "\"10.0.0.2:10008\"");
        QuorateClient client = twoNodeClient();
        assertThat(await(client.nodes().leader())).contains("10.0.0.2:10008");
        assertThat(await(client.nodes().leader())).contains("10.0.0.2:10008");
        assertThat(secondNode.paths()).containsExactly("leader-check", "raft-leader", "raft-leader");
        // The client checks both endpoints concurrently and does not wait for the follower's response.
        assertThat(firstNode.paths()).isIn(List.of(), List.of("leader-check"));
    }

    @Test
    void fallsBackToAnEndpointThatRoutesToTheLeader() {
        firstNode
                .answer("leader-check", leaderCheckReply(false))
                .answer("routed-leader-check", leaderCheckReply(true))
                .answer("raft-leader", "\"elsewhere:10008\"");
        secondNode.close();
        assertThat(await(twoNodeClient().nodes().leader())).contains("elsewhere:10008");
        assertThat(firstNode.paths()).containsExactly("leader-check", "routed-leader-check", "raft-leader");
    }

    @Test
    void reportsEachEndpointsResponseWhenNoLeaderIsFound() {
        firstNode
                .answer("leader-check", leaderCheckReply(false))
                .answer("routed-leader-check", Reply.text(401, "Not Authorized\n"));
        secondNode.close();
        QuorateClient client = client(
                ClientSettings.of(firstNode.address(), secondNode.address()).withPatience(Duration.ZERO));
        assertThatThrownBy(() -> await(client.clusters().all()))
                .isInstanceOf(QuorateException.NoLeader.class)
                .hasMessageContaining(firstNode.address() + "/api requires valid credentials (401)")
                .hasMessageContaining(secondNode.address() + "/api does not answer");
    }

    @Test
    void findsTheNewLeaderAfterALeaderChange() {
        AtomicInteger leaderNumber = new AtomicInteger(1);
        firstNode.script(request -> request.uri().equals("leader-check")
                ? leaderCheckReply(leaderNumber.get() == 1)
                : Reply.error(503, "Nothing was changed: no leader is known", "null"));
        secondNode.script(request ->
                request.uri().equals("leader-check") ? leaderCheckReply(leaderNumber.get() == 2) : Reply.ok(DB2_KEY));
        QuorateClient client = twoNodeClient();
        await(client.endpoint());
        leaderNumber.set(2);
        assertThat(await(client.operations().startReplica(new ServerKey("db2", 3306)))
                        .message())
                .isEqualTo("done");
        assertThat(firstNode.paths()).contains("start-replica/db2/3306");
        assertThat(secondNode.paths()).contains("start-replica/db2/3306");
    }

    @Test
    void retriesAReadAfterABrokenConnection() {
        AtomicInteger attempts = new AtomicInteger();
        firstNode.script(
                request -> attempts.incrementAndGet() < 3 ? Reply.droppedConnection() : Reply.json("[\"a=1\"]"));
        QuorateClient retryingClient =
                client(ClientSettings.of(firstNode.address()).withPatience(Duration.ofSeconds(30)));
        assertThat(await(retryingClient.notes().tags(new ServerKey("db1", 3306))))
                .containsExactly("a=1");
        assertThat(attempts.get()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void retriesAMetadataChangeWithTheSameRequestId() {
        AtomicInteger attempts = new AtomicInteger();
        firstNode.script(request -> attempts.incrementAndGet() == 1 ? Reply.droppedConnection() : Reply.ok(DB2_KEY));
        QuorateClient retryingClient =
                client(ClientSettings.of(firstNode.address()).withPatience(Duration.ofSeconds(30)));
        await(retryingClient.notes().tag(new ServerKey("db2", 3306), "role=backup & more"));
        List<Request> requests = firstNode.requests();
        assertThat(requests).hasSize(2);
        assertThat(requests.get(0).method()).isEqualTo("POST");
        assertThat(requests.get(0).uri()).isEqualTo("tag/db2/3306?tag=role%3Dbackup%20%26%20more");
        assertThat(requests.get(0).header("X-Request-Id"))
                .isPresent()
                .isEqualTo(requests.get(1).header("X-Request-Id"));
    }

    @Test
    void retriesAnOperationWithTheSameRequestId() {
        AtomicInteger attempts = new AtomicInteger();
        firstNode.script(request -> attempts.incrementAndGet() == 1 ? Reply.droppedConnection() : Reply.ok(DB2_KEY));
        QuorateClient retryingClient =
                client(ClientSettings.of(firstNode.address()).withPatience(Duration.ofSeconds(30)));
        await(retryingClient.operations().stopReplica(new ServerKey("db2", 3306)));
        List<Request> requests = firstNode.requests();
        assertThat(requests).hasSize(2);
        assertThat(requests.get(0).header("X-Request-Id"))
                .isPresent()
                .isEqualTo(requests.get(1).header("X-Request-Id"));
    }

    @Test
    void doesNotRetryAnOperationWhoseOutcomeTheNodeReportsAsUnknown() {
        firstNode.script(request -> Reply.error(
                500, "It is not known whether this took effect: n1 started the operation with request ID r1", "null"));
        QuorateClient retryingClient =
                client(ClientSettings.of(firstNode.address()).withPatience(Duration.ofSeconds(30)));
        assertThatThrownBy(() -> await(retryingClient.operations().stopReplica(new ServerKey("db2", 3306))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class)
                .hasMessageEndingWith("n1 started the operation with request ID r1");
        assertThat(firstNode.requests()).hasSize(1);
    }

    @Test
    void retriesARecoveryWithTheSameIdThenReportsAnUnknownOutcome() {
        firstNode.script(request -> Reply.droppedConnection());
        // Three seconds allow two attempts, even on a busy machine.
        QuorateClient client = client(ClientSettings.of(firstNode.address()).withPatience(Duration.ofSeconds(3)));
        assertThatThrownBy(() -> await(client.recoveries().recover(new ServerKey("db2", 3306))))
                .isInstanceOfSatisfying(QuorateException.OutcomeUnknown.class, exception -> {
                    assertThat(exception.isCertainlyNotDone()).isFalse();
                    assertThat(firstNode.requests())
                            .hasSizeGreaterThan(1)
                            .allSatisfy(request ->
                                    assertThat(request.header("X-Request-Id")).contains(exception.requestId()));
                });
    }

    @Test
    void recognisesAnUnknownOutcomeByItsProblemCode() {
        firstNode.script(request ->
                Reply.json(504, "{\"type\":\"urn:quorate:problem:outcome-unknown\",\"detail\":\"any text\"}"));
        assertThatThrownBy(() -> await(singleNodeClient().call(Call.operation("v2/operations"))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class);
        assertThat(firstNode.requests()).hasSize(1);
    }

    @Test
    void reportsAnUnknownOutcomeForAnUnrepeatableCall() {
        firstNode.script(
                request -> Reply.error(500, "It is not known whether this took effect: leadership was lost", "null")
                        .withRequestId(request.header("X-Request-Id").orElse("")));
        Call unrepeatableCall = Call.unrepeatable("recover/db1/3306");
        assertThatThrownBy(() -> await(singleNodeClient().call(unrepeatableCall)))
                .isInstanceOf(QuorateException.OutcomeUnknown.class)
                .hasMessage("It is not known whether this took effect: leadership was lost");
        assertThat(firstNode.requests()).hasSize(1);
    }

    @Test
    void retriesLeaderDetectionAndSendsTheOperationOnce() {
        secondNode.close();
        AtomicInteger leaderCheckCount = new AtomicInteger();
        firstNode.script(request -> {
            if (request.uri().equals("leader-check")) {
                return leaderCheckReply(leaderCheckCount.incrementAndGet() > 2);
            }
            return request.uri().startsWith("routed") ? Reply.text(503, "none") : Reply.ok(DB2_KEY);
        });
        await(twoNodeClient().operations().stopReplica(new ServerKey("db2", 3306)));
        assertThat(firstNode.paths().stream().filter(path -> path.startsWith("stop-replica")))
                .hasSize(1);
    }

    @Test
    void givesUpOnAnUnreachableEndpoint() {
        firstNode.close();
        assertThatThrownBy(() -> await(singleNodeClient().clusters().all()))
                .isInstanceOf(QuorateException.NoLeader.class)
                .hasMessageContaining(firstNode.address() + "/api cannot be reached");
    }

    @Test
    void honorsReadAndChangeTimeouts() {
        firstNode.script(request -> {
            firstNode.blockUntilClosed();
            return Reply.droppedConnection();
        });
        ClientSettings shortTimeouts = ClientSettings.of(firstNode.address())
                .withReadTimeout(Duration.ofMillis(1_500))
                .withChangeTimeout(Duration.ofMillis(1_500))
                .withPatience(Duration.ZERO);
        assertThatThrownBy(() -> await(client(shortTimeouts).clusters().all()))
                .isInstanceOf(QuorateException.TimedOut.class);
        assertThatThrownBy(() -> await(client(shortTimeouts).operations().setReadOnly(new ServerKey("db2", 3306))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class);
    }

    @Test
    void policyPatchContainsOnlyTheNamedSettings() {
        firstNode.script(request ->
                Reply.json("{\"settings\":[{\"name\":\"sameRegion\",\"value\":\"true\",\"source\":\"cluster\"}]}"));
        Policies policies = singleNodeClient().policies();
        assertThat(await(policies.set("shop", Map.of("sameRegion", "true"))))
                .containsExactly(new PolicySetting("sameRegion", "true", "cluster", List.of()));
        await(policies.unset("shop", "recoverPrimary", "hookSet"));
        assertThat(firstNode.paths()).containsOnly("v2/clusters/shop/policy");
        assertThat(firstNode.requests()).extracting(Request::method).containsOnly("PATCH");
        assertThat(firstNode.requests())
                .extracting(Request::body)
                .containsExactly(
                        "{\"settings\":{\"sameRegion\":\"true\"}}",
                        "{\"settings\":{\"recoverPrimary\":null,\"hookSet\":null}}");
    }

    @Test
    void acknowledgesRecoveriesByClusterByServerByUidAndAllAtOnce() {
        firstNode.answer("audit-recovery/0", "[{\"UID\":\"17:ab\"}]").script(request -> Reply.ok("\"\""));
        Recoveries recoveries = singleNodeClient().recoveries();
        await(recoveries.acknowledge("shop", "seen"));
        await(recoveries.acknowledge(new ServerKey("db1", 3306), "seen"));
        await(recoveries.acknowledge(await(recoveries.recent(0)).get(0), "seen & done"));
        await(recoveries.acknowledgeAll("seen"));
        assertThat(firstNode.paths())
                .containsExactly(
                        "ack-recovery/cluster/shop?comment=seen",
                        "ack-recovery/instance/db1/3306?comment=seen",
                        "audit-recovery/0",
                        "ack-recovery/uid/17:ab?comment=seen%20%26%20done",
                        "ack-all-recoveries?comment=seen");
    }

    @Test
    void refusalCarriesMessageAndDetails() {
        firstNode.answer("recover/db1/3306", Reply.error(500, "Recovery not attempted: db1:3306 is healthy", DB2_KEY));
        assertThatThrownBy(() -> await(singleNodeClient().recoveries().recover(new ServerKey("db1", 3306))))
                .isInstanceOfSatisfying(QuorateException.Refused.class, exception -> {
                    assertThat(exception).hasMessage("Recovery not attempted: db1:3306 is healthy");
                    assertThat(exception.details())
                            .hasValueSatisfying(key ->
                                    assertThat(key.path("Hostname").asText()).isEqualTo("db2"));
                });
    }

    @Test
    void mapsAuthorizationFailuresToNotAllowed() {
        firstNode
                .answer("tag/db1/3306?tag=a", Reply.error(500, "Unauthorized", "null"))
                .answer("clusters-info", Reply.text(401, "Not Authorized\n"));
        assertThatThrownBy(() -> await(singleNodeClient().notes().tag(new ServerKey("db1", 3306), "a")))
                .isInstanceOf(QuorateException.NotAllowed.class);
        assertThatThrownBy(() -> await(singleNodeClient().clusters().all()))
                .isInstanceOf(QuorateException.NotAllowed.class);
    }

    @Test
    void reportsResponsesThatAreNotFromAQuorateNode() {
        firstNode.answer("clusters-info", Reply.text(200, "<html>welcome</html>"));
        assertThatThrownBy(() -> await(singleNodeClient().clusters().all()))
                .isInstanceOf(QuorateException.Unexpected.class)
                .hasMessageContaining("not JSON: <html>welcome</html>");
        assertThatThrownBy(() -> await(singleNodeClient().nodes().leader()))
                .isInstanceOf(QuorateException.Unexpected.class)
                .hasMessageEndingWith("unknown API path raft-leader");
    }

    @Test
    void aChangeMayHaveRunIfAProxyAnswersWithASuccessOrAServerError() {
        for (int status : new int[] {200, 202, 500, 524}) {
            firstNode.script(request -> Reply.text(status, "<html>proxy</html>"));
            assertThatThrownBy(() -> await(singleNodeClient().notes().tag(new ServerKey("db1", 3306), "a")))
                    .isInstanceOfSatisfying(
                            QuorateException.Unexpected.class,
                            exception -> assertThat(exception.isCertainlyNotDone())
                                    .as("status %d", status)
                                    .isFalse());
        }
    }

    @Test
    void aNonJsonErrorMeansNothingChangedForReadsAndFor4xxStatuses() {
        firstNode.script(request -> Reply.text(500, "<html>proxy</html>"));
        assertThatThrownBy(() -> await(singleNodeClient().clusters().all()))
                .isInstanceOfSatisfying(
                        QuorateException.Unexpected.class,
                        exception -> assertThat(exception.isCertainlyNotDone()).isTrue());
        for (int status : new int[] {400, 404}) {
            firstNode.script(request -> Reply.text(status, "<html>proxy</html>"));
            assertThatThrownBy(() -> await(singleNodeClient().notes().tag(new ServerKey("db1", 3306), "a")))
                    .isInstanceOfSatisfying(
                            QuorateException.Unexpected.class,
                            exception -> assertThat(exception.isCertainlyNotDone())
                                    .as("status %d", status)
                                    .isTrue());
        }
    }

    @Test
    void sendsCredentialsFromSettingsAndUrlAndHidesThemInToString() {
        firstNode.script(request -> Reply.json("[]"));
        ClientSettings settings = ClientSettings.of(firstNode.address().replace("http://", "http://me:p%40ss@"))
                .with(Credentials.header("X-Forwarded-User", "ops"))
                .with(Credentials.token("public:secret"));
        await(client(settings).clusters().all());
        Request request = firstNode.requests().get(0);
        assertThat(request.header("Authorization")).contains("Basic bWU6cEBzcw==");
        assertThat(request.header("X-Forwarded-User")).contains("ops");
        assertThat(request.header("Cookie")).contains("access-token=public:secret");
        assertThat(settings.toString())
                .doesNotContain("bWU6cEBzcw")
                .doesNotContain("secret")
                .doesNotContain("p%40ss");
    }
}
