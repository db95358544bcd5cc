package io.quorate.app.soak;

import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TopologyCheck;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A primary and its replicas, each behind a {@link StallableLink}, plus an application that writes to them and the
 * Quorate nodes that monitor them.
 * Injects server faults, and tracks the unreachable servers until {@link Repair} has restored them.
 */
final class SoakEnvironment implements AutoCloseable {

    /** The limit for each wait, sized for a busy machine. Waits should normally take less than a tenth of this. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A replication account that requires TLS. */
    static final String TLS_ACCOUNT = "repl_tls";

    /** The table that holds the round's replication account, for {@code ReplicationCredentialsQuery}. */
    static final String CREDENTIALS_TABLE = "shop.replication";

    private static final int MINIMUM_UPTIME_SECONDS = 4;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final GtidSet NO_GTIDS = GtidSet.parse("");

    private final Sandbox sandbox;
    private final SandboxTopology servers;
    private final Application application;
    private final SoakNodes nodes;
    private final Set<SandboxServer> faultedServers = new LinkedHashSet<>();
    private final Set<SandboxServer> unreachableServers = ConcurrentHashMap.newKeySet();
    private final Set<SandboxServer> serversWithLostTransactions = new LinkedHashSet<>();
    private final GtidHistories gtidHistories = new GtidHistories();
    private volatile SandboxServer primary;
    private volatile @Nullable SecondSource secondSource;
    private boolean isBehindProxies;

    /** The GTIDs that each reachable server had received at the time of the latest fault. */
    private final Map<SandboxServer, GtidSet> receivedGtids = new HashMap<>();

    private SoakEnvironment(
            Sandbox sandbox,
            SandboxTopology servers,
            Function<SandboxTopology, Map<String, String>> settings,
            Duration writeInterval) {
        this.sandbox = sandbox;
        this.servers = servers;
        this.primary = servers.primary();
        servers.servers().forEach(server -> server.link().orElseThrow().hideTls(false));
        Application.prepare(primary);
        primary.execute(
                "CREATE USER " + TLS_ACCOUNT + " IDENTIFIED BY '" + TLS_ACCOUNT + "' REQUIRE SSL",
                "GRANT REPLICATION SLAVE ON *.* TO " + TLS_ACCOUNT,
                "CREATE TABLE " + CREDENTIALS_TABLE + " (account VARCHAR(32) PRIMARY KEY)",
                "INSERT INTO " + CREDENTIALS_TABLE + " VALUES ('repl')",
                "GRANT SELECT ON " + CREDENTIALS_TABLE + " TO quorate");
        servers.awaitCaughtUp(TIMEOUT);
        this.nodes = new SoakNodes(List.of(servers.replicas().get(0).key()), settings.apply(servers));
        this.application = Application.start(servers.servers(), writeInterval);
    }

    /**
     * Starts everything, and returns when every node sees all servers as healthy. Each server starts read-only, as the
     * manual advises, so a returning former primary accepts no writes.
     *
     * @param settings returns additional node settings, with JSON values, once the servers run
     * @param options additional options for each server
     */
    static SoakEnvironment open(
            Sandbox sandbox,
            ServerDistribution distribution,
            int replicas,
            Function<SandboxTopology, Map<String, String>> settings,
            List<String> options,
            Duration writeInterval) {
        SandboxTopology servers = sandbox.topology(distribution)
                .with("read-only=ON")
                .with(options.toArray(String[]::new))
                .behindStallableLinks()
                .replicas(replicas)
                .start();
        servers.primary().execute("SET GLOBAL read_only = OFF");
        SoakEnvironment environment = new SoakEnvironment(sandbox, servers, settings, writeInterval);
        try {
            environment.awaitAllHealthy();
        } catch (AssertionError e) {
            try (environment) {
                throw new AssertionError(
                        e.getMessage() + "\n" + environment.nodes.timeline(0) + environment.serverLogs(), e);
            }
        }
        return environment;
    }

    List<SandboxServer> servers() {
        return servers.servers();
    }

    /** The primary as of the last time that the cluster was healthy. */
    SandboxServer primary() {
        return primary;
    }

    List<SandboxServer> replicas() {
        return servers().stream().filter(server -> !server.equals(primary)).toList();
    }

    Application application() {
        return application;
    }

    SoakNodes nodes() {
        return nodes;
    }

    GtidHistories gtidHistories() {
        return gtidHistories;
    }

    /** Started when a round first needs it. */
    SecondSource secondSource() {
        SecondSource source = secondSource;
        if (source == null) {
            source = new SecondSource(sandbox.start(primary.distribution()));
            secondSource = source;
        }
        return source;
    }

    // ---- server faults

    /** See {@link Circumstance#PROXY}. */
    void setBehindProxies(boolean isEnabled) {
        isBehindProxies = isEnabled;
    }

    void kill(SandboxServer server) {
        server.kill();
        if (!isBehindProxies) {
            link(server).cut();
        }
        recordFault(server);
    }

