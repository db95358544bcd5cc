package io.quorate.story;

import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.RollCall;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.StallableLink;
import io.quorate.story.Application.Acknowledgement;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A primary with its replicas, all behind links, an application that writes, and a group that watches. Servers are
 * struck in several ways; the scene remembers which cannot be reached any more, until {@link Repair} has seen to them.
 */
final class Scene implements AutoCloseable {

    /** Long enough for a busy machine; nothing here should take a tenth of it. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A replication account that requires TLS. */
    static final String TLS_ACCOUNT = "repl_tls";

    /** Names the replication account of the round, for {@code ReplicationCredentialsQuery}. */
    static final String CREDENTIALS = "story.replication";

    private static final int AMBIGUOUS_UPTIME_SECONDS = 4;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final GtidSet NOTHING = GtidSet.parse("");

    private final Sandbox sandbox;
    private final SandboxTopology servers;
    private final Application application;
    private final Watchers watchers;
    private final Set<SandboxServer> struck = new LinkedHashSet<>();
    private final Set<SandboxServer> gone = ConcurrentHashMap.newKeySet();
    private final Set<SandboxServer> withoutTail = new LinkedHashSet<>();
    private final Transactions transactions = new Transactions();
    private volatile SandboxServer primary;
    private volatile @Nullable SecondSource secondSource;
    private boolean isBehindProxies;

    /** What each server had received when another one was struck. */
    private final Map<SandboxServer, GtidSet> received = new HashMap<>();

    private Scene(Sandbox sandbox, SandboxTopology servers, Map<String, String> settings, Duration betweenRows) {
        this.sandbox = sandbox;
        this.servers = servers;
        this.primary = servers.primary();
        Application.prepare(primary);
        primary.execute(
                "CREATE USER " + TLS_ACCOUNT + " IDENTIFIED BY '" + TLS_ACCOUNT + "' REQUIRE SSL",
                "GRANT REPLICATION SLAVE ON *.* TO " + TLS_ACCOUNT,
                "CREATE TABLE " + CREDENTIALS + " (account VARCHAR(32) PRIMARY KEY)",
                "INSERT INTO " + CREDENTIALS + " VALUES ('repl')",
                "GRANT SELECT ON " + CREDENTIALS + " TO quorate");
        servers.awaitCaughtUp(PATIENCE);
        this.watchers = new Watchers(List.of(servers.replicas().get(0).key()), settings);
        this.application = Application.over(servers.servers(), betweenRows);
    }

    /**
     * Starts everything, and returns when every node sees all servers well. Each server starts closed for writes, as the
     * manual advises: a former primary that comes back takes none.
     *
     * @param settings further ones of the nodes, as JSON
     * @param options further ones of each server
     */
    static Scene open(
            Sandbox sandbox,
            ServerDistribution distribution,
            int replicas,
            Map<String, String> settings,
            List<String> options,
            Duration betweenRows) {
        SandboxTopology servers = sandbox.topology(distribution)
                .with("read-only=ON")
                .with(options.toArray(String[]::new))
                .behindLinks()
                .replicas(replicas)
                .start();
        servers.primary().execute("SET GLOBAL read_only = OFF");
        Scene scene = new Scene(sandbox, servers, settings, betweenRows);
        try {
            scene.awaitAllWell();
        } catch (AssertionError e) {
            try (scene) {
                throw new AssertionError(e.getMessage() + "\n" + scene.watchers.timeline(0) + scene.serverLogs(), e);
            }
        }
        return scene;
    }

    List<SandboxServer> servers() {
        return servers.servers();
    }

    /** Who took writes when all was well. */
    SandboxServer primary() {
        return primary;
    }

    List<SandboxServer> replicas() {
        return servers().stream().filter(server -> server != primary).toList();
    }

    Application application() {
        return application;
    }

    Watchers watchers() {
        return watchers;
    }

