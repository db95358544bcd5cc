package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The node processes of one cluster. They are killed by {@link #close}, or by a shutdown hook if the JVM exits first.
 */
public final class QuorateCluster implements AutoCloseable {

    /** Generous, because JVMs that start together on a busy machine are slow. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

    private static final long MIN_POLL_NANOS = Duration.ofMillis(10).toNanos();
    private static final long MAX_POLL_NANOS = Duration.ofMillis(200).toNanos();

    private final Path folder;
    private final List<ClusterNode> nodes;
    private final Thread shutdownHook = new Thread(this::killAll, "kill-nodes");

    /** @param folder the nodes' parent folder, which {@link #close} deletes */
    QuorateCluster(Path folder, List<ClusterNode> nodes) {
        this.folder = folder;
        this.nodes = List.copyOf(nodes);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Configures one node on each host of the network, without starting any. */
    public static QuorateCluster of(Network network, NodeOptions options) {
        return of(
                network,
                options,
                network.nodeHosts().stream().map(NodeHost::peerAddress).toList(),
                Map.of());
    }

    /**
     * Configures one node on each host of the network, without starting any.
     *
     * @param advertisedAddresses the addresses at which the nodes reach each other, which may differ from their listen
     *     addresses
     * @param dataFolders data directories by node number, for nodes that should not use the default
     */
    public static QuorateCluster of(
            Network network, NodeOptions options, List<String> advertisedAddresses, Map<Integer, Path> dataFolders) {
        try {
            Path folder = Files.createTempDirectory("quorate-cluster");
            List<ClusterNode> nodes = new ArrayList<>();
            for (int i = 0; i < network.nodeHosts().size(); i++) {
                Path nodeFolder = Files.createDirectories(folder.resolve("node" + i));
                nodes.add(configureNode(
                        network,
                        options,
                        i,
                        advertisedAddresses,
                        nodeFolder,
                        dataFolders.getOrDefault(i, nodeFolder.resolve("data"))));
            }
            return new QuorateCluster(folder, nodes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the nodes' folder: " + e.getMessage(), e);
        }
    }

    private static ClusterNode configureNode(
            Network network,
            NodeOptions options,
            int number,
            List<String> advertisedAddresses,
            Path nodeFolder,
            Path dataFolder) {
        NodeHost nodeHost = network.nodeHosts().get(number);
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("BackendDB", NodeConfigFile.jsonString("sqlite"));
        settings.put(
                "SQLite3DataFile",
                NodeConfigFile.jsonString(dataFolder.resolve("quorate.db").toString()));
        String listenHost = nodeHost.peerAddress().equals(nodeHost.clientAddress()) ? nodeHost.peerAddress() : "";
        settings.put("ListenAddress", NodeConfigFile.jsonString(listenHost + ":" + network.httpPort()));
        settings.put(
                "HTTPAdvertise",
                NodeConfigFile.jsonString("http://" + nodeHost.peerAddress() + ":" + network.httpPort()));
        settings.put("AuthenticationMethod", NodeConfigFile.jsonString("none"));
        settings.put("UseSSL", "false");
        settings.put("RaftTLSEnabled", "false");
        settings.put("RaftEnabled", "true");
        settings.put(
                "RaftDataDir",
                NodeConfigFile.jsonString(dataFolder.resolve("raft").toString()));
        settings.put("DefaultRaftPort", Integer.toString(network.raftPort()));
        settings.put("RaftBind", NodeConfigFile.jsonString(nodeHost.peerAddress()));
        settings.put("RaftAdvertise", NodeConfigFile.jsonString(advertisedAddresses.get(number)));
        settings.put("RaftNodes", NodeConfigFile.jsonArray(advertisedAddresses));
        settings.putAll(options.settings());
        NodeConfigFile file = new NodeConfigFile(nodeFolder.resolve("quorate.conf.json"), settings);
        List<String> command = new ArrayList<>(nodeHost.commandPrefix());
        command.addAll(options.launchCommand());
        command.addAll(List.of("server", "--config", file.path().toString()));
        return new ClusterNode(
                number,
                nodeFolder,
                dataFolder,
                Optional.of(file),
                command,
                new InetSocketAddress(nodeHost.clientAddress(), network.httpPort()),
                advertisedAddresses.get(number));
    }

    /** Starts all nodes, and waits until there is a leader and all are healthy. */
    public QuorateCluster start() {
        return start(nodes);
    }

    /** Starts the given nodes, and waits until one of them leads and all of them are healthy. */
    QuorateCluster start(List<ClusterNode> subset) {
        subset.forEach(ClusterNode::start);
        awaitHealthy(subset);
        return this;
    }

    public List<ClusterNode> nodes() {
        return nodes;
    }

    public ClusterNode node(int number) {
        return nodes.get(number);
    }

    public List<ClusterNode> others(ClusterNode... excluded) {
        return nodes.stream().filter(node -> !List.of(excluded).contains(node)).toList();
    }

    public Optional<ClusterNode> currentLeader() {
        return nodes.stream().filter(ClusterNode::isLeader).findFirst();
    }

    /** Waits for a leader. */
    public ClusterNode leader() {
        return awaitLeaderAmong(nodes);
    }

    /** Waits until one of the given nodes leads. */
    public ClusterNode awaitLeaderAmong(List<ClusterNode> subset) {
        List<ClusterNode> foundLeaders = new ArrayList<>();
        await("one of " + subset + " leads", () -> {
            subset.stream().filter(ClusterNode::isLeader).findFirst().ifPresent(foundLeaders::add);
            return !foundLeaders.isEmpty();
        });
        return foundLeaders.get(0);
    }

    /** The leader's term. */
    public long term() {
        return Long.parseLong(RaftStats.term(leader()));
    }

    /**
     * Tolerates one election, which a busy machine can cause. A disruptive node still fails this check, because it
     * causes repeated elections or rejoins with a much higher term.
     */
    void assertAtMostOneElectionSince(long term) {
        assertThat(term())
                .as("current term, compared with the earlier term " + term)
                .isBetween(term, term + 1);
    }

    public ClusterNode anyFollower() {
        return others(leader()).get(0);
    }

    /** Waits until there is a leader and all nodes are healthy. */
    public void awaitHealthy() {
        awaitHealthy(nodes);
    }

    /** Waits until one of the given nodes leads and all of them are healthy. */
    void awaitHealthy(List<ClusterNode> subset) {
        await("one of " + subset + " leads", () -> subset.stream().anyMatch(this::isLeader));
        await(subset + " are healthy", () -> subset.stream().allMatch(this::isHealthy));
    }

    private boolean isLeader(ClusterNode node) {
        requireRunning(node);
        return node.isLeader();
    }

    private boolean isHealthy(ClusterNode node) {
        requireRunning(node);
        return node.isHealthy();
    }

    /** Fails early, because an exited node never becomes healthy. */
    private void requireRunning(ClusterNode node) {
        if (!node.isRunning()) {
            throw new AssertionError(node + " is not running\n" + logTails());
        }
    }

    /** Waits for the condition. A timeout reports the last lines of every node's output. */
    public void await(String description, BooleanSupplier condition) {
        await(description, DEFAULT_TIMEOUT, condition);
    }

    public void await(String description, Duration timeout, BooleanSupplier condition) {
        long start = System.nanoTime();
        long deadline = start + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out after " + timeout.toSeconds() + " s waiting until " + description
                        + "\n" + logTails());
            }
            // Polls take CPU time from the nodes, so a long wait polls less often, and ends at most 5% late.
            LockSupport.parkNanos(Math.max(MIN_POLL_NANOS, Math.min(MAX_POLL_NANOS, (System.nanoTime() - start) / 20)));
        }
    }

    public String logTails() {
        return nodes.stream()
                .map(node -> "--- " + node + ", " + node.describeState() + "\n" + lastLines(node.logOutput()))
                .collect(Collectors.joining("\n"));
    }

    private static String lastLines(String text) {
        List<String> lines = text.lines().toList();
        return IntStream.range(Math.max(0, lines.size() - 25), lines.size())
                .mapToObj(lines::get)
                .collect(Collectors.joining("\n"));
    }

    private void killAll() {
        nodes.forEach(ClusterNode::killIfRunning);
    }

    /** Kills all nodes and deletes their data. */
    @Override
    public void close() {
        killAll();
        nodes.forEach(node -> Folders.deleteContents(node.dataFolder()));
        Folders.delete(folder);
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // The shutdown hook runs anyway.
        }
    }
}
