package io.quorate.sim;

import static java.util.stream.Collectors.joining;

import io.quorate.base.concurrent.Tasks;
import io.quorate.config.Configuration;
import io.quorate.config.StatedValues;
import io.quorate.config.WarmUpConfiguration;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimNetwork;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Three nodes, clusters of servers and their clients, under simulated time. A script adds servers, calls
 * {@link #start}, injects {@link #faults} and waits for their results. The {@link Invariant invariants} are checked
 * throughout.
 *
 * <pre>{@code
 * Simulation.run(sim -> {
 *     sim.addCluster("db1", "db2", "db3");
 *     sim.start();
 *     sim.setPromotionRule("db3", PromotionRule.PREFER);
 *     sim.faults().kill("db1");
 *     assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
 * });
 * }</pre>
 */
public final class Simulation {

    private static final List<String> NODES = List.of("node1", "node2", "node3");
    private static final List<String> DATA_CENTERS = List.of("east", "west", "north");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

    /** The defaults, with automatic failover of primaries. */
    private static final Configuration CONFIGURATION =
            StatedValues.with(WarmUpConfiguration.create(), RecoveryKeys.FAILURE_AGREEMENT, "leader");

    /**
     * What a simulation did.
     *
     * @param failure a violated invariant, or an exception of the script
     */
    record Result(long seed, Optional<Throwable> failure, Trace trace, Set<Enum<?>> coverage) {
        String describeFailure() {
            return "Seed " + seed + " failed: " + failure.orElseThrow() + "\n" + String.join("\n", trace.lines());
        }
    }

    private final EventLoop loop;
    private final SimNetwork network;
    private final SimRaft raft;
    private final SimPeers peers;
    private final Faults faults;
    private final SimHooks hooks;
    private final SimProxies proxies;
    private final Invariants invariants;
    private final Map<String, SimNode> nodes = new TreeMap<>();
    private final CheckedCluster defaultCluster = new CheckedCluster(this, "db");
    private final Map<String, CheckedCluster> separateClustersByHost = new HashMap<>();
    private final Set<String> spareHosts = new HashSet<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final Set<Enum<?>> coverage = new HashSet<>();
    private final List<Consumer<Statement>> statementWatchers = new ArrayList<>();
    private Configuration configuration = CONFIGURATION;
    private Flavor flavor = Flavor.MYSQL;
    private Optional<Path> dataDirectory = Optional.empty();
    private int awaitedRecoveryCount;

    /** Added to the faults of every incident, to find rare combinations sooner. */
    int addedFaults;

    private int largeFleetSize = Supervisors.LARGE_FLEET_SIZE;

    final long seed;

    private Simulation(EventLoop loop, long seed) {
        this.seed = seed;
        this.loop = loop;
        this.network = new SimNetwork(loop.environmentTasks(), seed);
        this.raft = new SimRaft(loop, NODES.size());
        this.peers = new SimPeers(raft);
        this.faults = new Faults(this, loop);
        this.hooks = new SimHooks(loop.trace(), faults::countStepAndInjectDueFaults);
        this.proxies = new SimProxies(this, loop);
        raft.listen(new LogRecorder(this, loop.trace()));
        this.invariants = new Invariants(this, loop);
        network.onStatement(this::beforeStatement);
        network.onLateStatement(statement -> {
            loop.trace().add(statement.node(), () -> statement.server().name() + "> " + statement.text() + " (late)");
            invariants.checkLateStatement(statement);
        });
        network.onEvent(event -> loop.trace().add("mysql", event));
    }

    /** Runs a script with a fixed seed. A failure includes the trace. */
    public static void run(Consumer<Simulation> script) {
        run(1, script);
    }

    public static void run(long seed, Consumer<Simulation> script) {
        Result result = execute(seed, script);
        if (result.failure().isPresent()) {
            throw new AssertionError(result.describeFailure(), result.failure().get());
        }
    }

    static Result execute(long seed, Consumer<Simulation> script) {
        try (EventLoop loop = new EventLoop(seed)) {
            Simulation simulation = new Simulation(loop, seed);
            Optional<Throwable> failure = Optional.empty();
            try {
                script.accept(simulation);
                loop.throwIfFailed();
            } catch (AssertionError | RuntimeException e) {
                failure = Optional.of(e);
            }
            return new Result(seed, failure, loop.trace(), simulation.coverage);
        }
    }

    private StatementOutcome beforeStatement(Statement statement) {
        if (loop.currentProcess().isCrashed()) {
            throw new EventLoop.Crash();
        }
        int process = statement.server().incarnation();
        StatementOutcome statementOutcome = faults.applyStatementTriggers(statement);
        loop.trace().add(statement.node(), () -> statement.server().name() + "> " + statement.text());
        statementWatchers.forEach(watcher -> watcher.accept(statement));
        // A fault may just have ended the process, and the statement with it.
        invariants.checkBeforeStatement(
                statement,
                statement.server().incarnation() == process ? statementOutcome : StatementOutcome.LOSE_REQUEST);
        return statementOutcome;
    }

    // Before the start

    /** Sets the flavor of the servers that are added after this call. */
    public void setFlavor(Flavor newFlavor) {
        flavor = newFlavor;
    }

    /** Makes the nodes review healthy clusters in batches and less often. */
    void superviseAsLargeFleet() {
        traceSetup("the fleet counts as large");
        largeFleetSize = 1;
    }

    /** Lets the nodes fence a primary in an isolated data center. They store those fences in the directory. */
    void guardIsolation(Path directory) {
        dataDirectory = Optional.of(directory);
    }

    static String dataCenterOf(String node) {
        return DATA_CENTERS.get(NODES.indexOf(node));
    }

    public <T> void configure(Key<T> key, T value) {
        loop.trace().add("setup", key.name() + " = " + value);
        configuration = StatedValues.with(configuration, key, value);
    }

    /** Adds a primary and its direct replicas. */
    public void addCluster(String primary, String... replicas) {
        network.addServer(primary, flavor);
        loop.trace().add("setup", primary + " is the " + flavor + " primary");
        List.of(replicas).forEach(replica -> addReplica(replica, primary));
    }

    /** Adds a cluster that has nothing to do with the others. The invariants apply to each cluster. */
    public void addSeparateCluster(String primary, String... replicas) {
        separateClustersByHost.put(primary, new CheckedCluster(this, primary));
        addCluster(primary, replicas);
    }

    /** Adds an empty, writable server. The server joins a cluster once it gets a source. */
    SimServer addSpareServer(String host) {
        spareHosts.add(host);
        separateClustersByHost.put(host, new CheckedCluster(this, host));
        SimServer server = network.addServer(host, flavor);
        checkedCluster(server).markTampered(server);
        return server;
    }

    private void addToCluster(SimServer server, CheckedCluster cluster) {
        separateClustersByHost.put(server.name(), cluster);
    }

    /** Whether the server has yet to join a cluster. */
    boolean isSpare(SimServer server) {
        return spareHosts.contains(server.name());
    }

    CheckedCluster checkedCluster(SimServer server) {
        if (spareHosts.contains(server.name())) {
            server.source().flatMap(network::find).ifPresent(source -> {
                spareHosts.remove(server.name());
                // The replicas that the spare server already has join the cluster with it.
                CheckedCluster ownCluster = separateClustersByHost.get(server.name());
                CheckedCluster joinedCluster = checkedCluster(source);
                separateClustersByHost.replaceAll((_, cluster) -> cluster == ownCluster ? joinedCluster : cluster);
            });
        }
        return separateClustersByHost.getOrDefault(server.name(), defaultCluster);
    }

    List<CheckedCluster> checkedClusters() {
        return servers().stream().map(this::checkedCluster).distinct().toList();
    }

    public SimServer addReplica(String host, String source) {
        SimServer replica = network.addServer(host, flavor);
        addToCluster(replica, checkedCluster(server(source)));
        replica.setReadOnly(true);
        replica.replicateFrom(server(source));
        loop.trace().add("setup", host + " replicates from " + source);
        return replica;
    }

    /** Adds a client that writes to any server that accepts writes, until {@link #settle}. */
    public SimClient addLoad(Duration interval) {
        SimClient client = network.addClient("client" + (clients.size() + 1));
        client.writeEvery(interval);
        clients.add(client);
        return client;
    }

    /** Starts the nodes, and returns once they have probed every server and the leader has recorded the cluster. */
    public void start() {
        loop.setServerCount(servers().size());
        NODES.forEach(this::startNode);
        commit(new FleetChange.Discover(
                new TreeSet<>(servers().stream().map(SimServer::key).toList())));
        await("the discovery of the cluster", () -> !state().clusters().byName().isEmpty());
    }

    void startNode(String name) {
        SimTasks tasks = loop.newProcess(name);
        nodes.put(
                name,
                new SimNode(
                        tasks,
                        network.gateways(name, tasks),
                        new SimNode.Environment(
                                loop, raft, peers, hooks, proxies, configuration, largeFleetSize, dataDirectory)));
    }

    // What an operator does

    /** Commits a change through the leader, such as a downtime or a tag. */
    public Outcome commit(Change change) {
        Outcome outcome = loop.environmentTasks().await(awaitLeader().log().propose(change));
        sleep(POLL_INTERVAL);
        return outcome;
    }

    /** Repeats the proposal until a leader has answered it. The change must be idempotent. */
    void commitPersistently(Change change) {
        boolean isAnswered = false;
        while (!isAnswered) {
            CompletableFuture<Outcome> outcome =
                    awaitLeader().log().propose(change).toCompletableFuture();
            isAnswered = clock().waitFor(outcome, Duration.ofSeconds(1)) && !outcome.isCompletedExceptionally();
            sleep(POLL_INTERVAL);
        }
    }

    /** Runs a second script beside the caller. That script may sleep and wait too. */
    CompletableFuture<Void> fork(String name, Runnable script) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        loop.newProcess(name).execute(() -> {
            script.run();
            end.complete(null);
        });
        return end;
    }

    public void setPromotionRule(String host, PromotionRule rule) {
        loop.trace().add("setup", host + " has the promotion rule " + rule);
        commit(new MetadataChange.RegisterCandidate(
                key(host), rule, loop.environmentTasks().instant()));
    }

    /** Starts a planned takeover in the server's cluster. The result stays incomplete if the node crashes. */
    public CompletableFuture<RecoveryOutcome> takeOver(String clusterMember, Optional<String> target) {
        SimNode leader = awaitLeader();
        ClusterView cluster = cluster(clusterMember);
        TakeoverCommand.Graceful command = new TakeoverCommand.Graceful(
                cluster.topology(),
                cluster.alias(),
                cluster.domain(),
                new TakeoverRequest(target.map(this::key), /* mayChooseTarget= */ true, /* startsOldPrimary= */ true),
                false,
                Optional.empty());
        loop.trace().add("admin", "takeover by " + target.orElse("any replica"));
        return leader.tasks().fork(() -> leader.controlPlane().takeovers().takeOver(command));
    }

    /** Starts {@code force-master-failover}, or {@code force-master-takeover} if there is a target. */
    public CompletableFuture<RecoveryOutcome> forceFailover(String clusterMember, Optional<String> target) {
        SimNode leader = awaitLeader();
        ClusterView cluster = cluster(clusterMember);
        String name = target.isPresent() ? "force-master-takeover" : "force-master-failover";
        TakeoverCommand.Forced command = new TakeoverCommand.Forced(
                cluster.topology(),
                cluster.alias(),
                cluster.domain(),
                target.map(this::key),
                name,
                false,
                Optional.empty());
        loop.trace().add("admin", name + " " + target.orElse(""));
        return leader.tasks().fork(() -> leader.controlPlane().takeovers().force(command));
    }

    /** Starts the {@code recover} command. */
    public CompletableFuture<RecoveryOutcome> recover(String failedHost, Optional<String> candidate) {
        loop.trace().add("admin", "recover " + failedHost);
        return awaitLeader()
                .controlPlane()
                .supervisors()
                .recover(key(failedHost), candidate.map(this::key), /* skipsHooks= */ false)
                .toCompletableFuture();
    }

    // Time

    public void sleep(Duration duration) {
        loop.environmentTasks().sleep(duration);
    }

    /** Returns whether the condition became true within the timeout. The condition must not block. */
    public boolean waitUntil(BooleanSupplier condition, Duration timeout) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        poll(condition, loop.now() + timeout.toNanos(), result);
        return loop.environmentTasks().await(result);
    }

    /** Runs inline, which saves two thread switches for each check. */
    private void poll(BooleanSupplier condition, long deadlineNanos, CompletableFuture<Boolean> result) {
        boolean isMet = condition.getAsBoolean();
        if (isMet || loop.now() >= deadlineNanos) {
            result.complete(isMet);
        } else {
            loop.environmentTasks().after(POLL_INTERVAL, () -> poll(condition, deadlineNanos, result));
        }
    }

    public void await(String description, BooleanSupplier condition) {
        if (!waitUntil(condition, WAIT_TIMEOUT)) {
            throw new AssertionError("Timed out waiting for " + description);
        }
    }

    public <T> T await(CompletableFuture<T> result) {
        await("a result", result::isDone);
        return loop.environmentTasks().await(result);
    }

    /** Waits until there is a new recovery and all recoveries have ended and run their hooks. Returns the latest. */
    public RecoveryRecord awaitRecovery() {
        await(
                "a recovery",
                () -> recoveries().size() > awaitedRecoveryCount
                        && recoveries().stream()
                                .noneMatch(recovery -> recovery.isRunning() || recovery.hasPendingHooks()));
        awaitedRecoveryCount = recoveries().size();
        return recoveries().get(awaitedRecoveryCount - 1);
    }

    public SimNode awaitLeader() {
        // The leader can fail between the poll that finds it and the return to this task.
        do {
            await("a leader", () -> leader().isPresent());
        } while (leader().isEmpty());
        return leader().orElseThrow();
    }

    /** Stops the clients, waits until the cluster is stable, and checks the invariants of the final state. */
    public void settle() {
        faults.cancelPendingFaults();
        invariants.awaitValidFinalState(() -> clients.forEach(SimClient::stop));
    }

    // What can be observed

    public Faults faults() {
        return faults;
    }

    public SimProxies proxies() {
        return proxies;
    }

    public SimHooks hooks() {
        return hooks;
    }

    public SimNetwork network() {
        return network;
    }

    public InstanceKey key(String host) {
        return new InstanceKey(host, InstanceKey.DEFAULT_PORT);
    }

    public SimServer server(String host) {
        return network.server(key(host));
    }

    public List<SimServer> servers() {
        return network.servers();
    }

    /** The current process of the node with this name; each restart creates a new one. */
    public SimNode node(String name) {
        return nodes.get(name);
    }

    public List<String> nodeNames() {
        return NODES;
    }

    /** The node that holds the lease. */
    public Optional<SimNode> leader() {
        return raft.leader()
                .map(nodes::get)
                .filter(node -> node.log().leadership().isLeader());
    }

    /** The server's cluster, as the leader sees it. */
    public ClusterView cluster(String host) {
        return awaitLeader().view().clusterOf(key(host)).orElseThrow();
    }

    public ReadinessSummary readiness(String host) {
        return awaitLeader().readiness(cluster(host));
    }

    /** The committed state. */
    public ReplicatedState state() {
        return raft.state();
    }

    /** The server's committed tags. */
    Map<String, String> tags(String host) {
        return state().tagsOf(key(host));
    }

    public List<RecoveryRecord> recoveries() {
        return state().recoveries().recoveries();
    }

    /** The recovery's timeline, one step per line. */
    public String timeline(RecoveryRecord recovery) {
        return state().recoveries().stepsOf(recovery.uid()).stream()
                .map(RecoveryStep::message)
                .collect(joining("\n"));
    }

    /** The trace so far, which includes the nodes' log messages. Expensive. */
    public List<String> trace() {
        return loop.trace().lines();
    }

    public Configuration configuration() {
        return configuration;
    }

    /** The simulated time, and timers for actions that do not block. */
    public SimTasks clock() {
        return loop.environmentTasks();
    }

    /** For product code that a script runs outside any node. Unlike those of {@link #clock}, these tasks may block. */
    public Tasks newProcess(String name) {
        return loop.newProcess(name);
    }

    SimRaft raft() {
        return raft;
    }

    Invariants invariants() {
        return invariants;
    }

    void traceSetup(String text) {
        loop.trace().add("setup", text);
    }

    /** The watcher is called before each statement takes effect, and must not block. */
    void watchStatements(Consumer<Statement> watcher) {
        statementWatchers.add(watcher);
    }

    /** Ends the simulation at the script's next wait. */
    void fail(InvariantViolation violation) {
        loop.fail(violation);
    }

    /** Adds a line to the trace that says what an operator does. */
    void traceOperator(String text) {
        loop.trace().add("admin", text);
    }

    boolean hasCovered(Enum<?> event) {
        return coverage.contains(event);
    }

    /** @param event a constant of one of the enums that {@code SimulationTest} requires the seeds to cover */
    void recordCoverage(Enum<?> event) {
        coverage.add(event);
    }
}
