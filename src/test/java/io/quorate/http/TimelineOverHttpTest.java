package io.quorate.http;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.http.TestNode.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.AuditRecord;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.port.TakeoverCommands.Ended;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster {@code shop} has the primary db1 and the replicas db2 and db3. */
class TimelineOverHttpTest {

    private final TestNode node = TestNode.audited(HttpSettingsFixtures.onLoopback(0));
    private final OpenApiValidator validator =
            new OpenApiValidator(node.get("/api/v2/openapi.json").json());

    @AfterEach
    void stop() {
        node.close();
    }

    /** @param request the method, the path below {@code /api/} and the body, if any, with ' for each quote */
    private TestNode.Response send(String request) {
        String[] parts = request.split(" ", 3);
        String path = "/api/" + parts[1];
        HttpRequest http =
                HttpRequest.create(path).withMethod(HttpMethods.lookup(parts[0]).orElseThrow());
        TestNode.Response response = node.send(parts.length < 3 ? http : http.withEntity(parts[2].replace('\'', '"')));
        if (parts[1].startsWith("v2/")) {
            validator.check(parts[0], path, response.status(), response.contentType(), response.body());
        }
        return response;
    }

    private JsonNode items(String path) {
        TestNode.Response response = send("GET v2/" + path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.json().path("items");
    }

    private void audit(Instant at, String type, String server, String by, String message) {
        node.log.propose(new AuditChange.RecordAudits(List.of(new AuditChange.Entry(
                at, type, Optional.of(server).filter(name -> !name.isEmpty()).map(SampleServers::key), by, message))));
    }

    /** Records a recovery that takes four seconds, and makes its successor writable after 200 ms. */
    private void replacePrimary(String uid, RecoveryKind kind, String from, String to, Instant at) {
        boolean isTakeover = kind == RecoveryKind.TAKEOVER;
        FailureSummary failure = new FailureSummary(
                key(from),
                "DeadMaster",
                "it does not answer",
                List.of(at + " " + key(from) + " unreachable since " + at.minusSeconds(1) + " (1 attempt failed): x"),
                key(from).toString(),
                key(from).toString(),
                "",
                true,
                false,
                List.of(),
                isTakeover ? "graceful-master-takeover" : "",
                isTakeover ? FailureSummary.Trigger.TAKEOVER : FailureSummary.Trigger.DIAGNOSIS,
                Optional.empty());
        if (!isTakeover) {
            node.log.propose(new RecoveryChange.RegisterDetection(failure, true, "node1", at, Duration.ZERO));
        }
        node.log.propose(
                new RecoveryChange.RegisterRecovery(uid, kind, failure, "node1", 1, 0, true, at, Duration.ofHours(1)));
        node.log.propose(new RecoveryChange.RecordSteps(
                uid,
                List.of(new RecoveryChange.RecordSteps.Step(
                        at.plusMillis(200),
                        key(to)
                                + (isTakeover
                                        ? " is writable; writes were unavailable for 106 ms"
                                        : ": make it writable: 2 ms")))));
        node.log.propose(new RecoveryChange.ResolveRecovery(
                uid,
                new RecoveryRecord.Result(
                        true, Optional.of(key(to)), "", "", BinlogCoordinates.NONE, List.of(), List.of(), List.of()),
                at.plusSeconds(4)));
    }

    private void assertSameEntry(String v1Request, String v2Request, String server, String... summaryParts) {
        send(v1Request);
        send(v2Request);
        JsonNode items = items("clusters/shop/timeline?limit=2");
        assertThat(items.get(0)).as(v2Request).isEqualTo(items.get(1));
        assertThat(items.at("/0/server").asText("")).as(v2Request).isEqualTo(server);
        assertThat(items.at("/0/summary").asText()).contains(summaryParts).doesNotContain("{", "v2/");
    }

    @Test
    void aClustersDetectionsIncludeThoseBeforeItsFailover() {
        replacePrimary("uid-1", RecoveryKind.PRIMARY, "db0", "db1", NOW.minusSeconds(60));
        FailureSummary failure =
                node.log.state().recoveries().detections().getFirst().failure();
        for (int secondsAgo : List.of(59, 58, 10)) {
            node.log.propose(new RecoveryChange.RegisterDetection(
                    failure, false, "node1", NOW.minusSeconds(secondsAgo), Duration.ZERO));
        }

        assertThat(items("detections")).hasSize(4);
        assertThat(items("detections?cluster=shop"))
                .as("all but that of the replaced server")
                .hasSize(3);
    }

    @Test
    void bothApisGiveTheSameEntryForTheSameChange() {
        replacePrimary("uid-1", RecoveryKind.PRIMARY, "db0", "db1", NOW.minusSeconds(60));
        assertSameEntry(
                "GET begin-downtime/db2/3306/me/disk%20swap/1h",
                "PUT v2/instances/db2/downtime {'reason': 'disk swap', 'durationSeconds': 3600}",
                "db2:3306",
                "1 h",
                "disk swap");
        assertSameEntry("GET end-downtime/db2/3306", "DELETE v2/instances/db2:3306/downtime", "db2:3306", "downtime");
        assertSameEntry(
                "GET tag/db3/3306/role/backup",
                "PUT v2/instances/db3/tags/role {'value': 'backup'}",
                "db3:3306",
                "role=backup");
        assertSameEntry(
                "GET register-candidate/db2/3306/prefer",
                "PUT v2/instances/db2/candidate {'promotionRule': 'prefer'}",
                "db2:3306",
                "prefer");
        assertSameEntry(
                "GET ack-recovery/uid/uid-1?comment=checked",
                "PUT v2/recoveries/uid-1/acknowledgement {'comment': 'checked'}",
                "db0:3306",
                "recovery 2",
                "checked");
        assertSameEntry(
                "GET disable-global-recoveries", "PUT v2/recoveries/settings {'isEnabled': false}", "", "Disabled");
        assertSameEntry("GET discover/db3/3306", "POST v2/instances {'instance': 'db3'}", "db3:3306", "Discovered");
    }

    @Test
    void aNewRecordIsDescribedFromItsFactsWhateverItsMessageSays() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        replacePrimary("uid-1", RecoveryKind.PRIMARY, "db0", "db1", NOW.minusSeconds(60));
        List.of(
                        "GET begin-downtime/db2/3306/me/disk/1h",
                        "GET begin-cluster-downtime/shop/me/disk/2h",
                        "GET end-cluster-downtime/shop",
                        "GET tag/db3/3306/role/backup",
                        "GET register-candidate/db2/3306/prefer",
                        "GET ack-recovery/uid/uid-1?comment=checked",
                        "GET ack-recovery/uid/uid-1?comment=again",
                        "GET discover/db3/3306",
                        "GET set-cluster-alias/shop?alias=shop",
                        "PUT v2/instances/db2/downtime {'reason': 'disk', 'durationSeconds': 3600}",
                        "PUT v2/instances/db3/tags/role {'value': 'backup'}",
                        "PUT v2/recoveries/settings {'isEnabled': false}")
                .forEach(request -> {
                    assertThat(send(request).status()).as(request).isLessThan(300);
                    AuditRecord record = node.log.state().audits().records().stream()
                            .max(Comparator.comparingLong(AuditRecord::id))
                            .orElseThrow();
                    node.log.propose(new AuditChange.RecordAudits(List.of(new AuditChange.Entry(
                            record.at(), record.type(), record.key(), record.requestedBy(), "x", record.arguments()))));

                    JsonNode items = items("clusters/shop/timeline?limit=2");
                    assertThat(items.get(0)).as(request).isEqualTo(items.get(1));
                });
    }

