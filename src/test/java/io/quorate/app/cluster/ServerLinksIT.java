package io.quorate.app.cluster;

import static io.quorate.app.cluster.IsolatedHost.SERVERS_HOST_NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import io.quorate.adapters.kv.EtcdServer;
import io.quorate.adapters.kv.FakeConsul;
import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node whose connections to its MySQL backend, ZooKeeper, etcd and Consul fail. The node's read timeout, the
 * JVM's default DNS cache time and the resolver's timeout all exceed the test's timeout, so the test cannot pass
 * merely because one of them expires.
 */
@Tag(Rotation.TAG)
class ServerLinksIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PRIMARY_KV_KEY = "mysql/master/shop";

    @TempDir
    private Path folder;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, Callable<String>> storeReaders = new LinkedHashMap<>();
    private final String schema = SharedLogs.newSchemaName();
    private int writeCount;

    @SuppressWarnings("NullAway.Init") // set by start
    private IsolatedHost host;

    @SuppressWarnings("NullAway.Init") // set by start
    private SandboxServer backend;

    @SuppressWarnings("NullAway.Init") // set by start
    private QuorateCluster cluster;

    @AfterEach
    void stop() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @Test
    void aSharedBackendNodeReconnectsAndExitsWhileDnsIsUnresponsive() throws Exception {
        ClusterNode node = start(/* isRaftEnabled= */ false);

        host.changeServersAddress();
        writeAndAwaitPublicationAfter("an address change");

        host.dropOpenConnections();
        writeAndAwaitPublicationAfter("lost connections");

        host.setServersResolvable(false);
        // Wait until the node's DNS cache entry has expired, so that the next connection needs a lookup.
        Thread.sleep(3000);
        host.resetConnections();
        writeValueAfter("a DNS outage");
        assertThat(node.get("/api/health").map(PlainHttp.Response::status)).contains(200);

        long startNanos = System.nanoTime();
        node.terminate();
        printDuration("a DNS outage", "exit", startNanos);
        assertThat(backend.queryOne("SELECT holder FROM " + schema + ".journal_lease"))
                .contains("");
    }

    @Test
    @Tag("long")
    void aSharedBackendNodeReconnectsAfterResetsDroppedPacketsAndPauses() throws Exception {
        ClusterNode node = start(/* isRaftEnabled= */ false);

        host.resetConnections();
        writeAndAwaitPublicationAfter("connection resets");

        host.dropServerTraffic();
        // TCP retransmits after about 13 and 26 s.
        Thread.sleep(14_000);
        assertThat(node.get("/api/health").map(PlainHttp.Response::status)).contains(500);
        host.heal();
        writeAndAwaitPublicationAfter("dropped packets");

        backend.pause();
        Thread.sleep(14_000);
        backend.resume();
        writeAndAwaitPublicationAfter("a pause of the backend");

        host.dropServerTraffic();
        long startNanos = System.nanoTime();
        node.terminate();
        printDuration("dropped packets", "exit", startNanos);
    }

    @Test
    @Tag("long")
    void aRaftNodeOnMysqlSurvivesLostConnectionsAndAnAddressChange() throws Exception {
        ClusterNode node = start(/* isRaftEnabled= */ true);

        host.resetConnections();
        writeAndAwaitPublicationAfter("connection resets");

        host.dropOpenConnections();
        writeAndAwaitPublicationAfter("lost connections");

        host.changeServersAddress();
        writeAndAwaitPublicationAfter("an address change");

        node.terminate();
        host.makeOwnHostNameUnresolvable();
        node.start();
        writeValueAfter("a restart while the node's own host name does not resolve");
    }

    private ClusterNode start(boolean isRaftEnabled) throws Exception {
        NamespaceNetwork.firewallUnavailabilityReason().ifPresent(Assumptions::abort);
        host = closeLater(new IsolatedHost(folder));
        ServerDistribution version = ServerDistribution.MARIADB_11_4;
        backend = closeLater(TestServers.sandbox(version).start(version));
        SharedLogs.createUserWithGrant(backend::execute, schema);
        host.exposePort(3306, backend.port());
        startStores();
        NodeOptions options = NodeOptions.fromClasspath()
                .withJvmOption("-Dsun.net.inetaddr.ttl=3600")
                .with("RaftEnabled", Boolean.toString(isRaftEnabled))
                .with("BackendDB", NodeConfigFile.jsonString("mysql"))
                .with("BackendAllowUnsafeDurability", "true")
                .with("MySQLOrchestratorHost", NodeConfigFile.jsonString(SERVERS_HOST_NAME))
                .with("MySQLOrchestratorDatabase", NodeConfigFile.jsonString(schema))
                .with("MySQLOrchestratorUser", NodeConfigFile.jsonString(SharedLogs.USER))
                .with("MySQLOrchestratorPassword", NodeConfigFile.jsonString(SharedLogs.PASSWORD))
                .with("MySQLOrchestratorReadTimeoutSeconds", "3600")
                .with("ZkAddress", NodeConfigFile.jsonString(SERVERS_HOST_NAME + ":2181"))
                .with("EtcdAddress", NodeConfigFile.jsonString("http://" + SERVERS_HOST_NAME + ":2379"))
                .with("ConsulAddress", NodeConfigFile.jsonString(SERVERS_HOST_NAME + ":8500"));
        cluster = closeLater(QuorateCluster.of(host, options));
        cluster.node(0).start();
        writeAndAwaitPublicationAfter("the start");
        return cluster.node(0);
    }

    private void startStores() throws Exception {
        TestingServer zooKeeper = closeLater(new TestingServer(true));
        host.exposePort(2181, zooKeeper.getPort());
        CuratorFramework zooKeeperClient =
                closeLater(CuratorFrameworkFactory.newClient(zooKeeper.getConnectString(), new RetryOneTime(100)));
        zooKeeperClient.start();
        storeReaders.put("ZooKeeper", () -> new String(zooKeeperClient.getData().forPath("/" + PRIMARY_KV_KEY), UTF_8));

        EtcdServer etcd = closeLater(EtcdServer.start(Files.createDirectory(folder.resolve("etcd"))));
        host.exposePort(2379, etcd.uri().getPort());
        String rangeRequest =
                "{\"key\":\"" + Base64.getEncoder().encodeToString(PRIMARY_KV_KEY.getBytes(UTF_8)) + "\"}";
        storeReaders.put("etcd", () -> {
            String value = etcd.call("/v3/kv/range", rangeRequest, Optional.empty())
                    .at("/kvs/0/value")
                    .asText();
            return new String(Base64.getDecoder().decode(value), UTF_8);
        });

        FakeConsul consul = closeLater(new FakeConsul("", "dc1"));
        host.exposePort(8500, consul.uri().getPort());
        storeReaders.put("Consul", () -> consul.value("dc1", PRIMARY_KV_KEY).orElse(""));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Writes a new value after the given event, and returns the value once the node has committed it. */
    private String writeValueAfter(String precedingEvent) {
        long startNanos = System.nanoTime();
        String value = "db" + ++writeCount + ":3306";
        ClusterNode node = cluster.node(0);
        cluster.await("a write succeeds after " + precedingEvent, TIMEOUT, () -> {
            assertThat(node.isRunning()).as(node::logOutput).isTrue();
            return node.request("POST", "/hraftd/key", "", "{\"" + PRIMARY_KV_KEY + "\":\"" + value + "\"}")
                    .filter(PlainHttp.Response::isOk)
                    .isPresent();
        });
        printDuration(precedingEvent, "MySQL", startNanos);
        return value;
    }

    private void writeAndAwaitPublicationAfter(String precedingEvent) {
        long startNanos = System.nanoTime();
        String value = writeValueAfter(precedingEvent);
        Map<String, Callable<String>> pendingStores = new LinkedHashMap<>(storeReaders);
        await("every store has the new value after " + precedingEvent)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (String store : storeReaders.keySet()) {
                        if (pendingStores.containsKey(store) && storeHasValue(store, value)) {
                            pendingStores.remove(store);
                            printDuration(precedingEvent, store, startNanos);
                        }
                    }
                    assertThat(pendingStores.keySet()).as(cluster::logTails).isEmpty();
                });
    }

    private boolean storeHasValue(String store, String value) {
        try {
            return value.equals(storeReaders.getOrDefault(store, () -> "").call());
        } catch (Exception notWrittenYet) {
            return false;
        }
    }

    private static void printDuration(String precedingEvent, String measuredStep, long startNanos) {
        System.out.printf(
                "[links] after %s: %s in %d ms%n",
                precedingEvent, measuredStep, (System.nanoTime() - startNanos) / 1_000_000);
    }
}