    /** Suspends the server's process. */
    void hang(SandboxServer server) {
        server.pause();
        recordFault(server);
    }

    /** Closes all connections to the server and refuses new ones. */
    void partition(SandboxServer server) {
        link(server).cut();
        recordFault(server);
    }

    /** Holds back all network traffic of the server. */
    void stall(SandboxServer server) {
        link(server).stall();
        recordFault(server);
    }

    static StallableLink link(SandboxServer server) {
        return server.link().orElseThrow();
    }

    private void recordFault(SandboxServer server) {
        faultedServers.add(server);
        unreachableServers.add(server);
        TopologyCheck.of(reachableServers())
                .entries()
                .forEach(entry -> receivedGtids.put(entry.server(), entry.received()));
    }

    void recordLostTransactions(SandboxServer server) {
        serversWithLostTransactions.add(server);
    }

    /** Whether the server restarted without transactions that it had written as the primary. */
    boolean hasLostTransactions(SandboxServer server) {
        return serversWithLostTransactions.contains(server);
    }

    /** Records that the server is reachable again without a repair. */
    void markReachable(SandboxServer server) {
        unreachableServers.remove(server);
    }

    /** The servers that had a fault, in order, including those that are reachable again. */
    Set<SandboxServer> faultedServers() {
        return faultedServers;
    }

    List<SandboxServer> reachableServers() {
        return servers().stream()
                .filter(server -> !unreachableServers.contains(server))
                .toList();
    }

    /** The GTIDs that this server had received when the latest fault was injected into another server. */
    GtidSet receivedGtids(SandboxServer server) {
        return receivedGtids.getOrDefault(server, NO_GTIDS);
    }

    /** The end of each server's error log, for the report of a failed round. */
    String serverLogs() {
        return servers().stream()
                .map(server ->
                        "\n--- " + server + (server.isRunning() ? ", running\n" : ", not running\n") + server.logTail())
                .collect(Collectors.joining());
    }

    // ---- waiting

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }

    static void await(String description, BooleanSupplier condition) {
        require(eventually(condition), "timed out after " + TIMEOUT.toSeconds() + " s waiting until " + description);
    }

    static boolean eventually(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            sleep(POLL_INTERVAL);
        }
        return true;
    }

    static void sleep(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        for (long remainingNanos = duration.toNanos(); remainingNanos > 0; remainingNanos = end - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
    }

    /** Waits for the first row that is sent after this call and that this server acknowledges. */
    Acknowledgement awaitWrite(SandboxServer server) {
        long now = System.nanoTime();
        Supplier<Optional<Acknowledgement>> nextAcknowledgement = () -> application.acknowledgedSince(now).stream()
                .filter(row -> row.server().equals(server) && row.sentAt() - now > 0)
                .findFirst();
        await(server + " commits a row", () -> nextAcknowledgement.get().isPresent());
        return nextAcknowledgement.get().orElseThrow();
    }

    /** Waits until these replicas have applied what the primary has now. */
    void awaitCaughtUp(List<SandboxServer> replicas) {
        replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, TIMEOUT.dividedBy(2)));
    }

    /** Makes the leader probe the primary and then every replica now, instead of at its next poll. */
    void probeAll() {
        Stream.concat(Stream.of(primary), replicas().stream())
                .forEach(server -> await("the leader can probe " + server, () -> nodes.probe(server.key())));
    }

    /**
     * Waits until the server has been up for a few seconds. Uptime has a resolution of one second, so if a
     * setting were changed just after a restart, the nodes would conclude that the restart had reset it.
     */
    void awaitMinimumUptime(SandboxServer server) {
        await("the uptime of " + server + " is long enough", () -> uptimeSeconds(server) > MINIMUM_UPTIME_SECONDS);
        probeAll();
    }

    private static long uptimeSeconds(SandboxServer server) {
        return Long.parseLong(
                server.queryColumn("SHOW GLOBAL STATUS LIKE 'Uptime'", "Value").orElseThrow());
    }

    void awaitAllHealthy() {
        await(
                "every node sees " + primary + " with all its replicas",
                () -> nodes.allNodesSeeHealthyCluster(primary.key(), replicas().size()));
    }

    /** Records the new primary, waits until the leader sees all its replicas, and clears the recorded faults. */
    void awaitHealthyWithPrimary(SandboxServer newPrimary) {
        primary = newPrimary;
        await("the leader sees " + primary + " with all its replicas", () -> {
            probeAll();
            return nodes.leaderSeesHealthyCluster(primary.key(), replicas().size());
        });
        faultedServers.clear();
        serversWithLostTransactions.clear();
        unreachableServers.clear();
        receivedGtids.clear();
    }

    @Override
    public void close() {
        application.close();
        nodes.close();
        servers.close();
        Optional.ofNullable(secondSource).ifPresent(SecondSource::close);
    }
}
