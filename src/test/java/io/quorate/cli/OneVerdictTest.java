package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.health.alerts.plan.AlertEngine;
import io.quorate.health.findings.TestFleet;
import io.quorate.health.metrics.MetricsSettings;
import io.quorate.health.metrics.NodeMetrics;
import io.quorate.health.metrics.Samples;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.RawClient;
import io.quorate.http.TestNode;
import io.quorate.http.server.HttpServer;
import io.quorate.jmx.JmxAgent;
import io.quorate.jmx.JmxClient;
import io.quorate.jmx.JmxOperations;
import io.quorate.model.Secret;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.Services;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Puts a fleet into each state, and checks that every interface gives the same verdict and the same findings. */
class OneVerdictTest {

    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(
            Behaviors.empty(),
            "one-verdict",
            ConfigFactory.parseString("akka.loglevel = WARNING").withFallback(ConfigFactory.load()));
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** A state of the cluster {@code shop}, with the expected verdicts and the codes that no downtime silences. */
    enum State {
        HEALTHY("ok", "ok", fleet -> {}),
        FORMER_PRIMARY_DOWN("warning", "warning", TestFleet::failOver, "fence_unconfirmed", "recovery_unacknowledged"),
        FORMER_PRIMARY_WITH_ERRANT_TRANSACTIONS(
                "warning",
                "warning",
                fleet -> {
                    fleet.returnFormerPrimary(fleet.failOver(), "read-only gtid=1-907");
                    fleet.acknowledgeAll();
                },
                "errant_transactions"),
        NO_QUORUM("critical", "info", TestFleet::loseQuorum, "no_quorum", "failover_unavailable"),
        FAILOVER_BLOCKED(
                "critical",
                "critical",
                fleet -> {
                    fleet.failOver();
                    fleet.observe("db2 refused\n+ db3 io-error");
                },
                "failover_blocked",
                "fence_unconfirmed"),
        PRIMARY_DOWN_IN_DOWNTIME("ok", "ok", fleet -> {
            fleet.beginDowntime("db1");
            fleet.observe(TestFleet.DEAD_PRIMARY);
        }),
        FAILOVER_OFF("info", "info", TestFleet::turnFailoverOff, "failover_off"),
        STALE_DATA("warning", "warning", fleet -> fleet.advance(Duration.ofSeconds(30)), "stale_data");

        private final String severity;
        private final String clusterSeverity;

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Consumer<TestFleet> setUp;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> codes;

        State(String severity, String clusterSeverity, Consumer<TestFleet> setUp, String... codes) {
            this.severity = severity;
            this.clusterSeverity = clusterSeverity;
            this.setUp = setUp;
            this.codes = List.of(codes);
        }

        String health() {
            return Map.of("warning", "degraded", "critical", "failing").getOrDefault(clusterSeverity, "healthy");
        }
    }

    private final TestFleet fleet = new TestFleet();
    private final HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
    private final HttpServer server = TestNode.await(HttpServer.start(
            SYSTEM,
            settings,
            fleet.ports,
            new NodeMetrics(
                    new MetricsSettings(true, false, new StoreQuota(1_000_000), settings::thresholds),
                    fleet.ports,
                    new Samples(),
                    Runnable::run)));
    private final String address = "http://127.0.0.1:" + server.address().getPort();

    @AfterEach
    void stopServer() {
        TestNode.await(server.stop(Duration.ofMillis(10)));
    }

