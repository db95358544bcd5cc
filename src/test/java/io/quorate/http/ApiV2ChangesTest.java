package io.quorate.http;

import static io.quorate.http.HttpSettingsFixtures.withAuthentication;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the API v2 endpoints that change state, and validates the responses against the OpenAPI document. */
class ApiV2ChangesTest {

    private static final String REASON_BODY = "{\"reason\":\"a new disk\"}";

    private TestNode node;
    private OpenApiValidator openApiValidator;

    @BeforeEach
    void start() {
        node = new TestNode();
        openApiValidator = new OpenApiValidator(node.get("/api/v2/openapi.json").json());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static HttpRequest request(String method, String target, String body) {
        HttpRequest request = HttpRequest.create("/api/v2/" + target)
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        return body.isEmpty() ? request : request.withEntity(body);
    }

    private TestNode.Response send(HttpRequest request) {
        TestNode.Response response = node.send(request);
        openApiValidator.check(
                request.method().value(),
                request.getUri().getPathString(),
                response.status(),
                response.contentType(),
                response.body());
        return response;
    }

    private TestNode.Response send(String method, String target, String body) {
        return send(request(method, target, body));
    }

    private TestNode.Response get(String target) {
        return send("GET", target, "");
    }

    private static String problemCode(TestNode.Response response) {
        return response.json().path("type").asText().replace("urn:quorate:problem:", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "downtime|{\"reason\":\"a new disk\",\"owner\":\"eva\",\"durationSeconds\":60}|reason|a new disk",
                "downtime|{\"reason\":\"x\",\"until\":\"2026-03-02T00:00:00Z\"}|until|2026-03-02T00:00:00Z",
                "maintenance|{\"reason\":\"a new disk\"}|owner|node1",
                "candidate|{\"promotionRule\":\"prefer_not\"}|promotionRule|prefer_not",
                "advertised-host|{\"host\":\"db2.vip\"}|host|db2.vip",
                "tags/role|{\"value\":\"reports\"}|value|reports",
                "tags/empty|{\"value\":\"\"}|value|``",
            })
    void setsReadsAndRemovesInstanceMetadata(String metadataPath, String body, String field, String value) {
        String target = "instances/db2:3306/" + metadataPath;
        assertThat(problemCode(get(target))).isEqualTo("not-set");
        TestNode.Response putResponse = send("PUT", target, body);
        assertThat(putResponse.status()).as(putResponse.body()).isEqualTo(200);
        assertThat(putResponse.json().path(field).asText()).isEqualTo(value == null ? "" : value);
        assertThat(get(target).body()).isEqualTo(putResponse.body());
        assertThat(send("DELETE", target, "").status()).isEqualTo(204);
        assertThat(send("DELETE", target, "").status()).isEqualTo(204);
        assertThat(get(target).status()).isEqualTo(404);
    }

    @Test
    void includesMetadataInTheInstanceAndFiltersByIt() {
        send("PUT", "instances/db2:3306/downtime", REASON_BODY);
        send("PUT", "instances/db3:3306/tags/role", "{\"value\":\"reports\"}");
        assertThat(get("instances/db2:3306").json().at("/notes/downtime/until").asText())
                .isEqualTo("2026-03-01T10:30:30Z");
        assertThat(get("instances?state=downtimed").json().at("/items/0/key").asText())
                .isEqualTo("db2:3306");
        assertThat(get("instances?tag=role%3Dreports,~other")
                        .json()
                        .at("/items/0/key")
                        .asText())
                .isEqualTo("db3:3306");
        assertThat(get("instances?tag=~role").json().path("total").asInt()).isEqualTo(4);
        assertThat(get("instances/db3:3306/tags").json().at("/items/0/name").asText())
                .isEqualTo("role");
    }

    @Test
    void dryRunChangesNothing() {
        for (String[] methodPathAndBody : new String[][] {
            {"PUT", "instances/db2:3306/downtime", REASON_BODY},
            {"PUT", "instances/db2:3306/tags/a", "{\"value\":\"b\"}"},
            {"DELETE", "instances/db2:3306", ""},
            {"DELETE", "clusters/shop", ""},
            {"PUT", "clusters/shop/alias", "{\"alias\":\"store\"}"},
            {"PUT", "recoveries/settings", "{\"isEnabled\":false}"},
            {"POST", "acknowledgements", "{\"all\":true,\"comment\":\"seen\"}"},
            {"POST", "instances", "{\"instance\":\"new1:3306\"}"},
            {"DELETE", "tags/a", ""},
        }) {
            HttpResponse response = node.sendRaw(
                    request(methodPathAndBody[0], methodPathAndBody[1] + "?dryRun=true", methodPathAndBody[2]));
            assertThat(response.status().isSuccess()).as(methodPathAndBody[1]).isTrue();
            assertThat(response.getHeader("X-Quorate-Dry-Run").map(HttpHeader::value))
                    .contains("true");
        }
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    @Test
    void refusesAnUnknownParameterWithoutChangingAnything() {
        TestNode.Response response = send("DELETE", "instances/db2:3306?dryrun=true", "");
        assertThat(problemCode(response)).isEqualTo("invalid-parameter");
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    @Test
    void maintenanceConflictNamesTheOwner() {
        send("PUT", "instances/db2:3306/maintenance", "{\"reason\":\"a new disk\",\"owner\":\"eva\"}");
        TestNode.Response secondResponse =
                send("PUT", "instances/db2:3306/maintenance", "{\"reason\":\"mine\",\"owner\":\"tom\"}");
        assertThat(secondResponse.status()).isEqualTo(409);
        assertThat(secondResponse.json().path("detail").asText())
                .isEqualTo("db2:3306 is already in maintenance by eva: a new disk");
        assertThat(get("maintenances").json().at("/items/0/owner").asText()).isEqualTo("eva");
    }

    @Test
    void appliesARepeatedRequestOnce() {
        HttpRequest maintenanceRequest = request("PUT", "instances/db2:3306/maintenance", REASON_BODY)
                .addHeader(RawHeader.create("Idempotency-Key", "once"));
        String body = send(maintenanceRequest).body();
        assertThat(send(maintenanceRequest).body()).isEqualTo(body);
        HttpResponse repeatedResponse = node.sendRaw(maintenanceRequest);
        assertThat(repeatedResponse.status().intValue()).isEqualTo(200);
        assertThat(repeatedResponse.getHeader("X-Request-Id").map(HttpHeader::value))
                .contains("once");
        assertThat(node.log.proposedChanges()).hasSize(1);
    }

    @Test
    void appliesDifferentChangesThatShareARequestId() {
        RawHeader idempotencyKey = RawHeader.create("Idempotency-Key", "once");
        assertThat(send(request("PUT", "instances/db2:3306/downtime", REASON_BODY)
                                .addHeader(idempotencyKey))
                        .status())
                .isEqualTo(200);
        assertThat(send(request("PUT", "instances/db3:3306/downtime", REASON_BODY)
                                .addHeader(idempotencyKey))
                        .status())
                .isEqualTo(200);
        assertThat(get("instances/db3:3306/downtime").status()).isEqualTo(200);
        assertThat(send(request("DELETE", "instances/db3:3306/downtime", "").addHeader(idempotencyKey))
                        .status())
                .isEqualTo(204);
        assertThat(get("instances/db3:3306/downtime").status()).isEqualTo(404);
    }

    @Test
    void refusesTheIfMatchHeaderOnEndpointsThatDoNotSupportIt() {
        TestNode.Response response =
                send(request("POST", "topology-snapshots", "").addHeader(RawHeader.create("If-Match", "\"x\"")));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asText()).contains("If-Match");
    }

    @ParameterizedTest
    @CsvSource({"'a,b', 400", "pay1:3306, 409", "pay2:3306, 409", "db2:3306, 200", "pay, 200"})
    void anAliasMustNameOnlyItsOwnCluster(String alias, int status) {
        assertThat(send("PUT", "clusters/shop/alias", "{\"alias\":\"" + alias + "\"}")
                        .status())
                .isEqualTo(status);
    }

    @Test
    void ifMatchRefusesAStaleEtag() {
        String target = "clusters/db1:3306/alias";
        String etag = node.sendRaw(HttpRequest.GET("/api/v2/" + target))
                .getHeader("ETag")
                .map(HttpHeader::value)
                .orElseThrow();
        HttpRequest conditionalRequest =
                request("PUT", target, "{\"alias\":\"store\"}").addHeader(RawHeader.create("If-Match", etag));
        assertThat(send(conditionalRequest).status()).isEqualTo(200);
        TestNode.Response staleResponse = send(conditionalRequest.withEntity("{\"alias\":\"market\"}"));
        assertThat(staleResponse.status()).isEqualTo(412);
        assertThat(get("clusters/db1:3306").json().path("alias").asText()).isEqualTo("store");
    }

    @Test
    void ifNoneMatchCreatesOnlyAnAbsentResource() {
        HttpRequest createRequest = request("PUT", "instances/db2:3306/tags/a", "{\"value\":\"1\"}")
                .addHeader(RawHeader.create("If-None-Match", "*"));
        assertThat(send(createRequest).status()).isEqualTo(200);
        assertThat(send(createRequest).status()).isEqualTo(412);
    }

    @Test
    void discoversAndForgetsServers() {
        TestNode.Response createResponse = send("POST", "instances", "{\"instance\":\"new1:3306\"}");
        assertThat(createResponse.status()).isEqualTo(201);
        assertThat(createResponse.json().path("wasKnown").asBoolean()).isFalse();
        assertThat(send("POST", "instances", "{\"instance\":\"new1:3306\"}").status())
                .isEqualTo(200);
        assertThat(send("POST", "instances", "{\"instance\":\"new2\",\"isAsynchronous\":true}")
                        .status())
                .isEqualTo(202);
        assertThat(problemCode(send("POST", "instances", "{\"instance\":\"down1:3306\"}")))
                .isEqualTo("server-unreachable");
        assertThat(problemCode(send("POST", "instances", "{\"instance\":\"ignored1:3306\"}")))
                .isEqualTo("ignored-by-filter");
        assertThat(send("DELETE", "instances/new1:3306", "").status()).isEqualTo(204);
        assertThat(problemCode(send("DELETE", "instances/new1:3306", ""))).isEqualTo("unknown-instance");
        assertThat(send("DELETE", "clusters/shop", "").status()).isEqualTo(204);
        assertThat(send("POST", "instances/db1:3306/refresh", "").status()).isEqualTo(200);
    }

    @Test
    void aClusterWithAnOpenJobIsForgottenOnlyAfterTheJobIsCancelled() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c1", "shop", new TreeSet<>()));
        node.log.propose(new JobChange.CreateJob(SampleJobs.takeover("c1", "shop", new InstanceKey("db1", 3306))));

        assertThat(send("DELETE", "clusters/shop", "").status()).isEqualTo(409);

        assertThat(send("POST", "jobs/1/cancel", "").status()).isEqualTo(200);
        assertThat(send("DELETE", "clusters/shop", "").status()).isEqualTo(204);
    }

    @Test
    void removesATagByValueFromAllServers() {
        send("PUT", "instances/db2:3306/tags/a", "{\"value\":\"1\"}");
        send("PUT", "instances/db3:3306/tags/a", "{\"value\":\"2\"}");
        JsonNode removalResult = send("DELETE", "tags/a?value=2", "").json();
        assertThat(removalResult.path("instances").toString()).isEqualTo("[\"db3:3306\"]");
        assertThat(get("instances?tag=a").json().path("total").asInt()).isEqualTo(1);
    }

    @Test
    void turnsRecoveriesOffAndOn() {
        assertThat(send("PUT", "recoveries/settings", "{\"isEnabled\":false}")
                        .json()
                        .path("isEnabled")
                        .asBoolean())
                .isFalse();
        assertThat(get("recoveries/settings").json().path("isEnabled").asBoolean())
                .isFalse();
        assertThat(node.log.state().recoveries().areRecoveriesDisabled()).isTrue();
    }

    @Test
    void runsAManualRecoveryOrReportsWhyItWasRefused() {
        TestNode.Response recoveryResponse =
                send("POST", "recoveries", "{\"instance\":\"db1:3306\",\"candidate\":\"db3\"}");
        assertThat(recoveryResponse.json().path("promoted").asText()).isEqualTo("db3:3306");
        TestNode.Response refusedResponse =
                send("POST", "recoveries", "{\"instance\":\"pay1:3306\",\"skipHooks\":true}");
        assertThat(refusedResponse.status()).isEqualTo(422);
        assertThat(problemCode(refusedResponse)).isEqualTo("not-recovered");
        assertThat(node.recovery.skippedHooks).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "recoveries",
        "recoveries?state=running&cluster=shop&acknowledged=false",
        "recoveries/blocked",
        "clusters/shop/recoveries",
        "detections",
        "names",
        "names/shop-vip",
        "instances/db1:3306/connection",
        "instances/pay1:3306/connection",
        "clusters/shop/alias",
        "maintenances",
    })
    void historyAndNameEndpointsReturn200(String target) {
        assertThat(get(target).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "PUT|instances/db2:3306/downtime||400|invalid-body|the body: the value is missing or has the wrong type",
                "PUT|instances/db2:3306/downtime|{}|400|invalid-body|'reason': the value is missing or has the wrong type",
                "PUT|recoveries/settings|{}|400|invalid-body|'isEnabled': the value is missing or has the wrong type",
                "PUT|recoveries/settings|{\"isEnabled\":\"no\"}|400|invalid-body|'isEnabled': the value is missing or has the wrong type",
                "PUT|recoveries/settings|{\"isEnabled\":null}|400|invalid-body|'isEnabled': the value is missing or has the wrong type",
                "PUT|recoveries/settings|[true]|400|invalid-body|the body: the value is missing or has the wrong type",
                "PUT|instances/db2:3306/downtime|{\"reason\":7}|400|invalid-body|'reason': the value is missing or has the wrong type",
                "PUT|instances/db2:3306/downtime|{\"reason\":\" \"}|400|invalid-body|'reason' has 0 characters; expected 1 to 1024",
                "PUT|instances/db2:3306/downtime|{\"reason\":\"x\",\"why\":1}|400|invalid-body|'why': there is no such field",
                "PUT|instances/db2:3306/downtime|{\"reason\":\"x\",\"durationSeconds\":0}|400|invalid-body|'durationSeconds' gives the end time 2026-03-01T10:20:30Z; expected a time within the next ten years",
                "PUT|instances/db2:3306/candidate|{\"promotionRule\":\"must\"}|400|invalid-body|Invalid promotion rule: 'must' is not supported; expected prefer, neutral, prefer_not or must_not",
                "PUT|instances/db2:3306/candidate|{\"promotionRule\":\"never\"}|400|invalid-body|'promotionRule': the value is 'never'; expected one of must, prefer, neutral, prefer_not, must_not",
                "PUT|instances/db2:3306/tags/a=b|{\"value\":\"\"}|400|invalid-parameter|'tag' is 'a=b'; expected 1 to 128 characters, excluding whitespace and = , ~ !",
                "POST|acknowledgements|{\"comment\":\"x\"}|400|invalid-body|'all' or 'cluster' or 'instance' is required; expected exactly one of them, but got 0",
                "POST|acknowledgements|{\"comment\":\"x\",\"cluster\":\"nothing\"}|404|unknown-cluster|Unable to determine cluster name: no cluster, alias or known server is called 'nothing'",
                "PUT|recoveries/no-such-uid/acknowledgement|{\"comment\":\"x\"}|404|unknown-recovery|no recovery has the number or UID 'no-such-uid'",
            })
    void reportsInvalidRequestsAsProblemDetails(
            String method, String target, String body, int status, String code, String detail) {
        TestNode.Response response = send(method, target, body == null ? "" : body);
        assertThat(response.status()).isEqualTo(status);
        assertThat(problemCode(response)).isEqualTo(code);
        assertThat(response.json().path("detail").asText()).isEqualTo(detail);
        assertThat(response.json().path("requestId").asText()).isNotEmpty();
        assertThat(node.log.proposedChanges()).isEmpty();
    }