    @Test
    void aLongReasonDoesNotHideTheLengthOfADowntime() {
        send("PUT v2/instances/db2/downtime {'reason': '" + "x".repeat(600) + "', 'durationSeconds': 7200}");

        assertThat(items("clusters/shop/timeline").at("/0/summary").asText()).contains("2 h", "xxx");
    }

    @Test
    void aRefusedOperationNamesItsServersInBothApis() {
        send("GET relocate/db2/3306/db3/3306");
        send("POST v2/operations {'operation': 'relocate', 'instance': 'db2', 'target': 'db3'}");
        assertThat(items("clusters/shop/timeline?server=db3")).hasSize(2).allSatisfy(item -> {
            assertThat(item.path("isFailure").asBoolean()).isTrue();
            assertThat(item.path("server").asText()).isEqualTo("db2:3306");
            assertThat(item.path("summary").asText()).startsWith("Failed to relocate db2:3306 below db3:3306: ");
        });
    }

    @Test
    void recordsOfEarlierReleasesAreDescribedFromTheirMessages() {
        audit(
                NOW,
                "begin-downtime",
                "db2",
                "eva@10.0.0.7",
                "Downtime begun: db2:3306 until " + NOW.plusMillis(5_399_900));
        audit(NOW, "begin-downtime", "db2", "jmx:eva", "Downtime begun: new disk");
        audit(
                NOW,
                "PUT v2/instances/downtime",
                "db2",
                "",
                "Begins it; instance: db2; {\"reason\": \"a; b\", \"owner\": \"x…");
        audit(NOW, "POST v2/operations", "db2", "", "stop replication on db2:3306; moved: [db2:3306]");
        audit(NOW, "stop-replica", "db2", "", "Replica stopped: db2:3306");
        audit(NOW, "POST v2/later", "db2", "", "Does something new; name: x; {\"a\": 1}");
        assertThat(items("clusters/shop/timeline").findValuesAsText("summary"))
                .containsExactly(
                        "Does something new x",
                        "Replica stopped: db2:3306",
                        "Stopped replication on db2:3306",
                        "Began a downtime: a; b",
                        "Began a downtime: new disk",
                        "Began a downtime of 1 h 30 min");
    }

