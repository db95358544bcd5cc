package io.quorate.http.v1.admin;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditLogRoutesTest {

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.audited(HttpSettingsFixtures.onLoopback(0));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private JsonNode auditRecords(String path) {
        return node.get("/api/audit" + path).json();
    }

    @Test
    void auditLogIsInitiallyEmpty() {
        assertThat(node.get("/api/audit").body()).isEqualTo("[]");
        assertThat(node.get("/api/audit/instance/db1/3306").body()).isEqualTo("[]");
    }

    @Test
    void recordsAllFieldsOfAChange() {
        node.get("/api/tag/db1/3306?tag=role=x");
        assertThat(node.get("/api/audit").body())
                .isEqualTo("[{\"AuditId\":1,\"AuditTimestamp\":\"2026-03-01 10:20:30\",\"AuditType\":\"tag\","
                        + "\"AuditInstanceKey\":{\"Hostname\":\"db1\",\"Port\":3306},"
                        + "\"Message\":\"db1:3306 tagged with role=x\"}]");
    }

    @Test
    void doesNotRecordDryRunsButRecordsRequestsThatOnlyMentionDryRun() {
        node.get("/api/relocate/db2/3306/db3/3306?dryRun=true");
        assertThat(auditRecords("")).isEmpty();
        node.get("/api/end-downtime/db1/3306?note=dryRun=true");
        assertThat(auditRecords("").findValuesAsText("AuditType")).containsExactly("end-downtime");
    }

    @Test
    void recordsTheClientAddress() throws UnknownHostException {
        HttpRequest request = HttpRequest.GET("/api/end-downtime/db1/3306")
                .addAttribute(AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getByName("10.0.0.9")));
        node.send(request);
        assertThat(auditRecords("").get(0).get("Message").asText()).endsWith("[by 10.0.0.9]");
        node.send(request.addHeader(RawHeader.create("X-Forwarded-For", "1.2.3.4, 10.0.0.7"))
                .addHeader(RawHeader.create("X-Quorate-Forwarded", "n2")));
        assertThat(auditRecords("").get(0).get("Message").asText()).endsWith("[by 10.0.0.9]");
    }

    @Test
    void recordsAFailedChange() {
        node.get("/api/forget/nobody/3306");
        assertThat(auditRecords("").get(0).get("AuditType").asText()).isEqualTo("forget");
        assertThat(auditRecords("")
                        .get(0)
                        .get("AuditInstanceKey")
                        .get("Hostname")
                        .asText())
                .isEqualTo("nobody");
        assertThat(auditRecords("").get(0).get("Message").asText())
                .isEqualTo(
                        "failed: ForgetInstance(): instance nobody:3306 not found; Cannot forget nobody:3306: it is not known");
    }

    @Test
    void doesNotRecordReads() {
        node.get("/api/clusters");
        node.get("/api/instance/db1/3306");
        assertThat(auditRecords("")).isEmpty();
    }

    @Test
    void recordsTheServerOfAV2Change() {
        node.send(HttpRequest.PUT("/api/v2/instances/db2:3306/tags/role").withEntity("{\"value\":\"x\"}"));
        assertThat(auditRecords("").get(0).get("AuditType").asText()).isEqualTo("PUT v2/instances/tags");
        assertThat(auditRecords("")
                        .get(0)
                        .get("AuditInstanceKey")
                        .get("Hostname")
                        .asText())
                .isEqualTo("db2");
        assertThat(auditRecords("").get(0).get("Message").asText())
                .isEqualTo("Sets or replaces a tag; instance: db2:3306; tag: role; {\"value\":\"x\"}");
        node.send(HttpRequest.PUT("/api/v2/instances/db2:3306/tags/role").withEntity("{\"value\":1,\"other\":2}"));
        assertThat(auditRecords("").get(0).get("Message").asText())
                .startsWith("failed: ")
                .contains("'value'");
    }

    @Test
    void recordsTheResultOfAV2Operation() {
        InstanceKey db2 = SampleServers.key("db2");
        InstanceKey db3 = SampleServers.key("db3");
        node.operations.willReport(new OperationReport.FinishedRun(
                new Relocate(db2, db3), Prediction.of(db2, db3), new PlanReport(List.of(), Map.of())));
        node.send(HttpRequest.POST("/api/v2/operations")
                .withEntity("{\"operation\":\"relocate\",\"instance\":\"db2\",\"target\":\"db3\"}"));
        assertThat(auditRecords("").get(0).get("Message").asText())
                .isEqualTo("relocate db2:3306 below db3:3306; moved: [db2:3306]");
        assertThat(auditRecords("")
                        .get(0)
                        .get("AuditInstanceKey")
                        .get("Hostname")
                        .asText())
                .isEqualTo("db2");
    }

    @Test
    void returnsPagesOfTwentyRecordsNewestFirst() {
        for (int i = 0; i < 45; i++) {
            node.get("/api/tag/db" + (i % 2 + 1) + "/3306?tag=n=" + i);
        }
        assertThat(auditRecords("")).hasSize(20);
        assertThat(auditRecords("").get(0).get("AuditId").asInt()).isEqualTo(45);
        assertThat(auditRecords("/1").get(0).get("AuditId").asInt()).isEqualTo(25);
        assertThat(auditRecords("/2")).hasSize(5);
        assertThat(auditRecords("/3")).isEmpty();
        assertThat(auditRecords("/-1")).isEqualTo(auditRecords(""));
        assertThat(auditRecords("/x")).isEqualTo(auditRecords("/0"));
        assertThat(auditRecords("/instance/db1/3306")).hasSize(20);
        assertThat(auditRecords("/instance/db1/3306/1")).hasSize(3);
        assertThat(auditRecords("/instance/db3/3306")).isEmpty();
    }

    @Test
    void invalidServerKeyReturnsAnError() {
        TestNode.Response response = node.get("/api/audit/instance/db1/x");
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Message").asText())
                .isEqualTo("Invalid port: x is not a number between 0 and 65535");
    }
}
