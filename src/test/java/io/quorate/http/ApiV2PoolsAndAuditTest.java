package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.AuditChange.Entry;
import io.quorate.consensus.statemachine.AuditChange.RecordAudits;
import io.quorate.control.observe.readmodel.SampleServers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApiV2PoolsAndAuditTest {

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

    private TestNode.Response send(String method, String target, String body) {
        HttpRequest request = HttpRequest.create("/api/v2/" + target)
                .withMethod(HttpMethods.lookup(method).orElseThrow());
        TestNode.Response response = node.send(body.isEmpty() ? request : request.withEntity(body));
        openApiValidator.check(method, "/api/v2/" + target, response.status(), response.contentType(), response.body());
        return response;
    }

    @Test
    void setsReadsAndRemovesPools() {
        TestNode.Response putResponse =
                send("PUT", "pools/readers", "{\"instances\":[\"db2\",\"db3:3306\",\"pay2:3306\"]}");
        assertThat(putResponse.status()).as(putResponse.body()).isEqualTo(200);
        assertThat(putResponse.json().path("instances").size()).isEqualTo(3);
        assertThat(putResponse.json().path("lagSeconds").asLong(-1)).isZero();
        assertThat(send("GET", "pools/readers", "").body()).isEqualTo(putResponse.body());
        JsonNode shopPools = send("GET", "clusters/shop/pools", "").json();
        assertThat(shopPools.at("/items/0/instances").toString()).isEqualTo("[\"db2:3306\",\"db3:3306\"]");
        assertThat(send("DELETE", "pools/readers", "").status()).isEqualTo(204);
        assertThat(send("GET", "pools/readers", "").status()).isEqualTo(404);
        assertThat(send("GET", "pools", "").json().path("total").asInt()).isZero();
        assertThat(send("PUT", "pools/readers", "{\"instances\":[]}").status()).isEqualTo(400);
    }

    @Test
    void listsAndFiltersAuditRecords() {
        node.log.propose(new RecordAudits(List.of(
                new Entry(TestNode.NOW, "begin-downtime", Optional.of(SampleServers.key("db2")), "eva", "done"),
                new Entry(TestNode.NOW, "discover", Optional.empty(), "", "done"))));
        assertThat(send("GET", "audit", "").json().at("/items/0/type").asText()).isEqualTo("discover");
        JsonNode serverAudit =
                send("GET", "audit?instance=db2:3306&type=begin-downtime", "").json();
        assertThat(serverAudit.path("total").asInt()).isEqualTo(1);
        assertThat(serverAudit.at("/items/0/by").asText()).isEqualTo("eva");
    }
}
