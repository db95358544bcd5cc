package io.quorate.http;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster without an alias is named after its primary, so a failover renames it. Here db8 replaced db7. */
class AcknowledgementsTest {

    private TestNode node;

    @BeforeEach
    void startNodeWithPastRecoveries() {
        node = new TestNode();
        PastRecoveries pastRecoveries = new PastRecoveries(node.log);
        pastRecoveries.addCompleted(RecoveryKind.INTERMEDIATE_SOURCE, "db5:3306", "db6:3306");
        pastRecoveries.addCompleted("db7:3306", "db8:3306");
        pastRecoveries.addCompleted("db9:3306", "db10:3306");
        publishUnanalyzed(node.readModel, Topologies.parse("db8 primary writable\n+ db6", TestNode.NOW));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private List<String> acknowledgedUids() {
        return node.log.state().recoveries().recoveries().stream()
                .filter(recovery -> recovery.acknowledgement().isPresent())
                .map(RecoveryRecord::uid)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster/db8:3306", "cluster/db6:3306", "cluster/db7:3306", "instance/db8/3306"})
    void findsTheFailoverByTheCurrentOrFormerClusterName(String target) {
        TestNode.Response response = node.get("/api/ack-recovery/" + target + "?comment=seen");
        assertThat(response.json().path("Message").asText()).isEqualTo("Acknowledged 1 recovery");
        assertThat(acknowledgedUids()).containsExactly("u2");
    }

    @Test
    void reportsZeroWhenNothingIsLeftToAcknowledge() {
        node.get("/api/ack-recovery/cluster/db8:3306?comment=seen");
        TestNode.Response secondResponse = node.get("/api/ack-recovery/cluster/db8:3306?comment=seen");
        assertThat(secondResponse.json().path("Message").asText())
                .isEqualTo("Acknowledged 0 recoveries: db8:3306 has no unacknowledged recoveries");
    }

    @ParameterizedTest
    @CsvSource({"cluster, db8:3306", "cluster, db7:3306", "instance, db8:3306", "instance, db7:3306"})
    void v2AcknowledgesByClusterOrInstance(String field, String name) {
        String body = "{\"" + field + "\":\"" + name + "\",\"comment\":\"seen\"}";
        assertThat(postAndReadCount("acknowledgements?dryRun=true", body)).isEqualTo(1);
        assertThat(acknowledgedUids()).isEmpty();
        assertThat(postAndReadCount("acknowledgements", body)).isEqualTo(1);
        assertThat(acknowledgedUids()).containsExactly("u2");
        assertThat(postAndReadCount("acknowledgements", body)).isZero();
    }

    private int postAndReadCount(String target, String body) {
        return node.send(HttpRequest.create("/api/v2/" + target)
                        .withMethod(HttpMethods.POST)
                        .withEntity(body))
                .json()
                .path("count")
                .asInt(-1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"clusters/db8:3306/recoveries", "recoveries?cluster=db8:3306", "recoveries?cluster=db7:3306"})
    void clusterHistoryIncludesRecoveriesUnderAFormerName(String target) {
        assertThat(node.get("/api/v2/" + target).json().findValuesAsText("uid")).containsExactly("u2");
    }
}
