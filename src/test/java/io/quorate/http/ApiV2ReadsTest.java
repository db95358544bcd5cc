package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API v2 endpoints that read clusters and servers. */
class ApiV2ReadsTest {

    private static TestNode node;
    private static OpenApiValidator openApiValidator;

    @BeforeAll
    static void start() {
        node = new TestNode();
        openApiValidator = new OpenApiValidator(node.get("/api/v2/openapi.json").json());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static TestNode.Response get(String target) {
        TestNode.Response response = node.get("/api/v2/" + target);
        openApiValidator.check("GET", "/api/v2/" + target, response.status(), response.contentType(), response.body());
        return response;
    }

    private static List<String> keys(JsonNode page) {
        List<String> keys = new ArrayList<>();
        page.path("items").forEach(item -> keys.add(item.path("key").asText()));
        return keys;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "openapi.json",
                "node",
                "fleet",
                "cluster/shop",
                "clusters",
                "clusters/shop",
                "clusters/db2:3306/instances",
                "clusters/shop/topology",
                "clusters/shop/problems",
                "clusters/shop/analysis",
                "analysis",
                "analysis/changes",
                "recoveries/filters",
                "quarantined",
                "fences",
                "probes?seconds=5",
                "instances/db2:3306/compatibility?source=db3:3306",
                "instances/db2:3306/compatibility?source=pay1:3306&byGtid=true",
                "instances",
                "instances/db1:3306",
                "instances/db1",
                "instances/shop-vip:3306",
                "instances/db1:3306/replicas",
            })
    void responsesMatchTheOpenApiDocument(String path) {
        assertThat(get(path).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "clusters/nothing|404|unknown-cluster|Unable to determine cluster name: no cluster, alias or known server is called 'nothing'",
                "instances/nobody:3306|404|unknown-instance|no server nobody:3306 is known",
                "instances/bad.host:3306|422|unresolvable-name|Cannot resolve bad.host: no such host",
                "instances/db2:3306/errant-logs|404|unknown-server|this node runs as 'quorate kv' and monitors no servers",
                "instances/db2:3306/compatibility|400|invalid-parameter|'source' is ''; expected host:port",
                "instances/db1:0|400|invalid-parameter|'instance' is 'db1:0'; expected host:port",
                "instances/db1:99999|400|invalid-parameter|'instance' is 'db1:99999'; expected host:port",
                "instances?state=sleepy|400|invalid-parameter|'state' is 'sleepy'; expected one of [reachable, unreachable, primary, replica, replicating, not_replicating, writable, read_only, downtimed, in_maintenance, lagging, errant, troubled]",
                "instances?limit=0|400|invalid-parameter|'limit' is '0'; expected 1 to 1000",
                "instances?limit=x|400|invalid-parameter|'limit' is 'x'; expected a whole number",
                "instances?cursor=%25%25|400|invalid-parameter|'cursor' is '%%'; expected a cursor from a previous page",
                "instances?cursor=AAAA|400|invalid-parameter|'cursor' is 'AAAA'; expected a cursor from a previous page",
                "instances?stat=primary|400|invalid-parameter|unknown parameter 'stat'; this endpoint accepts [cluster, tag, state, q, limit, cursor]",
            })
    void reportsErrorsAsProblemDetails(String target, int status, String code, String detail) {
        TestNode.Response response = get(target);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.contentType()).isEqualTo("application/problem+json");
        assertThat(response.json().path("type").asText()).isEqualTo("urn:quorate:problem:" + code);
        assertThat(response.json().path("detail").asText()).isEqualTo(detail);
        assertThat(response.json().path("status").asInt()).isEqualTo(status);
        assertThat(response.json().path("remedy").asText()).isNotEmpty();
        assertThat(response.json().path("requestId").isNull()).isTrue();
    }

    @Test
    void wrongMethodReturns405WithAnAllowHeader() {
        HttpResponse response = node.sendRaw(
                HttpRequest.create("/api/v2/instances/db1:3306/replicas").withMethod(HttpMethods.PUT));
        assertThat(response.status().intValue()).isEqualTo(405);
        assertThat(response.getHeader("Allow").map(HttpHeader::value)).contains("GET, HEAD");
        assertThat(node.send(HttpRequest.create("/api/v2/nonsense").withMethod(HttpMethods.PUT))
                        .json()
                        .path("type")
                        .asText())
                .isEqualTo("urn:quorate:problem:unknown-path");
    }

    @Test
    void supportsHeadRequests() {
        HttpResponse response =
                node.sendRaw(HttpRequest.create("/api/v2/clusters").withMethod(HttpMethods.HEAD));
        assertThat(response.status().intValue()).isEqualTo(200);
    }

    @Test
    void paginatesWithoutGapsOrDuplicates() {
        List<String> keys = new ArrayList<>();
        String target = "instances?limit=2";
        while (!target.isEmpty()) {
            JsonNode page = get(target).json();
            assertThat(page.path("total").asInt()).isEqualTo(5);
            keys.addAll(keys(page));
            String nextPageUrl = page.path("next").asText("");
            target = page.path("next").isNull() ? "" : nextPageUrl.substring("/api/v2/".length());
        }
        assertThat(keys).containsExactly("db1:3306", "db2:3306", "db3:3306", "pay1:3306", "pay2:3306");
    }

    @Test
    void linkHeaderPointsToTheNextPage() {
        HttpResponse response = node.sendRaw(HttpRequest.GET("/api/v2/clusters?limit=1"));
        assertThat(response.getHeader("Link").map(HttpHeader::value))
                .contains("</api/v2/clusters?limit=1&cursor=ZGIxOjMzMDY>; rel=\"next\"");
        assertThat(node.sendRaw(HttpRequest.GET("/api/v2/clusters")).getHeader("Link"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cluster=shop|db1:3306 db2:3306 db3:3306",
                "state=primary|db1:3306 pay1:3306",
                "state=writable&cluster=shop|db1:3306",
                "state=not_replicating|pay2:3306",
                "state=troubled|pay2:3306",
                "state=downtimed|''",
                "q=PAY|pay1:3306 pay2:3306",
                "q=shop&state=replica|db2:3306 db3:3306",
            })
    void filtersInstances(String query, String expected) {
        assertThat(String.join(" ", keys(get("instances?" + query).json()))).isEqualTo(expected);
    }

    @Test
    void returns304ForAMatchingEtag() {
        HttpResponse firstResponse = node.sendRaw(HttpRequest.GET("/api/v2/instances/db1:3306"));
        String etag = firstResponse.getHeader("ETag").map(HttpHeader::value).orElseThrow();
        assertThat(etag).matches("\"[0-9a-f]{24}\"");
        HttpResponse conditionalResponse = node.sendRaw(HttpRequest.GET("/api/v2/instances/db1:3306")
                .addHeader(RawHeader.create("If-None-Match", "W/" + etag)));
        assertThat(conditionalResponse.status().intValue()).isEqualTo(304);
        assertThat(conditionalResponse.entity().isKnownEmpty()).isTrue();
        HttpResponse otherInstanceResponse = node.sendRaw(
                HttpRequest.GET("/api/v2/instances/db2:3306").addHeader(RawHeader.create("If-None-Match", etag)));
        assertThat(otherInstanceResponse.status().intValue()).isEqualTo(200);
    }

    @Test
    void compressedResponseHasAWeakEtag() {
        HttpResponse response = node.sendRaw(
                HttpRequest.GET("/api/v2/instances").addHeader(RawHeader.create("Accept-Encoding", "gzip")));
        assertThat(response.getHeader("ETag").map(HttpHeader::value))
                .hasValueSatisfying(etag -> assertThat(etag).startsWith("W/\""));
    }

    @Test
    void describesAReplicaWithV2FieldNames() {
        JsonNode replica = get("instances/db2:3306").json();
        assertThat(replica.path("source").asText()).isEqualTo("db1:3306");
        assertThat(replica.path("lagSeconds").asInt(-1)).isZero();
        assertThat(replica.path("promotionRule").asText()).isEqualTo("neutral");
        assertThat(replica.path("server")
                        .path("channels")
                        .path(0)
                        .path("positioning")
                        .asText())
                .isEqualTo("oracle_gtid");
        assertThat(replica.path("notes").path("downtime").isNull()).isTrue();
        assertThat(get("instances/pay2:3306").json().path("lagSeconds").isNull())
                .isTrue();
    }

    @Test
    void unhealthyNodeReturns503() {
        try (TestNode unhealthyNode = new TestNode()) {
            unhealthyNode.markUnhealthy("the disk is full");
            TestNode.Response response = unhealthyNode.get("/api/v2/node");
            assertThat(response.status()).isEqualTo(503);
            openApiValidator.check("GET", "/api/v2/node", response.status(), response.contentType(), response.body());
        }
    }
}
