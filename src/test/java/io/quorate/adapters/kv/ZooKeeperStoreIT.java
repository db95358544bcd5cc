package io.quorate.adapters.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.adapters.kv.zookeeper.ZooKeeperStore;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.StallableLink;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingCluster;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs against an in-process ZooKeeper server. */
@Tag(Rotation.TAG)
class ZooKeeperStoreIT extends StoreContract {

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TestingServer server;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static CuratorFramework directClient;

    @BeforeAll
    static void start() throws Exception {
        server = new TestingServer(true);
        directClient = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
        directClient.start();
    }

    @AfterAll
    static void stop() throws Exception {
        directClient.close();
        server.close();
    }

    @Override
    KeyValueStore connect() {
        return new ZooKeeperStore(server.getConnectString());
    }

    @Override
    Optional<String> read(String key) throws Exception {
        try {
            // A single server is never stale, so the read needs no sync.
            return Optional.of(new String(directClient.getData().forPath("/" + key), StandardCharsets.UTF_8));
        } catch (KeeperException.NoNodeException e) {
            return Optional.empty();
        }
    }

    @Override
    void write(String key, String value) throws Exception {
        directClient
                .create()
                .orSetData()
                .creatingParentsIfNeeded()
                .forPath("/" + key, value.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void reportsAnUnreachableServer() {
        try (KeyValueStore store = new ZooKeeperStore("127.0.0.1:1")) {
            assertThatThrownBy(() -> store.write(publication("mysql/master/away", "db1", 5)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("mysql/master/away cannot be written");
        }
    }

    /** The ensemble announces its members' addresses, but a client may be able to reach only the load balancer. */
    @Test
    void connectsOnlyToTheConfiguredAddress() throws Exception {
        try (TestingCluster ensemble = new TestingCluster(3)) {
            ensemble.start();
            try (StallableLink loadBalancer = StallableLink.to(
                            ensemble.getInstances().iterator().next().getPort());
                    KeyValueStore store = new ZooKeeperStore("127.0.0.1:" + loadBalancer.port())) {
                awaitWrite(store, 1);
                awaitWrite(store, 2);
                loadBalancer.cut();
                for (int attempt = 0; attempt < 2; attempt++) {
                    assertThatThrownBy(() -> store.write(publication("mysql/master/balanced", "db1", 3)))
                            .isInstanceOf(StoreException.class);
                }
                loadBalancer.restore();
                awaitWrite(store, 4);
            }
        }
    }

    /** A ZooKeeper server refuses a client that has seen a newer transaction ID than the server has. */
    @Test
    void writesToAnEnsembleThatWasRebuilt() throws Exception {
        int port = FreePort.allocate();
        try (KeyValueStore store = new ZooKeeperStore("127.0.0.1:" + port)) {
            for (int generation = 0; generation < 2; generation++) {
                try (TestingServer emptyServer = new TestingServer(port, true)) {
                    assertThat(awaitWrite(store, 1)).isEqualTo(new WriteOutcome.Done());
                }
            }
        }
    }

    private static WriteOutcome awaitWrite(KeyValueStore store, long revision) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreException(StoreException.class)
                .until(() -> store.write(publication("mysql/master/balanced", "db1", revision)), writeOutcome -> true);
    }

    @Test
    void doesNotDoubleALeadingSlash() throws Exception {
        try (KeyValueStore store = connect()) {
            store.write(publication("/slash", "db1", 5));
        }
        assertThat(read("slash")).contains("db1:3306");
    }
}
