package io.quorate.sim.server;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The simulated servers, their clients, and the links between them and Quorate's nodes. */
public final class SimNetwork {

    private record Link(String from, String to) {}

    final ModelEventQueue eventQueue;
    final RandomGenerator random;
    private final long seed;
    private final long startedAt;
    private final Map<InstanceKey, SimServer> servers = new LinkedHashMap<>();
    private final Map<InstanceKey, Supplier<Optional<SimServer>>> proxies = new HashMap<>();
    private int proxyLoginError;
    private final Set<Link> cutLinks = new HashSet<>();
    private final List<Write> writes = new ArrayList<>();
    private final List<String> unmodelledCalls = new ArrayList<>();
    private long minLatencyNanos = 100_000;
    private long maxLatencyNanos = 500_000;
    private StatementListener listener = statement -> StatementOutcome.EXECUTE;
    private Consumer<Statement> lateStatementListener = statement -> {};
    private @Nullable Consumer<String> trace;
    private int lastServerId;
    boolean areSessionsHidden;
    private @Nullable Duration statementDelay;

    private Duration statementTimeout = MySqlSettings.TimeLimits.DEFAULT.operationRead();

    Erasure.Listener erasureListener = new Erasure.Listener() {};
    Duration cloneTime = SimCloning.CLONE_TIME;

    /** @param tasks provides the clock and the timers; the timer callbacks never block */
    public SimNetwork(Tasks tasks, long seed) {
        this.eventQueue = new ModelEventQueue(tasks);
        this.random = new SplittableRandom(seed);
        this.seed = seed;
        this.startedAt = eventQueue.now();
    }

    /** Adds an empty, writable server on port 3306 that has been running for an hour. */
    public SimServer addServer(String host, Flavor flavor) {
        eventQueue.advance();
        InstanceKey key = new InstanceKey(host, InstanceKey.DEFAULT_PORT);
        if (servers.containsKey(key)) {
            throw new IllegalArgumentException(key + " already exists");
        }
        SimServer server = new SimServer(this, key, ++lastServerId, flavor);
        servers.put(key, server);
        return server;
    }

    /**
     * Removes the server for good, and gives its address to a new, empty and writable server.
     *
     * @param keepsServerId only for MariaDB, because the model derives a MySQL server's UUID from its ID
     */
    public SimServer replaceServer(SimServer oldServer, boolean keepsServerId) {
        if (keepsServerId && !oldServer.isMariaDb()) {
            throw new IllegalArgumentException("two MySQL servers cannot have the same server_id in the model");
        }
        oldServer.kill();
        SimServer server = oldServer.retire(keepsServerId ? oldServer.serverId : ++lastServerId);
        changeReachability(() -> servers.put(server.key(), server));
        return server;
    }

    /** In the order in which they were added. */
    public List<SimServer> servers() {
        return List.copyOf(servers.values());
    }

    public SimServer server(InstanceKey key) {
        return find(key).orElseThrow(() -> new IllegalArgumentException("There is no simulated server " + key));
    }

    public Optional<SimServer> find(InstanceKey key) {
        return Optional.ofNullable(servers.get(key));
    }

    public void addProxy(InstanceKey writerAddress, Supplier<Optional<SimServer>> reachedServer) {
        proxies.put(writerAddress, reachedServer);
    }

    /** Makes logins through a proxy fail with this error number; 0 lets them succeed. */
    public void setProxyLoginError(int errorNumber) {
        proxyLoginError = errorNumber;
    }

    void checkLoginAt(InstanceKey address) throws ServerException {
        if (proxyLoginError != 0 && proxies.containsKey(address)) {
            throw SqlErrors.toServerException(
                    address, new SQLException("login refused", "HY000", proxyLoginError), /* isPartial= */ false);
        }
    }

    /** The server at the address, or behind the proxy at the address. */
    Optional<SimServer> reachedAt(InstanceKey address) {
        return proxies.getOrDefault(address, () -> find(address)).get();
    }

    /** @param nodeTasks the tasks through which the node's calls block */
    public SimGateways gateways(String node, Tasks nodeTasks) {
        return new SimGateways(this, node, nodeTasks);
    }

    public SimClient addClient(String name) {
        return new SimClient(this, name);
    }

    /** Every write that a client or an administrator has attempted, in order. */
    public List<Write> writes() {
        eventQueue.advance();
        return List.copyOf(writes);
    }

