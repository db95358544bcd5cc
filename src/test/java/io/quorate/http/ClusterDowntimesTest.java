package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.HousekeepingChange;
import java.time.Duration;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterDowntimesTest {

    private static final String DOWNTIME_PATH = "clusters/shop/downtime";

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

    private void registerCluster() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
    }

    private TestNode.Response send(String method, String target, String body) {
        HttpRequest request = HttpRequest.create("/api/v2/" + target)
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        TestNode.Response response = node.send(body.isEmpty() ? request : request.withEntity(body));
        openApiValidator.check(
                method, request.getUri().getPathString(), response.status(), response.contentType(), response.body());
        return response;
    }

    private int downtimedServerCount() {
        return node.get("/api/downtimed").json().size();
    }

    @Test
    void clusterDowntimeCoversAllServersUntilItIsEnded() {
        registerCluster();
        int serverCount = node.get("/api/cluster/shop").json().size();
        assertThat(send("GET", DOWNTIME_PATH, "").status()).isEqualTo(404);

        JsonNode downtime = send(
                        "PUT", DOWNTIME_PATH, "{\"reason\":\"new switch\",\"owner\":\"eva\",\"durationSeconds\":60}")
                .json();
        assertThat(downtime.path("reason").asText()).isEqualTo("new switch");
        assertThat(send("GET", DOWNTIME_PATH, "").json()).isEqualTo(downtime);
        assertThat(send("GET", "clusters/shop", "").json().path("downtime")).isEqualTo(downtime);
        JsonNode metadata = send("GET", "instances/db2:3306", "").json().path("notes");
        assertThat(metadata.path("clusterDowntime")).isEqualTo(downtime);
        assertThat(metadata.path("downtime").isNull()).isTrue();
        assertThat(downtimedServerCount()).isEqualTo(serverCount);

        assertThat(send("DELETE", DOWNTIME_PATH, "").status()).isEqualTo(204);
        assertThat(send("GET", "clusters/shop", "").json().path("downtime").isNull())
                .isTrue();
        assertThat(downtimedServerCount()).isZero();
    }

    @Test
    void aServerCannotEndTheDowntimeOfItsCluster() {
        registerCluster();
        String own = "instances/db2:3306/downtime";
        send("PUT", DOWNTIME_PATH, "{\"reason\":\"new switch\",\"owner\":\"eva\"}");
        send("PUT", own, "{\"reason\":\"disk\"}");
        assertThat(send("DELETE", own, "").status()).isEqualTo(204);

        TestNode.Response refusal = send("DELETE", own, "");

        assertThat(refusal.status()).isEqualTo(409);
        assertThat(refusal.json().path("detail").asText()).contains("shop", "eva", "new switch");
        assertThat(node.get("/api/end-downtime/db2/3306").json().path("Code").asText())
                .isEqualTo("ERROR");
        send("DELETE", DOWNTIME_PATH, "");
        assertThat(send("DELETE", own, "").status()).isEqualTo(204);
    }

    @Test
    void v1BeginsAndEndsADowntimeByClusterNameOrAlias() {
        registerCluster();
        JsonNode response = node.get("/api/begin-cluster-downtime/db1:3306/eva/new%20switch")
                .json();
        assertThat(response.path("Code").asText()).isEqualTo("OK");
        assertThat(response.path("Details").asText()).isEqualTo("db1:3306");
        JsonNode server = node.get("/api/instance/db2/3306").json();
        assertThat(server.path("IsDowntimed").asBoolean()).isTrue();
        assertThat(server.path("DowntimeReason").asText()).isEqualTo("new switch");
        assertThat(node.get("/api/begin-cluster-downtime/shop/eva/longer/2h").status())
                .isEqualTo(200);
        assertThat(send("GET", DOWNTIME_PATH, "").json().path("until").asText())
                .isEqualTo(TestNode.NOW.plus(Duration.ofHours(2)).toString());
        assertThat(node.get("/api/end-cluster-downtime/shop").status()).isEqualTo(200);
        assertThat(downtimedServerCount()).isZero();
    }

    @Test
    void downtimeSurvivesAFailoverAndExpires() {
        registerCluster();
        send("PUT", DOWNTIME_PATH, "{\"reason\":\"new switch\",\"durationSeconds\":60}");
        node.log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "shop"));
        assertThat(node.log
                        .state()
                        .clusters()
                        .findByName("db2:3306")
                        .orElseThrow()
                        .downtime())
                .isPresent();
        node.log.propose(new HousekeepingChange.RemoveExpired(
                TestNode.NOW.plusSeconds(61), TestNode.NOW, TestNode.NOW.minusSeconds(60)));
        assertThat(node.log
                        .state()
                        .clusters()
                        .findByName("db2:3306")
                        .orElseThrow()
                        .downtime())
                .isEmpty();
    }

    @Test
    void refusesADowntimeForAnUnconfirmedCluster() {
        TestNode.Response refusedResponse = send("PUT", DOWNTIME_PATH, "{\"reason\":\"new switch\"}");
        assertThat(refusedResponse.status()).isEqualTo(409);
        assertThat(refusedResponse.json().path("detail").asText())
                .startsWith("db1:3306 is not yet confirmed as a separate cluster");
        assertThat(node.get("/api/begin-cluster-downtime/shop/eva/why")
                        .json()
                        .path("Message")
                        .asText())
                .contains("not yet confirmed");
        assertThat(send("PUT", "clusters/nothing/downtime", "{\"reason\":\"x\"}")
                        .status())
                .isEqualTo(404);
    }
}