    @AfterAll
    static void stopSystem() {
        SYSTEM.terminate();
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void everyInterfaceGivesTheSameVerdict(State state) throws Exception {
        state.setUp.accept(fleet);

        JsonNode document = json("/api/v2/findings");
        assertThat(document.path("severity").asText()).isEqualTo(state.severity);
        assertThat(document.path("clusters").findValuesAsText("alias")).containsExactly("shop");
        assertThat(document.at("/clusters/0/severity").asText()).isEqualTo(state.clusterSeverity);
        List<JsonNode> findings = elements(document.path("service"), document.at("/clusters/0/findings"));
        List<JsonNode> audible = findings.stream()
                .filter(finding -> !finding.path("isSilenced").asBoolean())
                .toList();
        assertThat(values(audible, "code")).containsExactlyInAnyOrderElementsOf(state.codes);

        assertOtherDocumentsAgree(state, document, findings);
        assertClientAgrees(state, findings);
        assertJmxAgrees(state, findings);
        assertMetricsAgree(state, audible);
        assertThat(alertCodes())
                .containsExactlyInAnyOrderElementsOf(values(
                        audible.stream()
                                .filter(finding ->
                                        !finding.path("severity").asText().equals("info"))
                                .toList(),
                        "code"));
    }

    private void assertOtherDocumentsAgree(State state, JsonNode document, List<JsonNode> findings) throws Exception {
        assertThat(json("/api/v2/clusters/shop/findings")).isEqualTo(document);

        JsonNode fleetDocument = json("/api/v2/fleet");
        assertThat(fleetDocument.path("severity").asText()).isEqualTo(state.severity);
        assertThat(fleetDocument.path("findings")).isEqualTo(document.path("service"));
        assertThat(elements(fleetDocument.path("clusters")))
                .filteredOn(cluster -> cluster.path("leftBehind").isNull())
                .singleElement()
                .satisfies(cluster -> {
                    assertThat(cluster.path("health").asText()).isEqualTo(state.health());
                    assertThat(cluster.path("findings")).isEqualTo(document.at("/clusters/0/findings"));
                });

        JsonNode why = json("/api/v2/clusters/shop/why");
        assertThat(why.path("severity").asText()).isEqualTo(state.severity);
        assertThat(elements(why.path("findings"))).containsExactlyInAnyOrderElementsOf(findings);
        assertThat(json("/api/v2/clusters").findValuesAsText("health")).containsExactly(state.health());
        assertThat(json("/api/v2/readiness").findValuesAsText("alias")).containsExactly("shop");
        assertThat(json("/api/v2/pending-failovers").findValuesAsText("blockedBy"))
                .isEqualTo(Map.of(
                                State.FAILOVER_BLOCKED, List.of("recovery"),
                                State.PRIMARY_DOWN_IN_DOWNTIME, List.of("downtime"))
                        .getOrDefault(state, List.of()));
    }

    private void assertClientAgrees(State state, List<JsonNode> findings) {
        ClientResult status = client("status");
        assertThat(status.exitCode())
                .isEqualTo(Map.of("warning", 1, "critical", 2).getOrDefault(state.severity, 0));
        ClientResult why = client("why", "shop");
        for (String message : values(findings, "message")) {
            assertThat(status.output()).contains(message);
            assertThat(why.output()).contains(message);
        }
        String top = client("top", "--once").output();
        assertThat(top).contains("clusters 1 ", "shop " + state.health());
        if (state == State.NO_QUORUM) {
            assertThat(top).contains(findings.get(0).path("message").asText());
        }
    }

    private void assertJmxAgrees(State state, List<JsonNode> findings) throws JMException {
        MBeanServer beans = MBeanServerFactory.newMBeanServer();
        JmxOperations operations =
                new JmxOperations(() -> new Services(fleet.ports, settings.serviceOptions()), () -> true);
        try (JmxAgent unusedAgent = new JmxAgent(() -> beans, fleet.ports, settings::thresholds, operations)) {
            var node = JmxClient.objectName("Node");
            var cluster = JmxClient.objectName("Cluster,name=shop");
            await().atMost(Duration.ofSeconds(60)).until(() -> beans.isRegistered(cluster));
            assertThat(beans.getAttribute(node, "Severity")).isEqualTo(state.severity);
            assertThat((CompositeData[]) beans.getAttribute(node, "Findings"))
                    .extracting(finding -> (String) finding.get("id"))
                    .containsExactlyInAnyOrderElementsOf(values(findings, "id"));
            assertThat(beans.getAttribute(cluster, "Severity")).isEqualTo(state.clusterSeverity);
            assertThat(beans.getAttribute(cluster, "Health")).isEqualTo(state.health());
        }
    }

    private void assertMetricsAgree(State state, List<JsonNode> audible) throws Exception {
        List<String> series = get("/metrics").lines().toList();
        assertThat(series)
                .contains(
                        "quorate_severity "
                                + List.of("ok", "info", "warning", "critical").indexOf(state.severity) + ".0",
                        "quorate_cluster_health{cluster=\"shop\"} "
                                + List.of("healthy", "degraded", "failing").indexOf(state.health()) + ".0");
        assertThat(series)
                .filteredOn(line -> line.matches("quorate_(cluster|service)_findings\\{.*"))
                .map(line -> line.replaceFirst(".*code=\"(\\w+)\".*", "$1"))
                .containsExactlyInAnyOrderElementsOf(values(audible, "code"));
        assertThat(series.contains("quorate_server_errant_transactions{cluster=\"shop\",server=\"db1:3306\"} 2.0"))
                .isEqualTo(state == State.FORMER_PRIMARY_WITH_ERRANT_TRANSACTIONS);
    }

    /** The codes of the alerts that a receiver of warnings gets. */
    private List<String> alertCodes() {
        Receiver receiver = new Receiver(
                "chat",
                new Receiver.Slack(Secret.of("http://127.0.0.1/never-called")),
                new Receiver.Route(FindingSeverity.WARNING, List.of("*"), true, false),
                Duration.ofSeconds(1),
                Optional.empty());
        AlertEngine engine = new AlertEngine(true);
        engine.observe(
                new AlertEngine.Input(
                        new AlertSettings(
                                List.of(receiver), Duration.ZERO, Duration.ofMinutes(1), "test", Optional.empty()),
                        fleet.log.leadership().isLeader() ? OptionalLong.of(1) : OptionalLong.empty(),
                        fleet.log.state().alertState(),
                        fleet.ports.findings().report(),
                        fleet.log.state().recoveries().recoveries(),
                        false,
                        fleet.now()),
                Duration.ZERO);
        engine.nextChange(fleet.log.state().alertState()).ifPresent(fleet::apply);
        return engine.nextDeliveries(fleet.log.state().alertState(), Duration.ofMinutes(1)).stream()
                .flatMap(delivery -> delivery.notifications().stream())
                .filter(Notification::isFiring)
                .map(notification -> notification.alert().code())
                .toList();
    }

    @Test
    void theEventStreamReportsFindingsThatNoProbeOfTheClusterAnnounces() {
        String uid = fleet.failOver();
        try (RawClient client = new RawClient(server.address())) {
            client.send("GET /api/v2/events HTTP/1.1\r\nHost: x\r\n\r\n");
            client.readUntil(text -> text.contains("event: findings"));

            fleet.returnFormerPrimary(uid, "read-only gtid=1-907");
            Pattern shopIsErrant = Pattern.compile("\"alias\":\"shop\"[^\n]*errant_transactions");
            assertThat(client.readUntil(text -> shopIsErrant.matcher(text).find()))
                    .contains("event: cluster");

            fleet.loseQuorum();
            assertThat(client.readUntil(text -> text.contains("no_quorum")))
                    .contains("event: findings\ndata: {\"severity\":\"critical\"");
        }
    }

    /** @param output with each run of white space replaced by one space, which undoes wrapping and alignment */
    private record ClientResult(int exitCode, String output) {}

    private ClientResult client(String... arguments) {
        RecordedTerminal terminal = RecordedTerminal.nonInteractive();
        int exitCode = terminal.run(Map.of("QUORATE_API", address), List.of(arguments));
        return new ClientResult(exitCode, terminal.stdout().replaceAll("\\s+", " "));
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(address + path)).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return response.body();
    }

    private JsonNode json(String path) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(get(path));
    }

    private static List<JsonNode> elements(JsonNode... arrays) {
        return Stream.of(arrays).flatMap(JsonNode::valueStream).toList();
    }

    private static List<String> values(List<JsonNode> findings, String field) {
        return findings.stream().map(finding -> finding.path(field).asText()).toList();
    }
}
