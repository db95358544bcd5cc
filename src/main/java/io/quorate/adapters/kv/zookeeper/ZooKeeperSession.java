package io.quorate.adapters.kv.zookeeper;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Holds the client for one ZooKeeper ensemble. The client is replaced after a connection failure, for two reasons: a
 * new client resolves the host names again, and an ensemble that was restored to an earlier state accepts only a new
 * client. Replacing it loses nothing, because Quorate keeps no state in a session.
 */
final class ZooKeeperSession {

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);

    /**
     * The session timeout grows with the number of servers, because the client divides it by that number to get its
     * connect timeout.
     */
    private static final Duration SESSION_TIMEOUT_PER_SERVER = Duration.ofSeconds(2);

    private static final Duration MIN_SESSION_TIMEOUT = Duration.ofSeconds(6);

    private final String servers;

    /** Guarded by this, as is {@link #isClosed}. */
    private @Nullable CuratorFramework client;

    private boolean isClosed;

    ZooKeeperSession(String servers) {
        this.servers = servers;
    }

    /** Connects if necessary. For the writing thread only, because the first call may wait for DNS. */
    CuratorFramework connectedClient() throws KeeperException, InterruptedException {
        CuratorFramework currentClient = currentClient();
        if (currentClient == null) {
            currentClient = startClient();
            setClient(currentClient);
        }
        if (!currentClient.blockUntilConnected((int) REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new KeeperException.ConnectionLossException();
        }
        return currentClient;
    }

    synchronized boolean isStarted() {
        return client != null;
    }

    private synchronized @Nullable CuratorFramework currentClient() {
        return client;
    }

    private synchronized void setClient(CuratorFramework newClient) throws InterruptedException {
        client = newClient;
        if (isClosed) {
            discardClient();
            throw new InterruptedException();
        }
    }

    private CuratorFramework startClient() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Long.toString(REPLY_TIMEOUT.toMillis()));
        if (System.getProperty("java.security.auth.login.config") == null) {
            // Turn SASL off, because it would look the server's address up in DNS before every connect.
            config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        }
        long sessionTimeoutMillis = Math.max(
                MIN_SESSION_TIMEOUT.toMillis(), SESSION_TIMEOUT_PER_SERVER.toMillis() * servers.split(",").length);
        CuratorFramework newClient = CuratorFrameworkFactory.builder()
                .connectString(servers)
                // The ensemble tracker would replace a load balancer's address with the addresses of the ensemble's
                // servers.
                .ensembleTracker(false)
                .zkClientConfig(config)
                .sessionTimeoutMs((int) sessionTimeoutMillis)
                .connectionTimeoutMs((int) REPLY_TIMEOUT.toMillis())
                .retryPolicy(new RetryNTimes(0, 0))
                .build();
        newClient.start();
        return newClient;
    }

    /** Closes the client in the background, because closing waits for the server. */
    synchronized void discardClient() {
        if (client != null) {
            Thread closeThread = new Thread(client::close, "zookeeper-close");
            closeThread.setDaemon(true);
            closeThread.start();
            client = null;
        }
    }

    synchronized void close() {
        isClosed = true;
        discardClient();
    }
}
