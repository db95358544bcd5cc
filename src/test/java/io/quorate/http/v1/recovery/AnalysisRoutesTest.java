package io.quorate.http.v1.recovery;

import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.AnalyzerFixtures;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.TestNode;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnalysisRoutesTest {

    private static final Topology DEAD_PRIMARY_TOPOLOGY = SampleServers.topology(
            "db1:3306",
            failedProbe(primary("db1", "shop", "db2", "db3")),
            successfulProbe(SampleServers.brokenReplica("db2", "db1")),
            successfulProbe(SampleServers.brokenReplica("db3", "db1")));

    private final TestNode node = new TestNode();

    @BeforeEach
    void failPrimary() {
        List<Diagnosis> diagnosesBeforeFailure = diagnose(SampleServers.shopTopology());
        List<Diagnosis> diagnosesAfterFailure = diagnose(DEAD_PRIMARY_TOPOLOGY);
        AnalysisChangelog changelog = AnalysisChangelog.EMPTY
                .updatedWith(SampleServers.shopTopology(), diagnosesBeforeFailure, TestNode.NOW.minusSeconds(5))
                .updatedWith(DEAD_PRIMARY_TOPOLOGY, diagnosesAfterFailure, TestNode.NOW);
        node.readModel.publish(DEAD_PRIMARY_TOPOLOGY, diagnosesAfterFailure, changelog, Map.of());
    }

    private static List<Diagnosis> diagnose(Topology topology) {
        return AnalyzerFixtures.analyze(topology, AnalysisSettings.DEFAULT, TestNode.NOW);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void rendersADiagnosisInOrchestratorsFormat() {
        JsonNode details = node.get("/api/replication-analysis").details();
        assertThat(details).hasSize(1);
        JsonNode entry = details.get(0);
        List<String> fieldNames = new ArrayList<>();
        entry.fieldNames().forEachRemaining(fieldNames::add);
        assertThat(fieldNames)
                .startsWith("AnalyzedInstanceKey", "AnalyzedInstanceMasterKey", "ClusterDetails")
                .endsWith("MaxReplicaGTIDErrant", "CommandHint", "IsReadOnly")
                .hasSize(57);
        assertThat(entry.get("AnalyzedInstanceKey")).hasToString("{\"Hostname\":\"db1\",\"Port\":3306}");
        assertThat(entry.get("Analysis").asText()).isEqualTo("DeadMaster");
        assertThat(entry.get("ClusterDetails").get("ClusterName").asText()).isEqualTo("db1:3306");
        assertThat(entry.get("ClusterDetails").get("ClusterAlias").asText()).isEqualTo("shop");
        assertThat(entry.get("CountReplicas").asInt()).isEqualTo(2);
        assertThat(entry.get("CountValidReplicas").asInt()).isEqualTo(2);
        assertThat(entry.get("Replicas")).isEqualTo(entry.get("SlaveHosts")).hasSize(2);
        assertThat(entry.get("StructureAnalysis").isNull()).isTrue();
        assertThat(entry.get("ProcessingNodeHostname").asText()).isEqualTo("node1");
        assertThat(entry.get("GTIDMode").asText()).isEqualTo("ON");
    }

    @ParameterizedTest
    @CsvSource({
        "replication-analysis, 1",
        "replication-analysis/shop, 1",
        "replication-analysis/db1:3306, 1",
        "replication-analysis/pay1:3306, 0",
        "replication-analysis/nothing, 0",
        "replication-analysis/instance/db1/3306, 1",
        "replication-analysis/instance/db2/3306, 0",
    })
    void filtersByClusterOrInstance(String path, int count) {
        assertThat(node.get("/api/" + path).details()).hasSize(count);
    }

    @Test
    void reportsWhyNoRecoveryRuns() {
        String reason = "recoveries are disabled; enable-global-recoveries allows them again";
        List<Diagnosis> diagnoses = diagnose(DEAD_PRIMARY_TOPOLOGY);
        node.readModel.publish(
                DEAD_PRIMARY_TOPOLOGY,
                diagnoses,
                AnalysisChangelog.EMPTY,
                Map.of(diagnoses.get(0).key(), reason));
        assertThat(node.get("/api/replication-analysis")
                        .details()
                        .get(0)
                        .get("Description")
                        .asText())
                .isEqualTo(diagnoses.get(0).description() + "; not repaired: " + reason);
        assertThat(node.get("/api/v2/cluster/shop")
                        .json()
                        .get("diagnoses")
                        .get(0)
                        .get("refusal")
                        .asText())
                .isEqualTo(reason);
    }

    @Test
    void changelogListsAnalysisChangesByServer() {
        assertThat(node.get("/api/replication-analysis-changelog").body())
                .isEqualTo("[{\"AnalyzedInstanceKey\":{\"Hostname\":\"db1\",\"Port\":3306},"
                        + "\"Changelog\":[\"2026-03-01 10:20:30;DeadMaster,\"]}]");
    }

    @Test
    void hasNoChangelogBeforeAnythingChanged() {
        try (TestNode healthyNode = new TestNode()) {
            assertThat(healthyNode.get("/api/replication-analysis-changelog").body())
                    .isEqualTo("null");
            assertThat(healthyNode.get("/api/replication-analysis").details()).isEmpty();
        }
    }

    @Test
    void v2ClusterIncludesTheDiagnosis() {
        JsonNode cluster = node.get("/api/v2/cluster/shop").json();
        assertThat(cluster.get("health").asText()).isEqualTo("failing");
        JsonNode diagnosis = cluster.get("diagnoses").get(0);
        assertThat(diagnosis.get("code").asText()).isEqualTo("DeadMaster");
        assertThat(diagnosis.get("server").asText()).isEqualTo("db1:3306");
        assertThat(diagnosis.get("severity").asText()).isEqualTo("critical");
        assertThat(diagnosis.get("evidence")).hasSizeGreaterThan(1);
    }
}