    @Test
    void describesRebuildsAndFailedRepairs() {
        audit(NOW, "POST v2/operations", "db2", "", "rebuild db2:3306 as a replica of db1:3306");
        audit(NOW, "durability", "db2", "", "failed: cannot set up semi-sync on db2:3306: denied");
        assertThat(items("clusters/shop/timeline").findValuesAsText("summary"))
                .containsExactly(
                        "Failed to set up semi-sync on db2:3306: denied", "Rebuilt db2:3306 as a replica of db1:3306");
    }

    @Test
    void namesTheApiTokenOfARequest() {
        audit(
                NOW,
                "DELETE v2/instances/tags",
                "db2",
                "eva@10.0.0.7",
                "Removes it; instance: db2; tag: a (API token ci)");
        JsonNode entry = items("clusters/shop/timeline?server=db2&user=eva").get(0);
        assertThat(entry.path("summary").asText()).isEqualTo("Removed the tag a (API token ci)");
    }

    @Test
    void followsAClusterAcrossChangesOfPrimaryAndNamesWhoRequestedThem() {
        audit(NOW.minusSeconds(400), "end-downtime", "old", "eva@10.0.0.7", "Downtime ended: old:3306");
        replacePrimary("failover", RecoveryKind.PRIMARY, "old", "db2", NOW.minusSeconds(300));
        replacePrimary("takeover", RecoveryKind.TAKEOVER, "db2", "db1", NOW.minusSeconds(200));
        audit(NOW.minusSeconds(198), "POST v2/clusters/takeover", "", "bob@10.0.0.8", "failed: a recovery is running");
        audit(
                NOW.minusSeconds(195),
                "POST v2/clusters/takeover",
                "",
                "alice@10.0.0.9",
                "Replaces it; cluster: shop; {}");
        audit(NOW.minusSeconds(100), "end-downtime", "pay2", "eva@10.0.0.7", "Downtime ended: pay2:3306");

        JsonNode items = items("clusters/shop/timeline");

        assertThat(items.findValuesAsText("kind")).containsExactly("takeover", "recovery", "detection", "audit");
        assertThat(items.findValuesAsText("cluster")).containsOnly("shop");
        assertThat(items.findValuesAsText("user")).containsExactly("alice", "null", "null", "eva");
        assertThat(items.findValuesAsText("writeOutageMillis")).containsExactly("106", "1200", "null", "null");
        assertThat(items.toString()).doesNotContain("DeadMaster");
        assertThat(items("timeline")).hasSize(6);
        assertThat(items("timeline?user=eva").findValuesAsText("server")).containsExactly("pay2:3306", "old:3306");
        assertThat(items("timeline?server=db2").findValuesAsText("recoveryUid"))
                .containsExactly("takeover", "failover");
        assertThat(items("timeline?from=" + NOW.minusSeconds(300) + "&to=" + NOW.minusSeconds(200))
                        .findValuesAsText("kind"))
                .containsExactly("recovery", "detection");

        JsonNode recoveries = items("recoveries");
        assertThat(recoveries.findValuesAsText("label")).containsExactly("Planned takeover", "Dead primary");
        assertThat(recoveries.findValuesAsText("isPlanned")).containsExactly("true", "false");
        assertThat(recoveries.findValuesAsText("needsAcknowledgement")).containsExactly("false", "true");
        assertThat(recoveries.findValuesAsText("writeOutageMillis")).containsExactly("106", "1200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST v2/clusters/shop/takeover {}", "GET graceful-master-takeover-auto/shop"})
    void aPromotionWithErrorsAndItsRequestAreOneEntry(String request) {
        replacePrimary("takeover", RecoveryKind.TAKEOVER, "db2", "db1", NOW.minusSeconds(5));
        RecoveryRecord.Result result = node.log
                .state()
                .recoveries()
                .recovery("takeover")
                .flatMap(RecoveryRecord::result)
                .orElseThrow();
        node.recovery.takeoverCommands = _ -> CompletableFuture.completedFuture(
                new Ended("takeover", result.withFailure(List.of("commits may be lost"))));

        assertThat(send(request).status()).isGreaterThanOrEqualTo(400);

        assertThat(items("clusters/shop/timeline").findValuesAsText("kind")).containsExactly("takeover");
    }

