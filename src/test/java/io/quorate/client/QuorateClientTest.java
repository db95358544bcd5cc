package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ScriptedNode.Asked;
import io.quorate.client.ScriptedNode.Reply;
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

/** What is repeated and what is not, whom it asks, and how it fails; over both ways of speaking HTTP. */
@ParameterizedClass
@MethodSource("ways")
class QuorateClientTest {

    private static final Duration LITTLE = Duration.ofMillis(300);
    private static final String SECOND = "{\"Hostname\":\"db2\",\"Port\":3306}";

    private record Way(String name, Function<ClientSettings, QuorateClient> open) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Way> ways() {
        return Stream.of(new Way("JDK's client", QuorateClient::of), new Way("sockets", QuorateClient::forOneQuestion));
    }

    private final Way way;
    private final ScriptedNode one = new ScriptedNode();
    private final ScriptedNode two = new ScriptedNode();

    QuorateClientTest(Way way) {
        this.way = way;
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    private QuorateClient client(ClientSettings settings) {
        // A machine that has much else to do is no reason to fail.
        ClientSettings slow =
                settings.withConnectTimeout(Duration.ofSeconds(60)).withLeaderTimeout(Duration.ofSeconds(60));
        return way.open().apply(slow);
    }

    private QuorateClient toOne() {
        return client(ClientSettings.of(one.address()).withPatience(LITTLE));
    }

    private QuorateClient toBoth() {
        return client(
                ClientSettings.of(one.address() + " " + two.address() + "/api/").withPatience(Duration.ofSeconds(30)));
    }

    private static <T> T await(CompletableFuture<T> future) {
        return QuorateClient.await(future.orTimeout(120, java.util.concurrent.TimeUnit.SECONDS));
    }

    private static Reply leads(boolean leads) {
        return leads ? Reply.json("\"OK\"") : Reply.json(404, "\"Not leader\"");
    }

    @Test
    void asksTheOnlyEndpointWithoutLookingForALeader() {
        one.answer("clusters-info", "[]");
        assertThat(await(toOne().clusters().all())).isEmpty();
        assertThat(one.paths()).containsExactly("clusters-info");
    }

    @Test
    void asksTheEndpointThatLeadsAndStaysWithIt() {
        one.answer("leader-check", leads(false));
        two.answer("leader-check", leads(true)).answer("raft-leader", "\"10.0.0.2:10008\"");
        QuorateClient client = toBoth();
        assertThat(await(client.nodes().leader())).contains("10.0.0.2:10008");
        assertThat(await(client.nodes().leader())).contains("10.0.0.2:10008");
        assertThat(two.paths()).containsExactly("leader-check", "raft-leader", "raft-leader");
        // Both are asked at once, and nobody waits for the one that does not lead.
        assertThat(one.paths()).isIn(List.of(), List.of("leader-check"));
    }

    @Test
    void asksAnEndpointThatReachesTheLeaderWhenNoneIsOne() {
        one.answer("leader-check", leads(false))
                .answer("routed-leader-check", leads(true))
                .answer("raft-leader", "\"elsewhere:10008\"");
        two.close();
        assertThat(await(toBoth().nodes().leader())).contains("elsewhere:10008");
        assertThat(one.paths()).containsExactly("leader-check", "routed-leader-check", "raft-leader");
    }

    @Test
    void saysWhatEachEndpointAnsweredWhenNoneLeads() {
        one.answer("leader-check", leads(false)).answer("routed-leader-check", Reply.text(401, "Not Authorized\n"));
        two.close();
        QuorateClient client =
                client(ClientSettings.of(one.address(), two.address()).withPatience(Duration.ZERO));
        assertThatThrownBy(() -> await(client.clusters().all()))
                .isInstanceOf(QuorateException.NoLeader.class)
                .hasMessageContaining(one.address() + "/api requires valid credentials (401)")
                .hasMessageContaining(two.address() + "/api does not answer");
    }

    @Test
    void looksForTheLeaderAgainWhenTheOneItKnewLeadsNoMore() {
        AtomicInteger leader = new AtomicInteger(1);
        one.script(asked -> asked.uri().equals("leader-check")
                ? leads(leader.get() == 1)
                : Reply.error(503, "Nothing was changed: no leader is known", "null"));
        two.script(asked -> asked.uri().equals("leader-check") ? leads(leader.get() == 2) : Reply.ok(SECOND));
        QuorateClient client = toBoth();
        await(client.endpoint());
        leader.set(2);
        assertThat(await(client.operations().startReplica(new ServerKey("db2", 3306)))
                        .message())
                .isEqualTo("done");
        assertThat(one.paths()).contains("start-replica/db2/3306");
        assertThat(two.paths()).contains("start-replica/db2/3306");
    }

    @Test
    void repeatsAReadWhoseConnectionBrokeOff() {
        AtomicInteger times = new AtomicInteger();
        one.script(asked -> times.incrementAndGet() < 3 ? Reply.broken() : Reply.json("[\"a=1\"]"));
        QuorateClient patient = client(ClientSettings.of(one.address()).withPatience(Duration.ofSeconds(30)));
        assertThat(await(patient.notes().tags(new ServerKey("db1", 3306)))).containsExactly("a=1");
        assertThat(times.get()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void repeatsANoteUnderTheSameIdWhenNobodyKnowsWhetherItArrived() {
        AtomicInteger times = new AtomicInteger();
        one.script(asked -> times.incrementAndGet() == 1 ? Reply.broken() : Reply.ok(SECOND));
        QuorateClient patient = client(ClientSettings.of(one.address()).withPatience(Duration.ofSeconds(30)));
        await(patient.notes().tag(new ServerKey("db2", 3306), "role=backup & more"));
        List<Asked> asked = one.asked();
        assertThat(asked).hasSize(2);
        assertThat(asked.get(0).method()).isEqualTo("POST");
        assertThat(asked.get(0).uri()).isEqualTo("tag/db2/3306?tag=role%3Dbackup%20%26%20more");
        assertThat(asked.get(0).header("X-Request-Id"))
                .isPresent()
                .isEqualTo(asked.get(1).header("X-Request-Id"));
    }

    @Test
    void repeatsAnOperationUnderItsIdWhichTheNodesCarryOutOnce() {
        AtomicInteger times = new AtomicInteger();
        one.script(asked -> times.incrementAndGet() == 1 ? Reply.broken() : Reply.ok(SECOND));
        QuorateClient patient = client(ClientSettings.of(one.address()).withPatience(Duration.ofSeconds(30)));
        await(patient.operations().stopReplica(new ServerKey("db2", 3306)));
        List<Asked> asked = one.asked();
        assertThat(asked).hasSize(2);
        assertThat(asked.get(0).header("X-Request-Id"))
                .isPresent()
                .isEqualTo(asked.get(1).header("X-Request-Id"));
    }

    @Test
    void asksNoMoreWhenTheNodesThemselvesCannotTellWhatCameOfAnOperation() {
        one.script(asked ->
                Reply.error(500, "It is not known whether this took effect: n1 began it under request id r1", "null"));
        QuorateClient patient = client(ClientSettings.of(one.address()).withPatience(Duration.ofSeconds(30)));
        assertThatThrownBy(() -> await(patient.operations().stopReplica(new ServerKey("db2", 3306))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class)
                .hasMessageEndingWith("n1 began it under request id r1");
        assertThat(one.asked()).hasSize(1);
    }

    @Test
    void repeatsARecoveryThatMayHaveArrivedUnderItsId() {
        one.script(asked -> Reply.broken());
        // Time for two attempts on a busy machine.
        QuorateClient client = client(ClientSettings.of(one.address()).withPatience(Duration.ofSeconds(3)));
        assertThatThrownBy(() -> await(client.recoveries().recover(new ServerKey("db2", 3306))))
                .isInstanceOfSatisfying(QuorateException.OutcomeUnknown.class, unknown -> {
                    assertThat(unknown.isCertainlyNotDone()).isFalse();
                    assertThat(one.asked())
                            .hasSizeGreaterThan(1)
                            .allSatisfy(asked ->
                                    assertThat(asked.header("X-Request-Id")).contains(unknown.requestId()));
                });
    }

    @Test
    void recognisesAnUnknownOutcomeByItsProblemCode() {
        one.script(
                asked -> Reply.json(504, "{\"type\":\"urn:quorate:problem:outcome-unknown\",\"detail\":\"any text\"}"));
        assertThatThrownBy(() -> await(toOne().call(Call.operation("v2/operations"))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class);
        assertThat(one.asked()).hasSize(1);
    }

    @Test
    void believesANodeThatDoesNotKnowTheOutcome() {
        one.script(asked -> Reply.error(500, "It is not known whether this took effect: leadership was lost", "null")
                .withRequestId(asked.header("X-Request-Id").orElse("")));
        Call once = Call.unrepeatable("recover/db1/3306");
        assertThatThrownBy(() -> await(toOne().call(once)))
                .isInstanceOf(QuorateException.OutcomeUnknown.class)
                .hasMessage("It is not known whether this took effect: leadership was lost");
        assertThat(one.asked()).hasSize(1);
    }

    @Test
    void repeatsAnythingThatCertainlyDidNotArrive() {
        two.close();
        AtomicInteger checks = new AtomicInteger();
        one.script(asked -> {
            if (asked.uri().equals("leader-check")) {
                return leads(checks.incrementAndGet() > 2);
            }
            return asked.uri().startsWith("routed") ? Reply.text(503, "none") : Reply.ok(SECOND);
        });
        await(toBoth().operations().stopReplica(new ServerKey("db2", 3306)));
        assertThat(one.paths().stream().filter(path -> path.startsWith("stop-replica")))
                .hasSize(1);
    }

    @Test
    void givesUpOnAnEndpointThatNobodyListensOn() {
        one.close();
        assertThatThrownBy(() -> await(toOne().clusters().all()))
                .isInstanceOf(QuorateException.NoLeader.class)
                .hasMessageContaining(one.address() + "/api cannot be reached");
    }

    @Test
    void waitsForAnAnswerOnlyAsLongAsItWasTold() {
        one.script(asked -> {
            one.hang();
            return Reply.broken();
        });
        ClientSettings hasty = ClientSettings.of(one.address())
                .withReadTimeout(Duration.ofMillis(1_500))
                .withChangeTimeout(Duration.ofMillis(1_500))
                .withPatience(Duration.ZERO);
        assertThatThrownBy(() -> await(client(hasty).clusters().all())).isInstanceOf(QuorateException.TimedOut.class);
        assertThatThrownBy(() -> await(client(hasty).operations().setReadOnly(new ServerKey("db2", 3306))))
                .isInstanceOf(QuorateException.OutcomeUnknown.class);
    }

    @Test
    void changesOnlyWhatIsMentionedInThePolicyOfACluster() {
        one.script(asked ->
                Reply.json("{\"settings\":[{\"name\":\"sameRegion\",\"value\":\"true\",\"source\":\"cluster\"}]}"));
        Policies policies = toOne().policies();
        assertThat(await(policies.set("shop", Map.of("sameRegion", "true"))))
                .containsExactly(new PolicySetting("sameRegion", "true", "cluster", List.of()));
        await(policies.unset("shop", "recoverPrimary", "hookSet"));
        assertThat(one.paths()).containsOnly("v2/clusters/shop/policy");
        assertThat(one.asked()).extracting(Asked::method).containsOnly("PATCH");
        assertThat(one.asked())
                .extracting(Asked::body)
                .containsExactly(
                        "{\"settings\":{\"sameRegion\":\"true\"}}",
                        "{\"settings\":{\"recoverPrimary\":null,\"hookSet\":null}}");
    }

    @Test
    void acknowledgesRecoveriesOfAClusterOfAServerOneOrAll() {
        one.answer("audit-recovery/0", "[{\"UID\":\"17:ab\"}]").script(asked -> Reply.ok("\"\""));
        Recoveries recoveries = toOne().recoveries();
        await(recoveries.acknowledge("shop", "seen"));
        await(recoveries.acknowledge(new ServerKey("db1", 3306), "seen"));
        await(recoveries.acknowledge(await(recoveries.recent(0)).get(0), "seen & done"));
        await(recoveries.acknowledgeAll("seen"));
        assertThat(one.paths())
                .containsExactly(
                        "ack-recovery/cluster/shop?comment=seen",
                        "ack-recovery/instance/db1/3306?comment=seen",
                        "audit-recovery/0",
                        "ack-recovery/uid/17:ab?comment=seen%20%26%20done",
                        "ack-all-recoveries?comment=seen");
    }

    @Test
    void passesOnTheReasonOfARefusalAndWhatItIsAbout() {
        one.answer("recover/db1/3306", Reply.error(500, "Recovery not attempted: db1:3306 is healthy", SECOND));
        assertThatThrownBy(() -> await(toOne().recoveries().recover(new ServerKey("db1", 3306))))
                .isInstanceOfSatisfying(QuorateException.Refused.class, refused -> {
                    assertThat(refused).hasMessage("Recovery not attempted: db1:3306 is healthy");
                    assertThat(refused.details())
                            .hasValueSatisfying(key ->
                                    assertThat(key.path("Hostname").asText()).isEqualTo("db2"));
                });
    }

    @Test
    void tellsMissingRightsFromOtherRefusals() {
        one.answer("tag/db1/3306?tag=a", Reply.error(500, "Unauthorized", "null"))
                .answer("clusters-info", Reply.text(401, "Not Authorized\n"));
        assertThatThrownBy(() -> await(toOne().notes().tag(new ServerKey("db1", 3306), "a")))
                .isInstanceOf(QuorateException.NotAllowed.class);
        assertThatThrownBy(() -> await(toOne().clusters().all())).isInstanceOf(QuorateException.NotAllowed.class);
    }

    @Test
    void saysWhenWhatAnswersIsNoNode() {
        one.answer("clusters-info", Reply.text(200, "<html>welcome</html>"));
        assertThatThrownBy(() -> await(toOne().clusters().all()))
                .isInstanceOf(QuorateException.Unexpected.class)
                .hasMessageContaining("no JSON: <html>welcome</html>");
        assertThatThrownBy(() -> await(toOne().nodes().leader()))
                .isInstanceOf(QuorateException.Unexpected.class)
                .hasMessageEndingWith("it does not know raft-leader");
    }

    @Test
    void sendsAllCredentialsAndThoseOfTheAddress() {
        one.script(asked -> Reply.json("[]"));
        ClientSettings settings = ClientSettings.of(one.address().replace("http://", "http://me:p%40ss@"))
                .with(Credentials.header("X-Forwarded-User", "ops"))
                .with(Credentials.token("public:secret"));
        await(client(settings).clusters().all());
        Asked asked = one.asked().get(0);
        assertThat(asked.header("Authorization")).contains("Basic bWU6cEBzcw==");
        assertThat(asked.header("X-Forwarded-User")).contains("ops");
        assertThat(asked.header("Cookie")).contains("access-token=public:secret");
        assertThat(settings.toString())
                .doesNotContain("bWU6cEBzcw")
                .doesNotContain("secret")
                .doesNotContain("p%40ss");
    }
}
