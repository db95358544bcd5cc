package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.MetadataChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the requests of orchestrator-client and checks what it would print. That script appends a newline to owner,
 * reason, tags and comments, sends cluster hints as {@code host:port}, and leaves a trailing slash for empty
 * parameters.
 */
class ClientCommandsTest {

    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    // ---- orchestrator-client's output filters

    private static String key(JsonNode json) {
        return json.get("Hostname").asText() + ":" + json.get("Port").asText();
    }

    private static String join(JsonNode list, Function<JsonNode, String> formatElement) {
        return String.join(
                " ",
                StreamSupport.stream(list.spliterator(), false)
                        .map(formatElement)
                        .toList());
    }

    private static String instanceKeys(JsonNode json) {
        return join(json, instance -> key(instance.get("Key")));
    }

    private static String hostPortList(JsonNode json) {
        return join(json, ClientCommandsTest::key);
    }

    private static String instanceKey(JsonNode json) {
        return key(json.get("Key"));
    }

    private static String detailsKey(JsonNode json) {
        return key(json.get("Details"));
    }

    private static String details(JsonNode json) {
        return json.get("Details").asText();
    }

    private static String rawJson(JsonNode json) {
        return json.toString();
    }

    private static Function<JsonNode, String> field(String name) {
        return json -> json.get(name).asText();
    }

    private static Arguments testCase(
            String command, String path, Function<JsonNode, String> filter, String expectedOutput) {
        return Arguments.of(command, path, filter, expectedOutput);
    }

