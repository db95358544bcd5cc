package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.JdbcFixture.assertFails;
import static io.quorate.app.JdbcFixture.assertRefused;
import static io.quorate.app.JdbcFixture.insert;
import static io.quorate.app.JdbcFixture.portOf;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.adapters.mysql.WriteProbeFixtures;
import io.quorate.app.JdbcFixture.Vendor;
import io.quorate.app.cluster.Certificates;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.MonitoredCluster;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.service.users.PasswordHashes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How the JDBC driver reaches the nodes, and what it does without them. */
class JdbcNodesIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ALIAS_QUERY = "SELECT 'shop'";

    @Test
    void aViewersTokenWorksOverHttps(@TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ca");
        certificates.createAuthority("other-ca");
        Certificates.IssuedCertificate issued = certificates.issue("ca", "node", "IP:127.0.0.1");
        Map<String, ?> settings = Map.of(
                "DetectClusterAliasQuery",
                ALIAS_QUERY,
                "AuthenticationMethod",
                "users",
                "SessionSecret",
                "s".repeat(32),
                "Users",
                Map.of("admin", PasswordHashes.hash("admin-password", 4)),
                "UserRoles",
                Map.of("admin", "admin"),
                "UseSSL",
                true,
                "SSLCertFile",
                issued.certificate().toString(),
                "SSLPrivateKeyFile",
                issued.key().toString());
        try (SandboxTopology servers =
                        TestServers.topology(Vendor.MARIADB.distribution).start();
                LocalNode node = LocalNode.withSeeds(List.of(servers.primary().key()), settings)) {
            JdbcFixture.createSchema(servers.primary());
            awaitThat("the node knows the cluster")
                    .until(() -> node.readModel().view().clusterByAlias("shop").isPresent());
            String address = URI.create(node.operator().uri()).getAuthority();
            String token = createViewerToken(address, issued.authority());
            Path tokenFile = Files.writeString(folder.resolve("token"), token + "\n");
            String url = Vendor.MARIADB.url(address, "quorateCaFile=" + issued.authority());

            for (String setting : List.of("&quorateToken=" + token, "&quorateTokenFile=" + tokenFile)) {
                try (Connection connection = JdbcFixture.open(url + setting)) {
                    insert(connection, 1);
                }
            }
            assertThat(JdbcFixture.rowsOn(servers.primary())).hasSize(2);
            assertRefused(url, "28000", "quorateToken");
            assertRefused(url + "&quorateToken=wrong-secret", "28000", "quorateToken");
            assertRefused(url + "&quorateTokenFile=misplaced-secret", "08001", "quorateTokenFile");
            assertRefused(url.replace("ca.crt", "other-ca.crt") + "&quorateToken=a-secret", "08001", "certific");
            assertRefused(Vendor.MARIADB.url(address, "quorateToken=a-secret"), "08001", "quorateTls");
        }
    }

    private static String createViewerToken(String address, Path authority) throws Exception {
        Credentials admin = Credentials.basic("admin", "admin-password");
        HttpResponse<String> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(ClientTls.trusting(authority, ""))
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://" + address + "/api/v2/tokens"))
                                .header(admin.header(), admin.value())
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(
                                        "{\"name\":\"app\",\"role\":\"viewer\",\"expiresInSeconds\":3600}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return JSON.readTree(response.body()).path("token").asText();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void withoutANodeTheDriverUsesItsLastServersOrSeeds(Vendor vendor, @TempDir Path folder) throws Exception {
        try (JdbcFixture fixture = new JdbcFixture(vendor, folder);
                StallableLink network = StallableLink.to(fixture.nodePort());
                StallableLink unusedNetwork = StallableLink.to(fixture.nodePort())) {
            SandboxServer replica = fixture.replicas().get(0);
            String url = vendor.url("127.0.0.1:" + network.port());
            try (JdbcLoad load = new JdbcLoad().addPool(url + "quorateReadReplicas=true")) {
                load.awaitProgress();
                network.cut();
                load.awaitProgress();
                assertThat(load.stopWithoutErrors()).isEqualTo(fixture.rows());
            }
            try (Connection connection = JdbcFixture.open(url)) {
                assertThat(portOf(connection)).isEqualTo(fixture.primary().port());
            }

            unusedNetwork.cut();
            String unknown = vendor.url("127.0.0.1:" + unusedNetwork.port());
            String seeded = unknown + "quorateSeeds=" + replica.key() + ","
                    + fixture.primary().key();
            assertRefused(unknown, "08001", "quorateSeeds");
            // The node would make the replica read-only again.
            fixture.configure("ObserveOnly", true);
            replica.execute("SET GLOBAL read_only = 0");
            assertThat(assertFails("08001", () -> JdbcFixture.open(seeded + "&quorateWaitMilliseconds=500"))
                            .getMessage())
                    .contains(replica.key().toString(), fixture.primary().key().toString());
            replica.execute("SET GLOBAL read_only = 1");
            fixture.configure("ObserveOnly", false);
            try (Connection connection = JdbcFixture.open(seeded)) {
                assertThat(portOf(connection)).isEqualTo(fixture.primary().port());

                fixture.takeOver();

                insert(connection, -1);
                assertThat(portOf(connection)).isEqualTo(fixture.primary().port());
            }
            assertThat(fixture.rows()).containsOnlyOnce(-1L);
        }
    }

    @Test
    @Tag("long")
    void aPoolFollowsANewLeaderAndOutlivesAllNodes() throws Exception {
        try (MonitoredCluster cluster = startThreeNodes();
                JdbcLoad load = new JdbcLoad().addPool(url(cluster))) {
            QuorateCluster nodes = cluster.raftCluster();
            SandboxServer target = cluster.servers().server("replica1");
            load.awaitProgress();

            ClusterNode oldLeader = nodes.leader();
            oldLeader.kill();
            ClusterNode leader = nodes.awaitLeaderAmong(nodes.others(oldLeader));
            nodes.await("the driver follows the new leader", () -> hasDrivers(leader));
            load.awaitProgress();
            String takeover = "/api/graceful-master-takeover-auto/shop/127.0.0.1/" + target.port();
            awaitThat("the new leader knows the cluster well enough for a takeover")
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> leader.get(takeover).isPresent() && !target.reportsReadOnly());
            load.awaitProgress();
            nodes.others(oldLeader).forEach(ClusterNode::kill);
            load.awaitProgress();

            assertThat(load.stopWithoutErrors()).isEqualTo(JdbcFixture.rowsOn(target));
        }
    }

    private static boolean hasDrivers(ClusterNode leader) {
        return leader.get("/api/v2/proxies")
                .filter(response -> response.body().contains("jdbc-drivers"))
                .isPresent();
    }

    @Test
    @Tag("long")
    void aLeaderThatHangsWithThePrimaryIsLeft() throws Exception {
        try (MonitoredCluster cluster = startThreeNodes();
                Connection connection = JdbcFixture.open(url(cluster))) {
            SandboxServer oldPrimary = cluster.servers().primary();
            connection.setAutoCommit(false);
            insert(connection, 1);
            ClusterNode leader = cluster.raftCluster().leader();

            leader.pause();
            oldPrimary.pause();

            assertThat(JdbcFixture.resultOf(JdbcFixture.startBlockedCall(() -> insert(connection, 2))))
                    .isEqualTo("40001");
            connection.rollback();
            insert(connection, 3);
            connection.commit();
            int port = portOf(connection);
            assertThat(cluster.servers().replicas())
                    .filteredOn(server -> server.port() == port)
                    .singleElement()
                    .satisfies(server -> assertThat(JdbcFixture.rowsOn(server)).containsExactly(3L));
            leader.kill();
            oldPrimary.kill();
        }
    }

    private static MonitoredCluster startThreeNodes() throws IOException {
        MonitoredCluster cluster = new MonitoredCluster(
                TestServers.topology(Vendor.MYSQL.distribution),
                "quorate-recommended.conf.json",
                NodeOptions.fromClasspath()
                        .with("InstancePollSeconds", "1")
                        .with("ProxyDrainMilliseconds", String.valueOf(JdbcFixture.LONG_DRAIN_MILLIS))
                        .with("DetectClusterAliasQuery", '"' + ALIAS_QUERY + '"'));
        try {
            cluster.servers().primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
            WriteProbeFixtures.prepare(cluster.servers().primary());
            JdbcFixture.createSchema(cluster.servers().primary());
            cluster.start(ClusterNode::start);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static String url(MonitoredCluster cluster) {
        return Vendor.MYSQL.url(cluster.raftCluster().nodes().stream()
                .map(node -> node.httpAddress().getHostString() + ":"
                        + node.httpAddress().getPort())
                .collect(joining(",")));
    }
}
