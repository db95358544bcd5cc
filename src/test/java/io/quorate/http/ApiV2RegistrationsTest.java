package io.quorate.http;

import static io.quorate.http.HttpSettingsFixtures.withIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.log.FakeNodeCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the API v2 endpoints that store host attributes, access tokens and similar data, and the endpoints that the
 * web UI and {@code quorate raft} use.
 */
class ApiV2RegistrationsTest {

    private TestNode node;
    private OpenApiValidator openApiValidator;

    @BeforeEach
    void start() {
        node = new TestNode(FakeNodeCluster.ofThree());
        openApiValidator = new OpenApiValidator(node.get("/api/v2/openapi.json").json());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestNode.Response send(String method, String target, String body) {
        HttpRequest request = HttpRequest.create("/api/v2/" + target)
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        TestNode.Response response = node.send(body.isEmpty() ? request : request.withEntity(body));
        openApiValidator.check(method, "/api/v2/" + target, response.status(), response.contentType(), response.body());
        return response;
    }

    private JsonNode get(String target) {
        return send("GET", target, "").json();
    }

    @Test
    void storesHostAttributes() {
        assertThat(send("PUT", "hosts/db2/attributes/rack", "{\"value\":\"r7\"}")
                        .status())
                .isEqualTo(200);
        send("PUT", "hosts/db3/attributes/rack", "{\"value\":\"r8\"}");
        send("PUT", "hosts/db3/attributes/row", "{\"value\":\"2\"}");
        assertThat(get("host-attributes?name=rack").path("total").asInt()).isEqualTo(2);
        assertThat(get("host-attributes?contains=8").at("/items/0/host").asText())
                .isEqualTo("db3");
        assertThat(get("hosts/db3/attributes").path("total").asInt()).isEqualTo(2);
        assertThat(node.get("/api/host-attribute/attr/rack").json()).hasSize(2);
        assertThat(send("PUT", "hosts/db2/attributes/rack", "{\"value\":\" \"}").status())
                .isEqualTo(400);
    }

    @Test
    void createsAccessTokensThatCanBeExchangedForACookie() {
        TestNode.Response createResponse = send("POST", "access-tokens", "{\"owner\":\"eva\"}");
        assertThat(createResponse.status()).isEqualTo(201);
        String token = createResponse.json().path("publicToken").asText();
        assertThat(token).hasSize(64);
        TestNode.Response exchangeResponse = node.get("/web/access-token?publicToken=" + token);
        assertThat(exchangeResponse.status()).as(exchangeResponse.body()).isEqualTo(302);
        assertThat(send("POST", "access-tokens?dryRun=true", "{\"owner\":\"eva\"}")
                        .status())
                .isEqualTo(201);
        assertThat(node.log.state().registrations().accessTokens()).hasSize(1);
        assertThat(send("POST", "access-tokens", "{\"owner\":\"\"}").status()).isEqualTo(400);
    }

    @Test
    void publishesPrimariesAndSupportsDryRun() {
        JsonNode preview =
                send("POST", "clusters/shop/publication?dryRun=true", "").json();
        assertThat(preview.at("/pairs/0/key").asText()).isEqualTo("mysql/master/shop");
        assertThat(node.log.state().keyValues().get("mysql/master/shop")).isEmpty();
        assertThat(send("POST", "clusters/shop/publication", "").status()).isEqualTo(200);
        assertThat(node.log.state().keyValues().get("mysql/master/shop")).contains("db1:3306");
        assertThat(send("POST", "publications", "").json().path("pairs").size()).isGreaterThan(3);
        assertThat(send("POST", "clusters/nothing/publication", "").status()).isEqualTo(404);
    }

    @Test
    void takesASnapshotOfAllTopologies() {
        TestNode.Response snapshotResponse = send("POST", "topology-snapshots", "");
        assertThat(snapshotResponse.status()).isEqualTo(201);
        assertThat(snapshotResponse.json().path("servers").asInt()).isPositive();
        assertThat(node.log.state().topologies().at(TestNode.NOW)).isPresent();
    }

    @Test
    void returnsARecordedTopologyByTime() {
        assertThat(send("GET", "clusters/shop/topology?at=2026-01-01T00:00:00Z", "")
                        .json()
                        .path("type")
                        .asText())
                .isEqualTo("urn:quorate:problem:not-recorded");
        send("POST", "topology-snapshots", "");
        JsonNode recordedTopology = get("clusters/shop/topology?at=" + TestNode.NOW.plusSeconds(60));
        JsonNode currentTopology = get("clusters/shop/topology");
        assertThat(recordedTopology.path("recordedAt").asText()).isEqualTo(TestNode.NOW.toString());
        assertThat(currentTopology.path("recordedAt").isNull()).isTrue();
        assertThat(recordedTopology.path("lines").path(0).asText()).isEqualTo("db1:3306");
        assertThat(recordedTopology.path("links").findValuesAsText("instance"))
                .isEqualTo(currentTopology.path("links").findValuesAsText("instance"));
        assertThat(recordedTopology.path("links").findValuesAsText("depth"))
                .isEqualTo(currentTopology.path("links").findValuesAsText("depth"));
        assertThat(send("GET", "clusters/shop/topology?at=yesterday", "").status())
                .isEqualTo(400);
    }

    @Test
    void servesTheEndpointsForCandidatesControlReplicasAndAdvertisedHosts() {
        JsonNode candidateRanking = get("instances/db1:3306/best-candidate");
        assertThat(candidateRanking.path("ranked").size()).isPositive();
        assertThat(get("clusters/shop/control-replicas").path("items").size()).isPositive();
        assertThat(send("GET", "clusters/shop/control-replicas?purpose=rows", "")
                        .status())
                .isEqualTo(200);
        assertThat(send("GET", "instances/db2:3306/executed-position?file=b.1&position=4", "")
                        .status())
                .isEqualTo(404);
        assertThat(send("GET", "instances/db2:3306/executed-position", "").status())
                .isEqualTo(400);
        send("PUT", "instances/db2:3306/candidate", "{\"promotionRule\":\"prefer\"}");
        assertThat(get("candidates").at("/items/0/instance").asText()).isEqualTo("db2:3306");
        assertThat(get("candidates").at("/items/0/expiresAt").asText()).isEqualTo("2026-03-01T11:20:30Z");
        send("PUT", "instances/db2:3306/advertised-host", "{\"host\":\"db2.internal\"}");
        assertThat(get("advertised-hosts").at("/items/0/host").asText()).isEqualTo("db2.internal");
    }

    @Test
    void storesWhichInstanceServesAClusterDomain() {
        assertThat(send("GET", "clusters/shop/domain-instance", "").status()).isEqualTo(404);
        assertThat(send("PUT", "clusters/shop/domain-instance", "")
                        .json()
                        .path("instance")
                        .asText())
                .isEqualTo("db1:3306");
        assertThat(get("clusters/shop/domain-instance").path("instance").asText())
                .isEqualTo("db1:3306");
    }

    @Test
    void webUiEndpointsMatchTheOpenApiDocument() {
        assertThat(get("fleet").path("clusters").size()).isPositive();
        get("cluster/shop");
        TestNode.Response unknownClusterResponse = send("GET", "cluster/nothing", "");
        assertThat(unknownClusterResponse.status()).isEqualTo(404);
        assertThat(unknownClusterResponse.json().path("type").asText())
                .isEqualTo("urn:quorate:problem:unknown-cluster");
        assertThat(send("GET", "recovery/none", "").json().path("type").asText())
                .isEqualTo("urn:quorate:problem:unknown-recovery");
    }

    @Test
    void raftEndpointsMatchTheOpenApiDocument() {
        get("raft");
        assertThat(send("POST", "raft/transfer/n2", "").json().path("member").asText())
                .isEqualTo("n2");
        assertThat(send("POST", "raft/snapshot", "").json().path("index").isNumber())
                .isTrue();
        assertThat(send("POST", "raft/members", "{\"address\":\"10.0.0.9\"}")
                        .json()
                        .path("message")
                        .asText())
                .endsWith("added as a learner");
        assertThat(send("POST", "raft/members/n2/priority/101", "").status()).isEqualTo(400);
    }

    @Test
    void prefixesMessagesWithTheConfiguredNodeIdentity() {
        try (TestNode namedNode = new TestNode(withIdentity(HttpSettingsFixtures.onLoopback(0), "watch-1"))) {
            assertThat(namedNode
                            .get("/api/refresh/nobody/3306")
                            .json()
                            .get("Message")
                            .asText())
                    .startsWith("Orchestrator watch-1 says: ");
            assertThat(namedNode
                            .get("/api/tag/db1/3306?tag=a")
                            .json()
                            .get("Message")
                            .asText())
                    .startsWith("Orchestrator watch-1 says: ");
            assertThat(namedNode.get("/api/clusters").body()).startsWith("[");
        }
    }
}
