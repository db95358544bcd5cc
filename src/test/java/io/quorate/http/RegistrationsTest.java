package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.auth.AuthenticatorTest;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the API v1 endpoints for pools, promotion rules, host attributes, published primaries and topology snapshots.
 */
class RegistrationsTest {

    private static final String DB1_KEY_JSON = "{\"Hostname\":\"db1\",\"Port\":3306}";
    private static final String DB2_KEY_JSON = "{\"Hostname\":\"db2\",\"Port\":3306}";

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

    private String details(String path) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.details().toString();
    }

    private String body(String path) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private String errorMessage(String path) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Code").asText()).isEqualTo("ERROR");
        assertThat(response.details().isNull()).isTrue();
        return response.json().get("Message").asText();
    }

    @Test
    void poolMemberListAcceptsWhitespaceAndDnsAliases() {
        assertThat(details("submit-pool-instances/readers?instances=%20db1:3306,db2,shop-vip%0A"))
                .isEqualTo("\"readers\"");
        assertThat(details("cluster-pool-instances/db1:3306"))
                .isEqualTo("{\"readers\":[" + DB1_KEY_JSON + "," + DB2_KEY_JSON + "]}");
        assertThat(node.get("/api/cluster-pool-instances").body())
                .startsWith("[{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"shop\",\"Pool\":\"readers\","
                        + "\"Hostname\":\"db1\",\"Port\":3306},{");
        assertThat(details("cluster-pool-instances/db1:3306/readers"))
                .isEqualTo("{\"readers\":[" + DB1_KEY_JSON + "," + DB2_KEY_JSON + "]}");
        assertThat(details("cluster-pool-instances/db1:3306/writers")).isEqualTo("{}");
        assertThat(details("cluster-pool-instances/shop"))
                .as("this endpoint matches cluster names, not aliases")
                .isEqualTo("{}");
        assertThat(details("cluster-pool-instances/pay1:3306")).isEqualTo("{}");
        assertThat(details("submit-pool-instances/readers?instances=")).isEqualTo("\"readers\"");
        assertThat(details("cluster-pool-instances/db1:3306")).isEqualTo("{}");
    }

    @Test
    void expiredPoolIsHiddenBeforeHousekeepingRuns() {
        node.log.propose(new RegistrationChange.SubmitPool(
                "old",
                new TreeSet<>(List.of(SampleServers.key("db1"))),
                TestNode.NOW.minusSeconds(3600),
                TestNode.NOW));
        assertThat(details("cluster-pool-instances/db1:3306")).isEqualTo("{}");
    }

    @Test
    void poolInstancesAreReturnedAsFullInstanceDocuments() {
        node.get("/api/submit-pool-instances/readers?instances=db2,db3,pay2");
        JsonNode poolInstances =
                node.get("/api/heuristic-cluster-pool-instances/shop/").details();
        assertThat(poolInstances).hasSize(2);
        assertThat(poolInstances.get(0).get("Key").toString()).isEqualTo(DB2_KEY_JSON);
        assertThat(details("heuristic-cluster-pool-instances/shop/none")).isEqualTo("[]");
        assertThat(errorMessage("heuristic-cluster-pool-instances/nothing")).contains("'nothing'");
    }

    @Test
    void reportsPoolLagOrFailsWhenNoMemberHasAKnownLag() {
        node.get("/api/submit-pool-instances/readers?instances=db2,db3");
        assertThat(details("heuristic-cluster-pool-lag/shop")).isEqualTo("0");
        assertThat(details("heuristic-cluster-pool-lag/shop/readers")).isEqualTo("0");
        assertThat(errorMessage("heuristic-cluster-pool-lag/shop/writers"))
                .isEqualTo(
                        "No instances found in GetInstancesMaxLag: no pool member in cluster db1:3306 and pool writers has a known lag");
        node.get("/api/submit-pool-instances/broken?instances=pay2");
        assertThat(errorMessage("heuristic-cluster-pool-lag/pay1:3306/broken")).endsWith("has a known lag");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster-pool-instances/x",
                "heuristic-cluster-pool-instances/shop",
                "heuristic-cluster-pool-lag/shop",
                "bulk-instances",
                "bulk-promotion-rules",
                "submit-pool-instances/x",
                "submit-masters-to-kv-stores",
                "snapshot-topologies",
                "host-attribute/a/b/c",
                "set-heuristic-domain-instance/shop"
            })
    void endpointsRequireWritePermission(String path) {
        try (TestNode readOnlyNode = new TestNode(AuthenticatorTest.readOnlySettings())) {
            TestNode.Response response = readOnlyNode.get("/api/" + path);
            assertThat(response.status()).isEqualTo(500);
            assertThat(response.json().get("Message").asText()).isEqualTo("Unauthorized");
        }
    }

    @Test
    void allInstancesAreListedByKey() {
        assertThat(body("bulk-instances"))
                .startsWith("[" + DB1_KEY_JSON + "," + DB2_KEY_JSON)
                .contains("pay2");
        assertThat(node.get("/api/audit").body()).isEqualTo("[]");
    }

    @Test
    void promotionRulesAreListedWithTheirExpiry() {
        assertThat(body("bulk-promotion-rules")).isEqualTo("null");
        node.get("/api/register-candidate/db2/3306/prefer_not");
        assertThat(body("bulk-promotion-rules"))
                .isEqualTo("[{\"Hostname\":\"db2\",\"Port\":3306,\"PromotionRule\":\"prefer_not\","
                        + "\"LastSuggestedString\":\"2026-03-01 10:20:30\","
                        + "\"PromotionRuleExpiry\":\"2026-03-01 11:20:30\"}]");
    }

    @Test
    void storesHostAttributes() {
        assertThat(body("host-attribute/attr/role/")).isEqualTo("[]");
        assertThat(body("host-attribute/db1/role/backup")).isEqualTo("true");
        assertThat(body("host-attribute/attr/role/?valueMatch=back"))
                .isEqualTo("[{\"Hostname\":\"db1\",\"AttributeName\":\"role\",\"AttributeValue\":\"backup\","
                        + "\"SubmitTimestamp\":\"2026-03-01 10:20:30\",\"ExpireTimestamp\":\"\"}]");
        assertThat(body("host-attribute/attr/role?valueMatch=other")).isEqualTo("[]");
    }

    @Test
    void domainInstanceIsSetToThePrimary() {
        assertThat(errorMessage("heuristic-domain-instance/shop")).startsWith("No instance is associated with domain");
        assertThat(details("set-heuristic-domain-instance/shop")).isEqualTo(DB1_KEY_JSON);
        assertThat(details("heuristic-domain-instance/db2:3306")).isEqualTo(DB1_KEY_JSON);
        assertThat(errorMessage("set-heuristic-domain-instance/pay1:3306")).contains("has no known domain");
    }

    @Test
    void primariesArePublishedWithTheirAddresses() {
        assertThat(details("submit-masters-to-kv-stores/shop"))
                .isEqualTo("[{\"Key\":\"mysql/master/shop\",\"Value\":\"db1:3306\"},"
                        + "{\"Key\":\"mysql/master/shop/hostname\",\"Value\":\"db1\"},"
                        + "{\"Key\":\"mysql/master/shop/port\",\"Value\":\"3306\"},"
                        + "{\"Key\":\"mysql/master/shop/ipv4\",\"Value\":\"127.0.0.1\"},"
                        + "{\"Key\":\"mysql/master/shop/ipv6\",\"Value\":\"\"}]");
        assertThat(details("submit-masters-to-kv-stores/"))
                .as("pay1's address is not known")
                .contains("mysql/master/pay1:3306/port")
                .doesNotContain("pay1:3306/ipv4");
        assertThat(node.log.state().keyValues().get("mysql/master/shop/port")).contains("3306");
        assertThat(errorMessage("submit-masters-to-kv-stores/nothing")).contains("'nothing'");
    }

    @Test
    void listsOscReplicasAsInstanceDocuments() {
        JsonNode replicas = node.get("/api/cluster-osc-replicas/shop").json();
        assertThat(replicas).hasSize(2);
        assertThat(replicas.get(0).get("Key").toString()).isEqualTo(DB2_KEY_JSON);
        assertThat(node.get("/api/cluster-osc-slaves/shop").json()).isEqualTo(replicas);
    }

    @Test
    void rendersTheTopologySnapshotForAGivenTime() {
        long now = TestNode.NOW.getEpochSecond();
        assertThat(errorMessage("topology/shop?at=" + now))
                .startsWith("No topology of cluster db1:3306 was recorded at or before 2026");
        assertThat(details("snapshot-topologies")).startsWith("\"Took ");
        for (String endpoint : List.of("topology", "topology-tabulated", "topology-tags")) {
            assertThat(node.get("/api/" + endpoint + "/shop?at=" + now)
                            .details()
                            .asText())
                    .isEqualTo("db1:3306\n- db2:3306\n- db3:3306");
        }
        assertThat(errorMessage("topology/shop?at=" + (now - 1))).startsWith("No topology");
        assertThat(errorMessage("topology/shop?at=soon"))
                .isEqualTo("Invalid parameter 'at': 'soon' is not a Unix timestamp");
    }
}
