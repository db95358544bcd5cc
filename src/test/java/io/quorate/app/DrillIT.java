package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ClientMain;
import io.quorate.control.route.proxy.proxysql.ProxySqlStandIn;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.proxies.ProxyStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drills on real servers, started with the command-line client. */
class DrillIT {

    private static final String GRANT = "GRANT CREATE, SELECT, INSERT, DELETE ON `quorate`.* TO 'quorate'@'%'";

    private record Run(int exitCode, String output) {}

    @TempDir
    private Path folder;

    /** The ProxySQL stand-in is configured with the keys of ProxySQL's fork of orchestrator. */
    @Test
    void writesThroughHaProxyWhileProxySqlFollowsToo() throws Exception {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_4)
                        .replicas(2)
                        .start();
                SandboxHaProxy haproxy = SandboxHaProxy.start(
                        folder,
                        "shop",
                        servers.servers().stream().map(SandboxServer::key).toList());
                ProxySqlStandIn proxysql = new ProxySqlStandIn(Optional.empty())) {
            SandboxServer primary = servers.primary();
            proxysql.execute("INSERT INTO mysql_servers (hostgroup_id, hostname, port) VALUES (10, '"
                    + primary.key().host() + "', " + primary.port() + ")");
            Map<String, ?> settings = Map.of(
                    "Proxies",
                    Map.of("lb", haproxy.definition()),
                    "ProxyTimeoutMilliseconds",
                    10_000,
                    "ProxySQLAdminAddress",
                    proxysql.address().host(),
                    "ProxySQLAdminPort",
                    proxysql.address().port(),
                    "ProxySQLAdminUser",
                    ProxySqlStandIn.USER,
                    "ProxySQLAdminPassword",
                    ProxySqlStandIn.PASSWORD,
                    "ProxySQLWriterHostgroup",
                    10);
            try (LocalNode node = startNode(servers, settings)) {
                awaitThat("both proxies have the route")
                        .until(() -> node.readModel().proxies().ofCluster("shop").stream()
                                        .filter(status -> status.condition() == ProxyStatus.Condition.OK)
                                        .count()
                                == 2);
                awaitThat("ProxySQL lists the replicas")
                        .until(() ->
                                proxysql.execute("SELECT * FROM mysql_servers").size() == 3);

                awaitCluster(node);
                Run refused = client(node, "drill", "shop", "--yes");
                assertThat(refused.exitCode()).isNotZero();
                assertThat(refused.output().replaceAll("\\s+", " ")).contains(GRANT);

                JsonNode drill = passDrill(node, servers);

                assertThat(drill.path("sentence").asText())
                        .contains(haproxy.writerAddress().toString());
                assertThat(proxysql.execute("SELECT port, status FROM runtime_mysql_servers"))
                        .containsExactly(List.of(Integer.toString(primary.port()), "ONLINE"));
                assertThat(node.operator().read("v2/proxies").toString()).doesNotContain("7c1f");
            }
        }
    }

    /** MariaDB has no {@code super_read_only}, so only the canary's own condition keeps it off the replicas. */
    @Test
    @Tag("long")
    void followsThePrimaryOfMariaDb() throws Exception {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MARIADB_11_4)
                        .replicas(2)
                        .start();
                LocalNode node = startNode(servers, Map.of("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'"))) {
            awaitCluster(node);
            passDrill(node, servers);

            assertThat(client(node, "policy", "shop", "set", "drillSchedule=mon,thu 03:00")
                            .exitCode())
                    .isNotZero();
            client(node, "policy", "shop", "set", "drillSchedule=mon,thu 03:00 Europe/Berlin");
            assertThat(node.operator().read("v2/clusters/shop/policy").findValuesAsText("value"))
                    .contains("mon,thu 03:00 Europe/Berlin");
        }
    }

    private static void awaitCluster(LocalNode node) {
        awaitThat("the cluster is known")
                .until(() -> node.readModel()
                        .view()
                        .clusterByAlias("shop")
                        .filter(cluster -> cluster.id().isPresent() && cluster.size() == 3)
                        .isPresent());
    }

    private static LocalNode startNode(SandboxTopology servers, Map<String, ?> ownSettings) {
        Map<String, Object> settings = new HashMap<>(ownSettings);
        settings.put("DetectClusterAliasQuery", "SELECT 'shop'");
        settings.put("InstancePollSeconds", 1);
        return LocalNode.withSeeds(List.of(servers.primary().key()), settings);
    }

    private JsonNode passDrill(LocalNode node, SandboxTopology servers) throws Exception {
        servers.primary().execute(GRANT);
        servers.awaitCaughtUp(Duration.ofMinutes(1));

        Run run = client(node, "drill", "shop", "--yes");

        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(client(node, "readiness", "shop").output()).contains("last_drill shop passed");
        JsonNode drill = node.operator().read("v2/readiness").at("/clusters/0/lastDrill");
        assertThat(drill.path("verdict").asText()).isEqualTo("passed");
        assertThat(drill.path("lostRows").toString()).isEqualTo("0");
        servers.awaitCaughtUp(Duration.ofMinutes(1));
        String rows = "SELECT COUNT(*) FROM quorate.drill";
        assertThat(servers.replicas()).allSatisfy(replica -> {
            assertThat(replica.queryOne(rows)).isEqualTo(servers.primary().queryOne(rows));
            assertThat(replica.queryOne("SELECT @@read_only")).contains("1");
        });
        return drill;
    }

    private Run client(LocalNode node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        command.addAll(List.of(arguments));
        Path output = folder.resolve("client-output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("QUORATE_API", node.operator().uri());
        Process client = builder.start();
        try {
            assertThat(client.waitFor(3, TimeUnit.MINUTES)).isTrue();
            System.out.println(Files.readString(output));
            return new Run(client.exitValue(), Files.readString(output));
        } finally {
            client.destroyForcibly();
        }
    }
}