    @Test
    void pagesNeitherRepeatNorSkipEntriesWithTheSameTime() {
        replacePrimary("uid-1", RecoveryKind.PRIMARY, "db0", "db1", NOW);
        for (int i = 0; i < 12; i++) {
            audit(NOW.minusMillis(i % 2), "note", "db2", "", "number " + i);
        }
        List<String> summaries = new ArrayList<>();
        String next = "/api/v2/timeline?limit=3";
        while (!next.isEmpty()) {
            JsonNode page = node.get(next).json();
            summaries.addAll(page.findValuesAsText("summary"));
            next = page.path("next").asText("");
        }
        assertThat(summaries).hasSize(14).isEqualTo(items("timeline").findValuesAsText("summary"));
    }

    @Test
    void refusesBadParameters() {
        assertThat(send("GET v2/timeline?from=yesterday").status()).isEqualTo(400);
        assertThat(send("GET v2/timeline?server=db1:99999").status()).isEqualTo(400);
        assertThat(send("GET v2/timeline?cursor=YSAxIDE").status()).isEqualTo(400);
        assertThat(send("GET v2/clusters/nowhere/timeline").status()).isEqualTo(404);
    }

    @Test
    void servesAnHourOfLagForEachReplica() {
        JsonNode lag = send("GET v2/clusters/shop/lag").json();
        assertThat(lag.findValuesAsText("server")).containsExactly("db2:3306", "db3:3306");
        assertThat(lag.at("/servers/0/lagSeconds")).hasSize(120);
        assertThat(lag.at("/servers/0/lagSeconds").toString()).endsWith(",null,0,null]");
        assertThat(Instant.parse(lag.path("from").asText())).isEqualTo(NOW.minusSeconds(119 * 30));
    }

    @Test
    void aDowntimeOfAServerThatIsNotMonitoredSucceedsWithAWarning() {
        TestNode.Response v1 = send("GET begin-downtime/bd2/3306/me/disk");
        TestNode.Response v2 = send("PUT v2/instances/bd2/downtime {'reason': 'disk'}");
        assertThat(List.of(v1.status(), v2.status())).containsOnly(200);
        assertThat(v1.json().at("/Warnings/0").asText()).contains("bd2:3306");
        assertThat(v2.json().path("warnings")).isEqualTo(v1.json().path("Warnings"));

        assertThat(send("GET begin-downtime/db2/3306/me/disk").json().has("Warnings"))
                .isFalse();
        assertThat(send("PUT v2/instances/db2/downtime {'reason': 'disk'}")
                        .json()
                        .get("warnings"))
                .isEmpty();
    }

    @Test
    void aClusterIsFoundByTheAddressUnderWhichItsServerWasDiscovered() {
        assertThat(send("GET topology/shop-vip").body())
                .isEqualTo(send("GET topology/shop").body());
        assertThat(send("GET v2/clusters/shop-vip:3307").status()).isEqualTo(404);
    }
}