    Transactions transactions() {
        return transactions;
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

    // ---- what happens to servers

    /** See {@link Circumstance#PROXY}. */
    void setBehindProxies(boolean isSo) {
        isBehindProxies = isSo;
    }

    void kill(SandboxServer server) {
        server.kill();
        if (!isBehindProxies) {
            link(server).cut();
        }
        noteStruck(server);
    }

    /** It hangs: its process is stopped. */
    void hang(SandboxServer server) {
        server.pause();
        noteStruck(server);
    }

    /** All its connections break and it accepts none. */
    void cutOff(SandboxServer server) {
        link(server).cut();
        noteStruck(server);
    }

    /** Its network swallows everything. */
    void stall(SandboxServer server) {
        link(server).stall();
        noteStruck(server);
    }

    static StallableLink link(SandboxServer server) {
        return server.link().orElseThrow();
    }

    private void noteStruck(SandboxServer server) {
        struck.add(server);
        gone.add(server);
        RollCall.of(reachable()).entries().forEach(entry -> received.put(entry.server(), entry.received()));
    }

    void noteLostTail(SandboxServer server) {
        withoutTail.add(server);
    }

    /** Whether the server restarted without transactions that it had written as the primary. */
    boolean hasLostItsTail(SandboxServer server) {
        return withoutTail.contains(server);
    }

    /** It can be reached again, before anybody repaired it. */
    void isBack(SandboxServer server) {
        gone.remove(server);
    }

    /** Whom something happened to, in that order, whether or not it is back. */
    Set<SandboxServer> struck() {
        return struck;
    }

    List<SandboxServer> reachable() {
        return servers().stream().filter(server -> !gone.contains(server)).toList();
    }

    /** What this server had received when the last other one was struck. */
    GtidSet received(SandboxServer server) {
        return received.getOrDefault(server, NOTHING);
    }

    /** The end of each server's error log, for the report of a failed round. */
    String serverLogs() {
        return servers().stream()
                .map(server ->
                        "\n--- " + server + (server.isRunning() ? ", running\n" : ", not running\n") + server.logTail())
                .collect(Collectors.joining());
    }

    // ---- waiting

    static void require(boolean isSo, String otherwise) {
        if (!isSo) {
            throw new AssertionError(otherwise);
        }
    }

    static void await(String what, BooleanSupplier condition) {
        require(eventually(condition), "timed out after " + PATIENCE.toSeconds() + " s waiting until " + what);
    }

    static boolean eventually(BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            sleep(POLL);
        }
        return true;
    }

    static void sleep(Duration length) {
        long end = System.nanoTime() + length.toNanos();
        for (long left = length.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /** The first row that is sent from now on and that this server acknowledges. */
    Acknowledgement awaitWrite(SandboxServer server) {
        long now = System.nanoTime();
        Supplier<Optional<Acknowledgement>> next = () -> application.since(now).stream()
                .filter(row -> row.by() == server && row.sentAt() - now > 0)
                .findFirst();
        await(server + " commits a row", () -> next.get().isPresent());
        return next.get().orElseThrow();
    }

    /** Waits until these replicas have applied what the primary has now. */
    void awaitCaughtUp(List<SandboxServer> replicas) {
        replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, PATIENCE.dividedBy(2)));
    }

    /** Has the leader probe the primary and then every replica now, which saves waiting for its next poll. */
    void probeAll() {
        Stream.concat(Stream.of(primary), replicas().stream())
                .forEach(server -> await("the leader can probe " + server, () -> watchers.probe(server.key())));
    }

    /** Uptime has whole seconds, so the nodes take a change in a server's first seconds for a setting that its restart lost. */
    void awaitStartIsPast(SandboxServer server) {
        await("the uptime of " + server + " is unambiguous", () -> uptimeSeconds(server) > AMBIGUOUS_UPTIME_SECONDS);
        probeAll();
    }

    private static long uptimeSeconds(SandboxServer server) {
        return Long.parseLong(
                server.queryColumn("SHOW GLOBAL STATUS LIKE 'Uptime'", "Value").orElseThrow());
    }

    void awaitAllWell() {
        await(
                "every node sees " + primary + " with all its replicas",
                () -> watchers.allSee(primary.key(), replicas().size()));
    }

    /** All is repaired, and this server has the role now. */
    void settle(SandboxServer newPrimary) {
        primary = newPrimary;
        await("the leader sees " + primary + " with all its replicas", () -> {
            probeAll();
            return watchers.leaderSees(primary.key(), replicas().size());
        });
        struck.clear();
        withoutTail.clear();
        gone.clear();
        received.clear();
    }

    @Override
    public void close() {
        application.close();
        watchers.close();
        servers.close();
        Optional.ofNullable(secondSource).ifPresent(SecondSource::close);
    }
}