    /** @param row the row's primary key, or null to generate a unique key */
    Write newWrite(SimServer server, @Nullable String client, @Nullable Long row) {
        long id = writes.size() + 1L;
        Write write = new Write(id, row == null ? id : row, server, client);
        writes.add(write);
        return write;
    }

    /** Silently drops all packets between two nodes, hosts or clients. */
    public void cut(String a, String b) {
        changeReachability(() -> {
            cutLinks.add(new Link(a, b));
            cutLinks.add(new Link(b, a));
        });
    }

    public void heal(String a, String b) {
        changeReachability(() -> {
            cutLinks.remove(new Link(a, b));
            cutLinks.remove(new Link(b, a));
        });
    }

    public void healAll() {
        changeReachability(cutLinks::clear);
    }

    public boolean isCut(String a, String b) {
        return !cutLinks.isEmpty() && cutLinks.contains(new Link(a, b));
    }

    /** Applies a change that may break or restore replication connections. */
    void changeReachability(Runnable change) {
        eventQueue.applyChange(() -> {
            change.run();
            servers.values().forEach(server -> server.channel.receiver.checkConnection());
        });
    }

    /** Sets the range of the one-way latency of all links. */
    public void setLatency(Duration min, Duration max) {
        eventQueue.advance();
        minLatencyNanos = min.toNanos();
        maxLatencyNanos = max.toNanos();
    }

    /** The latency depends on the seed, the time and the link, but not on the order of simultaneous calls. */
    long latency(int linkId) {
        return new SplittableRandom(seed + 1_000_003 * eventQueue.now() + linkId)
                .nextLong(minLatencyNanos, maxLatencyNanos + 1);
    }

    /** Sets how long a clone takes; {@link SimCloning#CLONE_TIME} by default. */
    public void setCloneTime(Duration time) {
        cloneTime = time;
    }

    /** {@code MySQLTopologyReadTimeoutSeconds}: how long a node waits for a statement that has no limit of its own. */
    public Duration statementTimeout() {
        return statementTimeout;
    }

    public void setStatementTimeout(Duration timeout) {
        statementTimeout = timeout;
    }

    /** Fixes the time for {@link StatementOutcome#DELAY}, which otherwise lies between 0.2 and 50 seconds. */
    public void setStatementDelay(Duration delay) {
        statementDelay = delay;
    }

    long nextStatementDelayNanos() {
        return statementDelay != null
                ? statementDelay.toNanos()
                : Duration.ofMillis(200L << random.nextInt(9)).toNanos();
    }

    /** Keeps a node from seeing that a call is lost, so that the call fails at its timeout and is not repeated. */
    public void hideSessions() {
        areSessionsHidden = true;
    }

    public void onErasure(Erasure.Listener newListener) {
        erasureListener = newListener;
    }

    /** Also tells this listener of each deletion, after the one of {@link #onErasure}. */
    public void watchErasures(Erasure.Listener watcher) {
        erasureListener = erasureListener.andThen(watcher);
    }

    public void onStatement(StatementListener newListener) {
        listener = newListener;
    }

    /**
     * Sets the listener for statements that the network has delayed, or that a hung server executes when it resumes. The
     * listener runs just before the statement takes effect, on any task, and must neither block nor throw.
     */
    public void onLateStatement(Consumer<Statement> newListener) {
        lateStatementListener = newListener;
    }

    void reportLateStatement(Statement statement) {
        lateStatementListener.accept(statement);
    }

    StatementOutcome outcomeOf(Statement statement) {
        return listener.beforeStatement(statement);
    }

    /** Sets the listener for server events. Events run lazily, so each line starts with the event's simulated time. */
    public void onEvent(Consumer<String> eventListener) {
        trace = eventListener;
    }

    void trace(SimServer server, String event) {
        if (trace != null) {
            trace.accept((eventQueue.now() - startedAt) / 1_000_000 + " ms " + server.name() + ": " + event);
        }
    }

    /** The calls that threw {@link UnmodelledCall}. They are recorded because a future may swallow the error. */
    public List<String> unmodelledCalls() {
        return List.copyOf(unmodelledCalls);
    }

    UnmodelledCall unmodelled(String call) {
        unmodelledCalls.add(call);
        return new UnmodelledCall("The simulated server does not model " + call);
    }
}
