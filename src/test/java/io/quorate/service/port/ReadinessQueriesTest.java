package io.quorate.service.port;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.AnalyzerFixtures;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.http.OpenApiValidator;
import io.quorate.http.TestNode;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API v2 {@code readiness} and {@code why} endpoints. The node's recovery policy covers no cluster. */
class ReadinessQueriesTest {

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

    private JsonNode get(String target) {
        TestNode.Response response = node.get("/api/v2/" + target);
        openApiValidator.check("GET", "/api/v2/" + target, response.status(), response.contentType(), response.body());
        assertThat(response.status()).isEqualTo(200);
        return response.json();
    }

    private static JsonNode findCheck(JsonNode forecast, String checkName) {
        for (JsonNode check : forecast.path("checks")) {
            if (check.path("gate").asText().equals(checkName)) {
                return check;
            }
        }
        throw new AssertionError(checkName + " is not among " + forecast.path("checks"));
    }

    @Test
    void reportsTheObstacleToARecovery() {
        JsonNode shopReadiness = get("clusters/shop/readiness");
        JsonNode summary = shopReadiness.path("summary");
        assertThat(summary.path("state").asText()).isEqualTo("not_ready");
        assertThat(summary.path("obstacle").asText()).isEqualTo("cluster_filter");
        assertThat(summary.path("remedy").asText())
                .startsWith("quorate-client policy shop set recoverPrimary=true; or ");
        assertThat(summary.path("successor").asText()).isEqualTo("db2:3306");
        JsonNode filterCheck = findCheck(shopReadiness.path("primary"), "cluster_filter");
        assertThat(filterCheck.path("result").asText()).isEqualTo("fail");
        assertThat(filterCheck.path("setBy").asText()).isEqualTo("RecoverMasterClusterFilters");
        assertThat(findCheck(shopReadiness.path("primary"), "global_switch")
                        .path("result")
                        .asText())
                .isEqualTo("pass");
        List<String> statements = new ArrayList<>();
        shopReadiness
                .path("primary")
                .path("steps")
                .forEach(step -> step.path("statements")
                        .forEach(statement ->
                                statements.add(step.path("instance").asText() + " " + statement.asText())));
        assertThat(statements).contains("db2:3306 SET GLOBAL read_only = 0");
    }

    /** The response must reflect a change as soon as the request for that change has returned. */
    @Test
    void reportsImmediatelyThatRecoveriesAreGloballyDisabled() {
        node.get("/api/disable-global-recoveries");
        assertThat(findCheck(get("clusters/shop/readiness").path("primary"), "global_switch")
                        .path("remedy")
                        .asText())
                .isEqualTo("quorate-client enable-global-recoveries");
    }

    @Test
    void leaderCheckFailsWithoutQuorum() {
        node.log.loseQuorum();
        assertThat(findCheck(get("clusters/shop/readiness").path("primary"), "leader")
                        .path("result")
                        .asText())
                .isEqualTo("fail");
    }

    @Test
    void listsAllClustersAndUnmatchedFilterEntries() {
        JsonNode fleetReadiness = get("readiness");
        assertThat(fleetReadiness.path("isReady").asBoolean()).isFalse();
        assertThat(fleetReadiness.path("clusters").findValuesAsText("cluster"))
                .containsExactlyInAnyOrder("db1:3306", "pay1:3306");
        assertThat(fleetReadiness.path("idleEntries").findValuesAsText("sentence"))
                .containsExactly("RecoverMasterClusterFilters: \"alias=shpo\" matches no known cluster");
    }

    @Test
    void listsPolicyPatternsThatMatchNoHost() {
        node.log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        setNeverPromote("db2");
        assertThat(unmatchedEntries()).hasSize(1);
        setNeverPromote("old-db");
        assertThat(unmatchedEntries()).contains("neverPromote of shop: \"old-db\" matches no known host");
    }

    private void setNeverPromote(String expression) {
        node.log.propose(new ClusterChange.SetPolicy("c-1", true, new TreeMap<>(Map.of("neverPromote", expression))));
    }

    private List<String> unmatchedEntries() {
        return get("readiness").path("idleEntries").findValuesAsText("sentence");
    }

    @Test
    void whyEndpointListsCurrentFailures() {
        Topology orders = Topologies.parse("db7 primary refused\n+ db8 io-error\n+ db9 io-stopped", TestNode.NOW);
        node.readModel.publish(
                orders,
                AnalyzerFixtures.analyze(orders, AnalysisSettings.DEFAULT, TestNode.NOW),
                AnalysisChangelog.EMPTY,
                Map.of());
        JsonNode whyResponse = get("clusters/db9:3306/why");
        JsonNode deadPrimaryForecast = whyResponse.path("failures").path(0);
        assertThat(deadPrimaryForecast.path("instance").asText()).isEqualTo("db7:3306");
        assertThat(deadPrimaryForecast.path("code").asText()).isEqualTo("dead_primary");
        assertThat(deadPrimaryForecast.path("obstacle").asText()).isEqualTo("cluster_filter");
        assertThat(whyResponse.path("primary").isNull())
                .as("a failed primary is listed under failures instead")
                .isTrue();
        assertThat(whyResponse.path("lastRecovery").isNull()).isTrue();
    }

