package io.quorate.cluster;

import static io.quorate.cluster.IsolatedHost.SERVERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.kv.EtcdServer;
import io.quorate.kv.FakeConsul;
import io.quorate.log.shared.SharedLogs;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.TestServers;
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
 * One node whose connections to its MySQL backend, ZooKeeper, etcd and Consul fail. The node's read timeout, the JVM's
 * default DNS cache and the resolver's timeout are longer than the test waits, so it cannot pass by sitting them out.
 */
class ServerLinksIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String KEY = "mysql/master/shop";

    @TempDir
    private Path folder;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Map<String, Callable<String>> stores = new LinkedHashMap<>();
    private final String schema = SharedLogs.newSchemaName();
    private int writes;

    @SuppressWarnings("NullAway.Init") // set by start
    private IsolatedHost host;

    @SuppressWarnings("NullAway.Init") // set by start
    private SandboxServer backend;

    @SuppressWarnings("NullAway.Init") // set by start
    private NodeGroup group;

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void aSharedNodeReconnectsAndExitsWhileDnsIsSilent() throws Exception {
        ClusterNode node = start(false);

        host.moveServers();
        awaitPublication("an address change");

        host.dropOpenConnections();
        awaitPublication("lost connections");

        host.resolve(false);
        // Longer than the DNS cache, so that the next connection needs a lookup.
        Thread.sleep(3000);
        host.resetConnections();
        write("silent DNS");
        assertThat(node.get("/api/health").map(PlainHttp.Response::status)).contains(200);

        long since = System.nanoTime();
        node.terminate();
        report("silent DNS", "exit", since);
        assertThat(backend.queryOne("SELECT holder FROM " + schema + ".journal_lease"))
                .contains("");
    }

    @Test
    @Tag("long")
    void aSharedNodeReconnectsAfterResetsBlackHolesAndPauses() throws Exception {
        ClusterNode node = start(false);

        host.resetConnections();
        awaitPublication("resets");

        host.dropServerTraffic();
        // TCP retransmits after about 13 and 26 s.
        Thread.sleep(14_000);
        assertThat(node.get("/api/health").map(PlainHttp.Response::status)).contains(500);
        host.heal();
        awaitPublication("a black hole");

        backend.pause();
        Thread.sleep(14_000);
        backend.resume();
        awaitPublication("a pause");

        host.dropServerTraffic();
        long since = System.nanoTime();
        node.terminate();
        report("a black hole", "exit", since);
    }

    @Test
    @Tag("long")
    void aRaftNodeOnMysqlKeepsRunning() throws Exception {
        ClusterNode node = start(true);

        host.resetConnections();
        awaitPublication("resets");

        host.dropOpenConnections();
        awaitPublication("lost connections");

        host.moveServers();
        awaitPublication("an address change");

        node.terminate();
        host.unlistOwnName();
        node.start();
        write("a restart without DNS for its own name");
    }

    private ClusterNode start(boolean isRaft) throws Exception {
        NamespaceNetwork.firewallUnavailable().ifPresent(Assumptions::abort);
        host = closeLater(new IsolatedHost(folder));
        ServerDistribution version = ServerDistribution.MARIADB_11_4;
        backend = closeLater(TestServers.sandbox(version).start(version));
        SharedLogs.grant(backend::execute, schema);
        host.expose(3306, backend.port());
        startStores();
        NodeOptions options = NodeOptions.classes()
                .withJvm("-Dsun.net.inetaddr.ttl=3600")
                .with("RaftEnabled", Boolean.toString(isRaft))
                .with("BackendDB", NodeFile.text("mysql"))
                .with("BackendAllowUnsafeDurability", "true")
                .with("MySQLOrchestratorHost", NodeFile.text(SERVERS))
                .with("MySQLOrchestratorDatabase", NodeFile.text(schema))
                .with("MySQLOrchestratorUser", NodeFile.text(SharedLogs.USER))
                .with("MySQLOrchestratorPassword", NodeFile.text(SharedLogs.PASSWORD))
                .with("MySQLOrchestratorReadTimeoutSeconds", "3600")
                .with("ZkAddress", NodeFile.text(SERVERS + ":2181"))
                .with("EtcdAddress", NodeFile.text("http://" + SERVERS + ":2379"))
                .with("ConsulAddress", NodeFile.text(SERVERS + ":8500"));
        group = closeLater(NodeGroup.of(host, options));
        group.node(0).start();
        awaitPublication("the start");
        return group.node(0);
    }

    private void startStores() throws Exception {
        TestingServer zooKeeper = closeLater(new TestingServer(true));
        host.expose(2181, zooKeeper.getPort());
        CuratorFramework reader =
                closeLater(CuratorFrameworkFactory.newClient(zooKeeper.getConnectString(), new RetryOneTime(100)));
        reader.start();
        stores.put("ZooKeeper", () -> new String(reader.getData().forPath("/" + KEY), UTF_8));

        EtcdServer etcd = closeLater(EtcdServer.start(Files.createDirectory(folder.resolve("etcd"))));
        host.expose(2379, etcd.uri().getPort());
        String range = "{\"key\":\"" + Base64.getEncoder().encodeToString(KEY.getBytes(UTF_8)) + "\"}";
        stores.put("etcd", () -> {
            String value = etcd.call("/v3/kv/range", range, Optional.empty())
                    .at("/kvs/0/value")
                    .asText();
            return new String(Base64.getDecoder().decode(value), UTF_8);
        });

        FakeConsul consul = closeLater(new FakeConsul("", "dc1"));
        host.expose(8500, consul.uri().getPort());
        stores.put("Consul", () -> consul.value("dc1", KEY).orElse(""));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }

    /** Returns the value, once the node has committed it to its backend. */
    private String write(String fault) {
        long since = System.nanoTime();
        String value = "db" + ++writes + ":3306";
        ClusterNode node = group.node(0);
        group.await("a write after " + fault, TIMEOUT, () -> {
            assertThat(node.isRunning()).as(node::logOutput).isTrue();
            return node.request("POST", "/hraftd/key", "", "{\"" + KEY + "\":\"" + value + "\"}")
                    .filter(PlainHttp.Response::isOk)
                    .isPresent();
        });
        report(fault, "MySQL", since);
        return value;
    }

    private void awaitPublication(String fault) {
        long since = System.nanoTime();
        String value = write(fault);
        Map<String, Callable<String>> missing = new LinkedHashMap<>(stores);
        await("every store has the new value after " + fault).atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            for (String store : stores.keySet()) {
                if (missing.containsKey(store) && holds(store, value)) {
                    missing.remove(store);
                    report(fault, store, since);
                }
            }
            assertThat(missing.keySet()).as(group::logTails).isEmpty();
        });
    }

    private boolean holds(String store, String value) {
        try {
            return value.equals(stores.getOrDefault(store, () -> "").call());
        } catch (Exception notWrittenYet) {
            return false;
        }
    }

    private static void report(String fault, String what, long since) {
        System.out.printf("[links] after %s: %s in %d ms%n", fault, what, (System.nanoTime() - since) / 1_000_000);
    }
}