    static Stream<Arguments> readCommands() {
        return Stream.of(
                testCase("clusters", "clusters-info", json -> join(json, field("ClusterName")), "db1:3306 pay1:3306"),
                testCase(
                        "clusters-alias", "clusters-info", json -> join(json, field("ClusterAlias")), "shop pay1:3306"),
                testCase("search", "search?s=db%0A", ClientCommandsTest::instanceKeys, "db1:3306 db2:3306 db3:3306"),
                testCase(
                        "all-instances",
                        "all-instances",
                        ClientCommandsTest::instanceKeys,
                        "db1:3306 pay1:3306 db2:3306 db3:3306 pay2:3306"),
                testCase("instance", "instance/db2/3306", ClientCommandsTest::instanceKey, "db2:3306"),
                testCase("instance, fuzzy", "instance/y2/3306", ClientCommandsTest::instanceKey, "pay2:3306"),
                testCase("instance, resolved", "instance/shop-vip/3306", ClientCommandsTest::instanceKey, "db1:3306"),
                testCase("which-master", "instance/db2/3306", json -> key(json.get("MasterKey")), "db1:3306"),
                testCase("which-master of a master", "instance/db1/3306", json -> key(json.get("MasterKey")), ":0"),
                testCase(
                        "which-replicas",
                        "instance-replicas/db1/3306",
                        ClientCommandsTest::instanceKeys,
                        "db2:3306 db3:3306"),
                testCase(
                        "which-replicas of an unknown server",
                        "instance-replicas/nobody/3306",
                        ClientCommandsTest::rawJson,
                        "[]"),
                testCase("which-cluster", "cluster-info/db2:3306", field("ClusterName"), "db1:3306"),
                testCase("which-cluster by name", "cluster-info/db2", field("ClusterName"), "db1:3306"),
                testCase("which-cluster-alias", "cluster-info/shop", field("ClusterAlias"), "shop"),
                testCase("which-cluster-master", "master/shop", field("ClusterName"), "db1:3306"),
                testCase(
                        "which-cluster-instances",
                        "cluster/shop",
                        ClientCommandsTest::instanceKeys,
                        "db1:3306 db2:3306 db3:3306"),
                testCase("all-clusters-masters", "masters", ClientCommandsTest::instanceKeys, "db1:3306 pay1:3306"),
                testCase("dominant-dc", "masters", json -> join(json, field("DataCenter")), "dc1 dc1"),
                testCase("downtimed", "downtimed/", ClientCommandsTest::rawJson, "[]"),
                testCase("downtimed -a", "downtimed/shop", ClientCommandsTest::rawJson, "[]"),
                testCase("is-replicating", "instance/db2/3306", field("ReplicationSQLThreadState"), "1"),
                testCase("is-replication-stopped", "instance/pay2/3306", field("ReplicationIOThreadState"), "0"),
                testCase("which-gtid-errant", "instance/db2/3306", field("GtidErrant"), ""),
                testCase("check-global-recoveries", "check-global-recoveries", ClientCommandsTest::details, "enabled"),
                testCase("tags", "tags/db1/3306", ClientCommandsTest::rawJson, "[]"),
                testCase("leader detection", "leader-check", ClientCommandsTest::rawJson, "\"OK\""),
                testCase("leader detection, routed", "routed-leader-check", ClientCommandsTest::rawJson, "\"OK\""),
                testCase(
                        "status",
                        "status",
                        json -> json.get("Details").get("Hostname").asText(),
                        "node1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("readCommands")
    void answersReadCommands(String command, String path, Function<JsonNode, String> filter, String expectedOutput) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).isEqualTo(200);
        assertThat(filter.apply(response.json())).isEqualTo(expectedOutput);
    }

    static Stream<Arguments> writeCommands() {
        return Stream.of(
                testCase("discover", "discover/new1/3306", json -> instanceKey(json.get("Details")), "new1:3306"),
                testCase("async-discover", "async-discover/new1/3306", ClientCommandsTest::details, "null"),
                testCase("forget", "forget/db3/3306", ClientCommandsTest::detailsKey, "db3:3306"),
                testCase("forget-cluster", "forget-cluster/shop", ClientCommandsTest::details, "null"),
                testCase(
                        "begin-downtime",
                        "begin-downtime/db2/3306/me%0A/some%20reason%0A/5m",
                        ClientCommandsTest::detailsKey,
                        "db2:3306"),
                testCase("end-downtime", "end-downtime/db2/3306", ClientCommandsTest::detailsKey, "db2:3306"),
                testCase(
                        "begin-maintenance",
                        "begin-maintenance/db2/3306/me%0A/why%0A",
                        ClientCommandsTest::detailsKey,
                        "db2:3306"),
                testCase("end-maintenance", "end-maintenance/db2/3306", ClientCommandsTest::detailsKey, "db2:3306"),
                testCase(
                        "register-candidate",
                        "register-candidate/db2/3306/prefer",
                        ClientCommandsTest::detailsKey,
                        "db2:3306"),
                testCase(
                        "register-hostname-unresolve",
                        "register-hostname-unresolve/db2/3306/vip",
                        ClientCommandsTest::detailsKey,
                        "db2:3306"),
                testCase(
                        "deregister-hostname-unresolve",
                        "deregister-hostname-unresolve/db2/3306",
                        ClientCommandsTest::detailsKey,
                        "db2:3306"),
                testCase("tag", "tag/db2/3306?tag=role%3Dbackup%0A", ClientCommandsTest::detailsKey, "db2:3306"),
                testCase("untag", "untag/db2/3306?tag=role", json -> hostPortList(json.get("Details")), ""),
                testCase("untag-all", "untag-all?tag=role=backup", json -> hostPortList(json.get("Details")), ""),
                testCase("recover", "recover/db1/3306", ClientCommandsTest::detailsKey, "db2:3306"),
                testCase(
                        "ack-cluster-recoveries",
                        "ack-recovery/cluster/shop?comment=seen%0A",
                        ClientCommandsTest::details,
                        "db1:3306"),
                testCase("ack-recovery", "ack-recovery/uid/u7?comment=seen%0A", ClientCommandsTest::details, "u7"),
                testCase(
                        "ack-all-recoveries",
                        "ack-all-recoveries?comment=seen%0A",
                        ClientCommandsTest::details,
                        "seen"),
                testCase(
                        "disable-global-recoveries",
                        "disable-global-recoveries",
                        ClientCommandsTest::details,
                        "disabled"),
                testCase(
                        "enable-global-recoveries",
                        "enable-global-recoveries",
                        ClientCommandsTest::details,
                        "enabled"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writeCommands")
    void answersWriteCommands(String command, String path, Function<JsonNode, String> filter, String expectedOutput) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.json().get("Code").asText()).isEqualTo("OK");
        assertThat(response.status()).isEqualTo(200);
        assertThat(filter.apply(response.json())).isEqualTo(expectedOutput);
    }

    @Test
    void anIpv6AddressIsTheSameServerWithAndWithoutBrackets() {
        for (String host : List.of("2001:db8::1", "[2001:db8::1]", "%5B2001:db8::1%5D")) {
            assertThat(key(node.get("/api/begin-downtime/" + host + "/3306/me/why")
                            .details()))
                    .isEqualTo("2001:db8::1:3306");
        }
    }

    @Test
    void rendersPlainTabulatedAndTaggedTopologies() {
        assertThat(node.get("/api/topology/shop").details().asText())
                .isEqualTo(node.get("/api/topology/db2/3306").details().asText())
                .startsWith("db1:3306   [0s,ok,8.0.31,rw,ROW,>>,GTID]\n+ db2:3306 [");
        assertThat(node.get("/api/topology-tabulated/shop").details().asText()).contains("db1:3306  |0s|ok|8.0.31|rw");
        assertThat(node.get("/api/topology-tags/shop").details().asText()).endsWith(" []");
    }

    @Test
    void listsADowntimeUntilItIsEnded() {
        node.get("/api/begin-downtime/db2/3306/me%0A/some%20reason%0A/5m");
        JsonNode downtimedServer = node.get("/api/downtimed").json().get(0);
        assertThat(instanceKey(downtimedServer)).isEqualTo("db2:3306");
        assertThat(downtimedServer.get("DowntimeReason").asText()).isEqualTo("some reason");
        assertThat(downtimedServer.get("DowntimeEndTimestamp").asText()).isEqualTo("2026-03-01 10:25:30");
        node.get("/api/end-downtime/db2/3306");
        assertThat(node.get("/api/downtimed/shop").body()).isEqualTo("[]");
    }

    @Test
    void downtimeDefaultsToTenMinutes() {
        node.get("/api/begin-downtime/db2/3306/me/why");
        node.get("/api/begin-downtime/db3/3306/me/why/0s");
        JsonNode downtimedServers = node.get("/api/downtimed").json();
        assertThat(join(downtimedServers, field("DowntimeEndTimestamp")))
                .isEqualTo("2026-03-01 10:30:30 2026-03-01 10:30:30");
    }

    @Test
    void refusesASecondMaintenanceAndReturnsZeroInDetails() {
        node.get("/api/begin-maintenance/db2/3306/me/why");
        TestNode.Response secondResponse = node.get("/api/begin-maintenance/db2/3306/you/why");
        assertThat(secondResponse.status()).isEqualTo(500);
        assertThat(secondResponse.details().asInt(-1)).isZero();
        assertThat(node.get("/api/maintenance").body())
                .isEqualTo("[{\"MaintenanceId\":1,\"Key\":{\"Hostname\":\"db2\",\"Port\":3306},"
                        + "\"BeginTimestamp\":\"2026-03-01 10:20:30\",\"SecondsElapsed\":0,\"IsActive\":true,"
                        + "\"Owner\":\"me\",\"Reason\":\"why\"}]");
        assertThat(node.get("/api/in-maintenance/db2/3306")
                        .json()
                        .get("Message")
                        .asText())
                .isEqualTo("true");
        node.get("/api/end-maintenance/1");
        assertThat(node.get("/api/maintenance").body()).isEqualTo("[]");
        assertThat(node.get("/api/in-maintenance/db2/3306").details().asText()).isEmpty();
    }

    @Test
    void findsServersByTheirTags() {
        node.get("/api/tag/db2/3306?tag=role%3Dbackup%0A");
        node.get("/api/tag/db3/3306/role/live");
        node.get("/api/tag/db3/3306?tag=in_service");
        assertThat(node.get("/api/tags/db3/3306").body()).isEqualTo("[\"in_service=\",\"role=live\"]");
        assertThat(node.get("/api/tag-value/db2/3306?tag=role%0A").body()).isEqualTo("\"backup\"");
        assertThat(serversWithTags("role%3Dbackup")).isEqualTo("db2:3306");
        assertThat(serversWithTags("role")).isEqualTo("db2:3306 db3:3306");
        assertThat(serversWithTags("role,~in_service")).isEqualTo("db2:3306");
        assertThat(serversWithTags("!role%3Dbackup")).isEqualTo("db3:3306");
        assertThat(hostPortList(node.get("/api/untag-all/role/live").details())).isEqualTo("db3:3306");
        assertThat(hostPortList(node.get("/api/untag/db2/3306?tag=role").details()))
                .isEqualTo("db2:3306");
        assertThat(serversWithTags("role")).isEmpty();
    }

    private String serversWithTags(String tags) {
        return hostPortList(node.get("/api/tagged/?tag=" + tags).json());
    }

    @Test
    void namesTheFailedServerWhenNothingWasPromoted() {
        TestNode.Response refusedResponse = node.get("/api/recover/pay1/3306");
        assertThat(refusedResponse.status()).isEqualTo(500);
        assertThat(key(refusedResponse.details())).isEqualTo("pay1:3306");
        assertThat(refusedResponse.json().get("Message").asText()).startsWith("Recovery not attempted");
    }

    @Test
    void passesCandidateAndSkipHooksToTheRecovery() {
        assertThat(key(node.get("/api/recover/db1/3306/db3/3306").details())).isEqualTo("db3:3306");
        assertThat(node.recovery.skippedHooks).isFalse();
        assertThat(key(node.get("/api/recover-lite/db1/3306/db3/x").details())).isEqualTo("db2:3306");
        assertThat(node.recovery.skippedHooks).isTrue();
    }

    @Test
    void setsAndClearsAnAliasOverride() {
        node.get("/api/set-cluster-alias/pay1:3306?alias=payments");
        assertThat(node.get("/api/cluster-info/alias/payments")
                        .json()
                        .get("ClusterName")
                        .asText())
                .isEqualTo("pay1:3306");
        assertThat(node.log.proposedChanges()).contains(new MetadataChange.SetAliasOverride("pay1:3306", "payments"));
        assertThat(node.get("/api/set-cluster-alias/pay1:3306?alias=")
                        .json()
                        .get("Message")
                        .asText())
                .isEqualTo("Cluster pay1:3306 has no alias override now; the detected alias applies");
    }

    @Test
    void listsServersWithProblemsAndReturnsNullIfThereAreNone() {
        assertThat(instanceKeys(node.get("/api/problems").json())).isEqualTo("pay2:3306");
        assertThat(instanceKeys(node.get("/api/problems/pay%25").json())).isEqualTo("pay2:3306");
        assertThat(node.get("/api/problems/db1:3306").body()).isEqualTo("null");
    }

    @Test
    void refusesChangesAndFailsTheLeaderCheckWithoutQuorum() {
        node.log.loseQuorum();
        TestNode.Response response = node.get("/api/disable-global-recoveries");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.json().get("Code").asText()).isEqualTo("ERROR");
        assertThat(node.get("/api/leader-check").body()).isEqualTo("\"Not leader\"");
        assertThat(node.get("/api/leader-check").status()).isEqualTo(404);
        assertThat(node.get("/api/leader-check/503").status()).isEqualTo(503);
        assertThat(node.get("/api/leader-check/299").status()).isEqualTo(299);
        assertThat(node.get("/api/leader-check/42").status()).isEqualTo(404);
        assertThat(node.get("/api/leader-check/x").status()).isEqualTo(404);
    }

    @Test
    void reportsHealthInOrchestratorsFormat() {
        JsonNode healthyReport = node.get("/api/health").json();
        List<String> names = new ArrayList<>();
        healthyReport.get("Details").fieldNames().forEachRemaining(names::add);
        assertThat(names)
                .containsExactly(
                        "Healthy",
                        "Hostname",
                        "Token",
                        "IsActiveNode",
                        "ActiveNode",
                        "Error",
                        "AvailableNodes",
                        "RaftLeader",
                        "IsRaftLeader",
                        "RaftLeaderURI",
                        "RaftAdvertise",
                        "RaftHealthyMembers");
        assertThat(healthyReport.get("Details").get("Healthy").asBoolean()).isTrue();
        node.markUnhealthy("the database cannot be written");
        TestNode.Response unhealthyResponse = node.get("/api/health");
        assertThat(unhealthyResponse.status()).isEqualTo(500);
        assertThat(unhealthyResponse.details().get("Healthy").asBoolean()).isFalse();
        assertThat(unhealthyResponse.json().get("Message").asText()).endsWith("the database cannot be written");
    }
}