    /**
     * A read-only primary counts as a failure only if RecoverNonWriteableMaster is set and it is not in maintenance.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", " maintenance"})
    void whyEndpointReportsAReadOnlyPrimary(String extraKeywords) {
        publishUnanalyzed(
                node.readModel, Topologies.parse("db7 primary read-only" + extraKeywords + "\n+ db8", TestNode.NOW));
        assertThat(remarks("db7:3306"))
                .singleElement()
                .asString()
                .contains("db7:3306 is read-only", "quorate-client set-writeable db7:3306");
        publishUnanalyzed(
                node.readModel, Topologies.parse("db7 primary writable" + extraKeywords + "\n+ db8", TestNode.NOW));
        assertThat(remarks("db7:3306")).isEmpty();
    }

    @Test
    void whyEndpointNamesTheSuccessorOfAReplacedPrimary() {
        new PastRecoveries(node.log).addCompleted("db7:3306", "db8:3306", "db7:3306");
        publishUnanalyzed(node.readModel, Topologies.parse("db8 primary writable gtid=1-900\n+ db9", TestNode.NOW));
        publishUnanalyzed(node.readModel, Topologies.parse("db7 primary refused", TestNode.NOW));
        assertThat(remarks("db7:3306"))
                .singleElement()
                .asString()
                .contains("replica of db8:3306", "quorate-client rejoin db7:3306");
        assertThat(remarks("db8:3306"))
                .as("the former primary belongs to this cluster")
                .isEqualTo(remarks("db7:3306"));
        publishUnanalyzed(node.readModel, Topologies.parse("db7 primary read-only gtid=1-905", TestNode.NOW));
        assertThat(remarks("db7:3306"))
                .anySatisfy(remark -> assertThat(remark).contains("quorate-client export-transactions db7:3306"));
    }

    @Test
    void whyEndpointReportsThatAReplacedCoPrimaryRejoinsAutomatically() {
        new PastRecoveries(node.log).addCompleted(RecoveryKind.CO_PRIMARY, "db7:3306", "db8:3306");
        publishUnanalyzed(
                node.readModel,
                Topologies.parse("db8 writable co-primary=db7\n+ db7 refused writable\n+ db9", TestNode.NOW));
        assertThat(remarks("db8:3306")).singleElement().asString().contains("db7:3306", "rejoins automatically");
    }

    /** A dead server without replicas is not a failure, but an operator will still ask about it. */
    @Test
    void whyEndpointExplainsADeadServerThatNeedsNoRecovery() {
        publishUnanalyzed(
                node.readModel,
                Topologies.parse(
                        "db7 refused writable group=g group-role=PRIMARY\n+ db8 group=g\n+ db9 group=g", TestNode.NOW));
        assertThat(remarks("db7:3306"))
                .singleElement()
                .asString()
                .contains("db7:3306 is unreachable", "Group Replication elects a new primary");
        publishUnanalyzed(
                node.readModel,
                Topologies.parse(
                        "db7 writable group=g group-role=PRIMARY\n+ db8 refused group=g\n+ db9 group=g", TestNode.NOW));
        assertThat(remarks("db7:3306"))
                .singleElement()
                .asString()
                .contains("db8:3306 is unreachable", "replication group continues");
        publishUnanalyzed(node.readModel, Topologies.parse("db7 writable\n+ db8 refused\n+ db9 refused", TestNode.NOW));
        assertThat(node.get("/api/begin-downtime/db9/3306/me/broken/1h").status())
                .isEqualTo(200);
        assertThat(remarks("db7:3306")).singleElement().asString().contains("db8:3306 is unreachable");
    }

    /** {@code rejoin} refuses servers that are replicating, so the remedy is {@code relocate}. */
    @Test
    void whyEndpointSuggestsRelocateForTwoReplacedCoPrimaries() {
        PastRecoveries pastRecoveries = new PastRecoveries(node.log);
        pastRecoveries.addCompleted(RecoveryKind.CO_PRIMARY, "db7:3306", "db8:3306");
        pastRecoveries.addCompleted(RecoveryKind.CO_PRIMARY, "db8:3306", "db9:3306");
        publishUnanalyzed(node.readModel, Topologies.parse("db9 primary writable", TestNode.NOW));
        publishUnanalyzed(
                node.readModel, Topologies.parse("db8 read-only co-primary=db7\n+ db7 read-only", TestNode.NOW));
        assertThat(remarks("db8:3306"))
                .satisfiesExactlyInAnyOrder(
                        remark -> assertThat(remark).endsWith("quorate-client relocate db7:3306 db9:3306"),
                        remark -> assertThat(remark).endsWith("quorate-client relocate db8:3306 db9:3306"));
    }

    private List<String> remarks(String cluster) {
        List<String> remarks = new ArrayList<>();
        get("clusters/" + cluster + "/why").path("remarks").forEach(remark -> remarks.add(remark.asText()));
        return remarks;
    }
}
