package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Rotation;
import io.quorate.cli.top.TmuxConsole;
import io.quorate.client.ScriptedNode;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.health.metrics.Prometheus;
import io.quorate.jmx.JmxClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.MBeanAttributeInfo;
import javax.management.Notification;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what Prometheus, a JMX client and the terminal console (run in tmux) show for three node processes before,
 * during and after one failover. The tests run in order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Rotation.TAG)
class DashboardsIT {

    private static final String SHOP_MBEAN = "Cluster,name=shop";
    private static final List<Notification> NOTIFICATIONS = new CopyOnWriteArrayList<>();
    private static final List<AutoCloseable> RESOURCES = new ArrayList<>();

    @TempDir
    private static Path folder;

    private static SandboxTopology servers;
    private static QuorateCluster raftCluster;
    private static Prometheus prometheus;
    private static TmuxConsole console;
    private static JmxClient jmx;

    @BeforeAll
    static void start() throws Exception {
        servers = closeAfterAll(TestServers.lease(
                        TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(2)))
                .servers();
        ScriptedNode failingConsul = closeAfterAll(new ScriptedNode());
        NodeOptions options = NodeOptions.fromClasspath()
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("InstancePollSeconds", "1")
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(List.of(servers.primary().key().toString())))
                .with("DetectClusterAliasQuery", "\"SELECT 'shop'\"")
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with(
                        "PreFailoverProcesses",
                        NodeConfigFile.jsonArray(List.of("for i in $(seq 600); do [ -e " + folder
                                + "/release-hook ] && break; sleep 0.2; done")))
                .with(
                        "ConsulAddress",
                        NodeConfigFile.jsonString(failingConsul.address().substring("http://".length())))
                .with("PrometheusPerServer", "true")
                .with("JmxListenAddress", "\"127.0.0.1:0\"")
                .with("JmxUser", "\"dba\"")
                .with("JmxPassword", "\"jmx-secret\"");
        raftCluster = closeAfterAll(QuorateCluster.of(closeAfterAll(new LoopbackNetwork(3)), options));
        prometheus = closeAfterAll(new Prometheus(
                folder, raftCluster.nodes().stream().map(DashboardsIT::address).toList()));
        raftCluster.start();
        console = closeAfterAll(new TmuxConsole(folder, "QUORATE_API=http://" + address(raftCluster.leader())));
        Matcher portMatcher = Pattern.compile("Remote JMX listens on \\S+:(\\d+)")
                .matcher(raftCluster.anyFollower().logOutput());
        assertThat(portMatcher.find()).isTrue();
        jmx = new JmxClient(Integer.parseInt(portMatcher.group(1)), "dba", "jmx-secret");
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> jmx.get(SHOP_MBEAN, "ServerCount").equals(3));
        jmx.server()
                .addNotificationListener(
                        JmxClient.objectName("Node"),
                        (notification, handback) -> NOTIFICATIONS.add(notification),
                        null,
                        null);
    }

    private static <T extends AutoCloseable> T closeAfterAll(T resource) {
        RESOURCES.add(0, resource);
        return resource;
    }

    @AfterAll
    static void stop() {
        assertAll(RESOURCES.stream().map(resource -> resource::close));
    }

    private static String address(ClusterNode node) {
        return node.httpAddress().getAddress().getHostAddress() + ":"
                + node.httpAddress().getPort();
    }

    private static void awaitOnEveryNode(String path, Predicate<String> bodyCondition) {
        raftCluster.await(
                path,
                () -> raftCluster.nodes().stream()
                        .allMatch(node -> node.get(path)
                                .filter(response -> response.isOk() && bodyCondition.test(response.body()))
                                .isPresent()));
    }

    private static Object awaitNotification(String type, String field) {
        raftCluster.await(
                type,
                () -> NOTIFICATIONS.stream()
                        .anyMatch(notification -> notification.getType().equals(type)));
        return ((CompositeData) NOTIFICATIONS.stream()
                        .filter(notification -> notification.getType().equals(type))
                        .findFirst()
                        .orElseThrow()
                        .getUserData())
                .get(field);
    }

    @Test
    @Order(1)
    void theConsoleNavigatesSearchesAndResizes() throws IOException {
        console.awaitScreen("shop +healthy +ready .* 3/3");
        assertThat(console.hasColor()).isTrue();
        console.press("/", "other", "Enter");
        console.awaitScreen("Nothing matches");
        console.press("?");
        console.resize(50, 10);
        console.awaitScreen("Keys", "\\A(.*\n){9}Esc back", "\\AQuorate.{42}>\n");
        console.resize(TmuxConsole.COLUMNS, 60);
        console.press("n");
        console.awaitScreen("leader +up", "(?s)follower +up.*follower +up", "\\A(.*\n){59}Esc back");
        console.press("c", "Enter");
        console.awaitScreen("└─ ", "readiness +ready");

        try (TmuxConsole monochromeConsole =
                new TmuxConsole(folder, "NO_COLOR=1", "QUORATE_API=http://" + address(raftCluster.anyFollower()))) {
            monochromeConsole.awaitScreen("shop +healthy");
            assertThat(monochromeConsole.hasColor()).isFalse();
            monochromeConsole.press("C-c");
            monochromeConsole.awaitScreen("exit=0\nrestored");
        }
    }

    @Test
    @Order(2)
    void jmxOperationsOnAFollowerAreReplicatedAndAudited() throws Exception {
        String replica = servers.replicas().get(0).key().toString();
        jmx.call("Node", "beginDowntime", replica, "new disk", 5);
        awaitOnEveryNode("/api/v2/fleet", body -> body.contains("new disk"));
        jmx.call("Node", "endDowntime", replica);
        jmx.call("Node", "disableRecoveries");
        awaitOnEveryNode(
                "/api/v2/fleet", body -> !body.contains("new disk") && body.contains("\"recoveriesEnabled\":false"));
        jmx.call("Node", "enableRecoveries");
        awaitOnEveryNode(
                "/api/audit",
                body -> Stream.of("jmx:dba", "begin-downtime", "end-downtime", "enable-global-recoveries")
                        .allMatch(body::contains));
        assertThat(raftCluster.leader().logOutput()).doesNotContain("jmx-secret");
    }

    @Test
    @Order(3)
    void prometheusJmxAndTheConsoleShowAFailover() throws Exception {
        String alert = "ALERTS{alertname='QuoratePrimaryDown', alertstate='firing', cluster='shop'}";
        prometheus.awaitData("sum(quorate_cluster_ready{cluster='shop'}) == 3");
        assertThat(prometheus.values(alert)).isEmpty();

        servers.primary().kill();
        prometheus.awaitData(alert);
        prometheus.awaitData("quorate_cluster_diagnoses{code='DeadMaster'} and on (instance) quorate_node_leader == 1");
        console.awaitScreen("Recovery \\d+ +running", "unreachable");
        assertThat(awaitNotification("quorate.detection", "cluster")).isEqualTo("shop");
        assertThat(awaitNotification("quorate.recovery.started", "code")).isEqualTo("DeadMaster");

        Files.createFile(folder.resolve("release-hook"));
        console.awaitScreen("succeeded", "shop \\(" + awaitNotification("quorate.recovery.ended", "successor"));
        assertThat(awaitNotification("quorate.recovery.ended", "cost")).isEqualTo("possibly_lost");
        prometheus.awaitData(
                "quorate_cluster_primary_up{cluster='shop'} == 1 and quorate_cluster_last_recovery_success == 1");
        prometheus.awaitData(
                "ALERTS{alertname='QuorateRecoveryUnacknowledged'} unless on () ALERTS{alertname='QuoratePrimaryDown'}");
        prometheus.awaitData("quorate_recovery_phase_duration_seconds_count{phase='repoint'} == 1");
        prometheus.awaitData("quorate_recoveries_total{cluster='shop', result='success'}");
        assertThat(prometheus.values("sum(quorate_recoveries_total{result='success'}) > 1"))
                .isEmpty();
        assertThat(raftCluster.nodes())
                .anyMatch(node ->
                        node.get("/debug/metrics").orElseThrow().body().contains("\"recover.dead_master.success\":1"));

        prometheus.awaitData(
                "count(quorate_cluster_health) == 3 and sum(quorate_cluster_servers{cluster='shop', state='left_behind'}) == 3");
        assertThat(jmx.get("Node", "ClusterCount")).isEqualTo(1);
        assertThat((CompositeData[]) jmx.get(SHOP_MBEAN, "Servers"))
                .filteredOn(server -> server.get("leftBehind").equals(true))
                .extracting(server -> server.get("server"))
                .containsExactly(servers.primary().key().toString());
        console.awaitScreen("clusters 1 +servers 3", "Former primary");
        jmx.call("Node", "acknowledgeRecovery", awaitNotification("quorate.recovery.ended", "uid"), "reviewed");
        awaitOnEveryNode("/api/v2/fleet", body -> body.contains("reviewed"));
    }

    @Test
    @Order(4)
    void promtoolAcceptsMetricsAndRulesAndEveryDashboardQueryReturnsData() throws IOException {
        Prometheus.runPromtool(
                raftCluster.leader().get("/metrics").orElseThrow().body(), "check", "metrics");
        Prometheus.runPromtool("", "check", "rules", Prometheus.RULES.toString());
        Pattern.compile("quorate_\\w+")
                .matcher(Files.readString(Prometheus.RULES))
                .results()
                .forEach(name -> prometheus.awaitData(name.group()));

        List<String> queries = new ObjectMapper()
                .readTree(Files.readString(Path.of("conf/monitoring/grafana.json")))
                .findValuesAsText("expr");
        assertThat(queries).isNotEmpty();
        queries.forEach(query -> prometheus.awaitData(query.replace("$job", "quorate")
                .replace("$cluster", "shop")
                .replace("$__rate_interval", "1m")
                .replace(" or vector(0)", "")));
    }

    @Test
    @Order(5)
    void jmxAttributesAreOpenTypesAndAJmxOperationTransfersLeadership() throws Exception {
        try (JmxClient client = jmx) {
            for (String type : List.of("Node", "Raft", SHOP_MBEAN)) {
                for (MBeanAttributeInfo attribute :
                        client.server().getMBeanInfo(JmxClient.objectName(type)).getAttributes()) {
                    assertThat(attribute.getDescriptor().getFieldValue("openType"))
                            .isNotNull();
                    client.get(type, attribute.getName());
                }
            }
            assertThat((CompositeData[]) client.get("Raft", "Members")).hasSize(3);
            assertThat(client.server().queryNames(new ObjectName("akka:type=Cluster,*"), null))
                    .hasSize(1);

            NOTIFICATIONS.clear();
            Object newLeader = client.call("Raft", "transferLeadership", "");
            raftCluster.await(
                    "JMX reports the leader change",
                    () -> NOTIFICATIONS.stream()
                            .anyMatch(notification -> notification.getType().equals("quorate.leader.changed")
                                    && ((CompositeData) notification.getUserData())
                                            .get("leader")
                                            .equals(newLeader)));
            console.awaitScreen("leader " + newLeader);
        }
    }

    @Test
    @Order(6)
    void theConsoleSwitchesToAnotherNodeAndShowsStaleDataWhenAllNodesAreDown() {
        String header = console.screen()
                .lines()
                .filter(line -> line.startsWith("Quorate"))
                .findFirst()
                .orElseThrow();
        ClusterNode connectedNode = raftCluster.nodes().stream()
                .filter(node -> header.contains(address(node)))
                .findFirst()
                .orElseThrow();
        connectedNode.kill();
        console.press("n");
        console.awaitScreen("\\AQuorate", "leader +up", "unreachable .*" + address(connectedNode));

        raftCluster.others(connectedNode).forEach(ClusterNode::kill);
        console.awaitScreen("\\ASTALE", "LOG LAG");
        console.press("q");
        console.awaitScreen("exit=0\nrestored");
    }
}
