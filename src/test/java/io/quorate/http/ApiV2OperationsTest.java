package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiV2OperationsTest {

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

    private static TestNode.Response post(String query, String body) {
        TestNode.Response response =
                node.send(HttpRequest.POST("/api/v2/operations" + query).withEntity(body));
        openApiValidator.check(
                "POST", "/api/v2/operations", response.status(), response.contentType(), response.body());
        return response;
    }

    @Test
    void listsOperationKindsWithTheirTargets() {
        TestNode.Response response = node.get("/api/v2/operations");
        openApiValidator.check("GET", "/api/v2/operations", response.status(), response.contentType(), response.body());
        List<String> names = new ArrayList<>();
        for (JsonNode kind : response.json().path("items")) {
            names.add(kind.path("operation").asText());
            if (kind.path("operation").asText().equals("relocate")) {
                assertThat(kind.path("needsTarget").asBoolean()).isTrue();
                assertThat(kind.path("target").asText()).isEqualTo("below");
            }
        }
        assertThat(names)
                .contains("relocate", "move-up", "move-below", "move-by-gtid", "repoint")
                .isSorted();
    }

    @Test
    void reportsPlanResultRefusalAndInternalError() {
        InstanceKey db2 = SampleServers.key("db2");
        InstanceKey db3 = SampleServers.key("db3");
        Relocate relocate = new Relocate(db2, db3);
        String body = "{\"operation\":\"relocate\",\"instance\":\"db2\",\"target\":\"db3\"}";
        try (TestNode scriptedNode = new TestNode()) {
            scriptedNode.operations.willReport(new OperationReport.Previewed(
                    relocate,
                    new Preview(
                            "plan-1",
                            relocate.describe(),
                            List.of(new Preview.Line("move", db2, "stop", List.of("STOP REPLICA"))),
                            "db1:3306\n+ db3:3306\n  + db2:3306\n",
                            Map.of(),
                            List.of()),
                    Optional.empty()));
            JsonNode plan = postExpecting(scriptedNode, "?dryRun=true", body, 200);
            assertThat(plan.at("/steps/0/statements/0").asText()).isEqualTo("STOP REPLICA");
            assertThat(plan.path("tree").size()).isEqualTo(3);
            scriptedNode.operations.willReport(new OperationReport.FinishedRun(
                    relocate, Prediction.of(db2, db3), new PlanReport(List.of(), Map.of())));
            JsonNode result = postExpecting(scriptedNode, "", body, 200);
            assertThat(result.path("isDone").asBoolean()).isTrue();
            assertThat(result.at("/moved/0").asText()).isEqualTo("db2:3306");
            scriptedNode.operations.willReport(new OperationReport.Refused(
                    relocate, Refusal.of(RefusalCode.LOCKED, "db2:3306 is in maintenance, by eva: a new disk")));
            assertThat(postExpecting(scriptedNode, "", body, 409).path("type").asText())
                    .isEqualTo("urn:quorate:problem:locked");
            scriptedNode.operations.willReport(new OperationReport.InterruptedRun(relocate, "an internal error"));
            assertThat(postExpecting(scriptedNode, "", body, 500).path("type").asText())
                    .isEqualTo("urn:quorate:problem:internal-error");
        }
    }

    private static JsonNode postExpecting(TestNode targetNode, String query, String body, int status) {
        TestNode.Response response =
                targetNode.send(HttpRequest.POST("/api/v2/operations" + query).withEntity(body));
        openApiValidator.check(
                "POST", "/api/v2/operations", response.status(), response.contentType(), response.body());
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        return response.json();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"operation\":\"dance\",\"instance\":\"db2:3306\"}|400|invalid-body|there is no operation 'dance'",
                "{\"operation\":\"relocate\",\"instance\":\"db2:3306\"}|400|invalid-body|'target' is missing; relocate needs a server for the role 'below'",
                "{\"operation\":\"move-up\",\"instance\":\"db2:3306\",\"target\":\"db3:3306\"}|400|invalid-body|'target' is given, but move-up takes no target",
                "{\"operation\":\"move-up\",\"instance\":\"db2:3306\",\"options\":{\"fast\":\"true\"}}|400|invalid-body|'options' has unknown entries [fast]; move-up accepts []",
                "{\"operation\":\"move-up\",\"instance\":\"db2:3306\"}|404|unknown-server|move db2:3306 up one level: this node runs as 'quorate kv' and monitors no servers",
            })
    void reportsWhyAnOperationIsRefused(String body, int status, String code, String detail) {
        TestNode.Response response = post("?dryRun=true", body);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.json().path("type").asText()).isEqualTo("urn:quorate:problem:" + code);
        assertThat(response.json().path("detail").asText()).isEqualTo(detail);
    }
}