    @Test
    void refusesAnOversizedBody() {
        TestNode.Response response =
                send("PUT", "instances/db2:3306/tags/a", "{\"value\":\"" + "v".repeat(70_000) + "\"}");
        assertThat(response.status()).isEqualTo(413);
    }

    @Test
    void returns503WithoutQuorum() {
        node.log.loseQuorum();
        HttpResponse response = node.sendRaw(request("PUT", "instances/db2:3306/downtime", REASON_BODY));
        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(response.getHeader("Retry-After").map(HttpHeader::value)).contains("1");
        assertThat(problemCode(send("PUT", "instances/db2:3306/downtime", REASON_BODY)))
                .isEqualTo("no-leader");
    }

    @Test
    void returns504WhenTheOutcomeIsUnknown() {
        node.log.makeOutcomesUnknown();
        TestNode.Response response = send(request("PUT", "instances/db2:3306/downtime", REASON_BODY)
                .addHeader(RawHeader.create("X-Request-Id", "mine")));
        assertThat(response.status()).isEqualTo(504);
        assertThat(problemCode(response)).isEqualTo("outcome-unknown");
        assertThat(response.json().path("requestId").asText()).isEqualTo("mine");
    }

    private static HttpSettings settings(Authentication authentication) {
        return withAuthentication(HttpSettingsFixtures.onLoopback(0), authentication);
    }

    @Test
    void readOnlyModeAllowsReadsAndRefusesChanges() {
        Authentication readOnly =
                new Authentication(Authentication.Method.NONE, true, "", "", "", List.of(), List.of());
        try (TestNode configuredNode = new TestNode(settings(readOnly))) {
            TestNode.Response response =
                    configuredNode.send(request("PUT", "instances/db2:3306/downtime", REASON_BODY));
            assertThat(response.status()).isEqualTo(403);
            assertThat(problemCode(response)).isEqualTo("not-permitted");
            assertThat(configuredNode.get("/api/v2/clusters").status()).isEqualTo(200);
        }
    }

    @Test
    void returns401WithoutCredentials() {
        Authentication basic =
                new Authentication(Authentication.Method.BASIC, false, "eva", "secret", "", List.of(), List.of());
        try (TestNode configuredNode = new TestNode(settings(basic))) {
            TestNode.Response response = configuredNode.get("/api/v2/clusters");
            assertThat(response.status()).isEqualTo(401);
            assertThat(response.contentType()).isEqualTo("application/problem+json");
            assertThat(problemCode(response)).isEqualTo("not-authenticated");
        }
    }
}
