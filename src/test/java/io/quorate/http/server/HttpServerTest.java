package io.quorate.http.server;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.HostileRequests;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.RawClient;
import io.quorate.http.TestNode;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the listening server over sockets. */
class HttpServerTest {

    private static TestNode node;
    private static HttpServer server;

    @BeforeAll
    static void start() {
        node = new TestNode();
        server = TestNode.await(
                HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), node.ports, Telemetry.NONE));
    }

    @AfterAll
    static void stop() {
        TestNode.await(server.stop(Duration.ofMillis(100)));
        node.close();
    }

    private static RawClient client() {
        return new RawClient(server.address());
    }

    private static String get(String target) {
        try (RawClient client = client()) {
            return client.send("GET " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
                    .readAll();
        }
    }

    @Test
    void answersOverTheNetwork() {
        assertThat(get("/api/lb-check"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .contains("Content-Type: application/json; charset=UTF-8\r\n")
                .endsWith("\r\n\r\n\"OK\"");
    }

    @Test
    void answersAnHaproxyCheckWithoutAHostHeader() {
        try (RawClient client = client()) {
            assertThat(client.send("GET /api/lb-check HTTP/1.0\r\n\r\n").readAll())
                    .startsWith("HTTP/1.1 200 OK\r\n");
        }
    }

    @Test
    void servesWebUiFilesWithAnEtag() {
        String firstResponse = get("/web/sample-for-tests.html");
        assertThat(firstResponse)
                .startsWith("HTTP/1.1 200 OK")
                .contains("Cache-Control: no-cache", "text/html; charset=UTF-8");
        String etag = firstResponse.substring(
                firstResponse.indexOf("ETag: ") + 6, firstResponse.indexOf("\r\n", firstResponse.indexOf("ETag: ")));
        try (RawClient client = client()) {
            String conditionalResponse = client.send(
                            "GET /web/sample-for-tests.html HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                                    + "If-None-Match: " + etag + "\r\n\r\n")
                    .readAll();
            assertThat(conditionalResponse).startsWith("HTTP/1.1 304");
        }
    }

    @Test
    void servesNoFilesOutsideTheWebUi() {
        for (String path : List.of(
                "/web/../io/quorate/http/HttpServer.class",
                "/web/%2e%2e/reference.conf",
                "/web/..%2freference.txt",
                "/web//etc/passwd.txt",
                "/web/nothing.html",
                "/reference.conf")) {
            assertThat(get(path)).startsWith("HTTP/1.1 404");
        }
        assertThat(get("/web/clusters")).startsWith("HTTP/1.1 302").contains("Location: /\r\n");
    }

    @Test
    void malformedRequestErrorHasBothV1AndV2Fields() {
        assertThat(get("/api/v2/clusters/%zz"))
                .startsWith("HTTP/1.1 400")
                .contains("Content-Type: application/problem+json")
                .contains("{\"Code\":\"ERROR\",\"Message\":\"Illegal request-target")
                .contains("\"type\":\"urn:quorate:problem:invalid-request\"", "\"status\":400", "\"detail\":\"Illegal");
    }

    @Test
    void answersHostileRequestsWithoutAnInternalError() {
        long seed = 20_260_301L;
        Random random = new Random(seed);
        HostileRequests hostileRequests = new HostileRequests(random);
        for (int i = 0; i < 2_000; i++) {
            String target = hostileRequests.next();
            String response = get(target);
            assertThat(response).as("seed %s, request %s: %s", seed, i, target).startsWith("HTTP/1.1 ");
            String body = response.substring(response.indexOf("\r\n\r\n") + 4);
            assertThat(body)
                    .as("seed %s, request %s: %s", seed, i, target)
                    .doesNotContain("Exception", "\tat ", "Internal error");
            if (!response.startsWith("HTTP/1.1 200") && !response.startsWith("HTTP/1.1 404")) {
                assertThat(body).as(target).startsWith("{\"Code\":\"ERROR\",\"Message\":\"");
            }
        }
    }

    @Test
    void answersMalformedHraftdRequestsWithoutAnInternalError() {
        for (String target : List.of(
                "/hraftd/key/%zz",
                "/hraftd/key/%",
                "/hraftd/key/%ff%fe",
                "/hraftd/key/%00",
                "/hraftd/key//..//..",
                "/hraftd/key/" + "k".repeat(4_000),
                "/hraftd/key/k?consistency=%zz",
                "/hraftd/list?limit=-1",
                "/hraftd/list?prefix=%f0",
                "/hraftd/watch?from=x",
                "/hraftd/dojob/%zz",
                "/hraftd/raft/",
                "/hraftd/")) {
            assertThat(get(target))
                    .as(target)
                    .containsPattern("^HTTP/1.1 (200|40\\d)")
                    .doesNotContain("internal error");
        }
    }

    @Test
    void streamsClusterAndRecoveryEvents() {
        try (RawClient client = client()) {
            client.send("GET /api/v2/events HTTP/1.1\r\nHost: x\r\n\r\n");
            String greeting = client.readUntil(text -> text.contains("event: hello"));
            assertThat(greeting).contains("Content-Type: text/event-stream");
            publishUnanalyzed(
                    node.readModel,
                    SampleServers.topology(
                            "new1:3306", SampleServers.successfulProbe(SampleServers.primary("new1", "fresh"))));
            recordRecovery();
            String events = client.readUntil(text -> text.contains("event: recovery-ended"));
            assertThat(events)
                    .containsSubsequence(
                            "event: cluster\ndata: {\"name\":\"new1:3306\",\"alias\":\"fresh\"",
                            "\"health\":\"healthy\"",
                            "event: recovery-started\ndata: {\"id\":1,\"uid\":\"uid1\"",
                            "event: recovery-step\ndata: {\"id\":2,\"uid\":\"uid1\"",
                            "\"millis\":5,\"message\":\"promoted\"}",
                            "event: recovery-ended\ndata: {\"id\":1,\"uid\":\"uid1\"");
        }
    }

    @Test
    void sendsAClusterEventForEachDowntimeChange() {
        try (RawClient client = client()) {
            client.send("GET /api/v2/events HTTP/1.1\r\nHost: x\r\n\r\n");
            client.readUntil(text -> text.contains("event: hello"));
            for (String reason : List.of("first reason", "second reason")) {
                node.log.propose(new MetadataChange.BeginDowntime(
                        new Downtime(key("pay2"), "me", reason, TestNode.NOW, TestNode.NOW.plusSeconds(60))));
                assertThat(client.readUntil(text -> text.contains(reason)))
                        .contains("event: cluster\ndata: {\"name\":\"pay1:3306\"");
            }
        }
    }

    @Test
    void disconnectedWatchersDoNotCountAgainstTheLimit() {
        for (int i = 0; i < 600; i++) {
            HttpResponse eventsResponse = node.sendRaw(HttpRequest.GET("/api/v2/events"));
            assertThat(eventsResponse.status().intValue())
                    .as("watcher %s, connected after the previous watcher disconnected", i)
                    .isEqualTo(200);
            TestNode.await(eventsResponse.entity().getDataBytes().take(1).runWith(Sink.ignore(), node.system));
        }
    }

    @Test
    void unreadBodyDoesNotBlockTheNextRequest() {
        for (String path : List.of("clusters", "v2/clusters", "v2/fleet", "v2/cluster/shop")) {
            try (RawClient client = client()) {
                String request = "GET /api/" + path + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
                client.send(request + "3\r\nabc\r\n0\r\n\r\nGET /api/lb-check HTTP/1.1\r\nHost: x\r\n\r\n");
                assertThat(client.readUntil(text -> text.endsWith("\"OK\"")))
                        .as(path)
                        .contains("200 OK");
            }
        }
    }

    private static void recordRecovery() {
        FailureSummary failure = new FailureSummary(
                key("db1"), "DeadMaster", "dead", List.of(), "db1:3306", "", "", true, false, List.of(), "");
        node.log.propose(new RecoveryChange.RegisterRecovery(
                "uid1", RecoveryKind.PRIMARY, failure, "node1", 1, 0, false, TestNode.NOW, Duration.ofHours(1)));
        node.log.propose(new RecoveryChange.RecordSteps(
                "uid1", List.of(new RecoveryChange.RecordSteps.Step(TestNode.NOW.plusMillis(5), "promoted"))));
        node.log.propose(new RecoveryChange.ResolveRecovery(
                "uid1", RecoveryRecord.Result.failed(List.of("no")), TestNode.NOW.plusSeconds(1)));
    }
}
