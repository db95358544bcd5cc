package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.Sandbox;
import io.quorate.soak.NodeSoakServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of the node soak, each with its own network namespace, wall clock and disk, and the servers that they monitor.
 * It applies and undoes faults; {@link NodeSoakRound} checks the results. Not thread-safe.
 */
final class NodeSoakCluster implements AutoCloseable {

    private static final int DISK_MEGABYTES = 64;
    private static final int PADDING_BYTES = 16 * 1024;

    /** The prefix of the error message that a node prints when it exits. */
    private static final String EXIT_MESSAGE_PREFIX = "quorate: ";

    private final Deque<Runnable> cleanUps = new ArrayDeque<>();
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<FakeClock> clocks = new ArrayList<>();
    private final Set<Integer> paused = new HashSet<>();
    private final Set<Integer> beingReset = new HashSet<>();
    private final Map<Integer, Integer> logLengthAtStart = new HashMap<>();
    private final Path folder;
    private final NamespaceNetwork network;
    private final HostsFile hosts;
    private final NodeSoakServers servers;
    private final NodeGroup group;
    private final KeyWriters keys;

    /** Returns while the nodes are starting. */
    NodeSoakCluster(Sandbox sandbox, int size) {
        try {
            folder = temporaryFolder();
            cleanUps.push(() -> Folders.delete(folder));
            network = NamespaceNetwork.open(size);
            cleanUps.push(network::close);
            hosts = new HostsFile(folder);
            IntStream.range(0, size).forEach(this::addHost);
            servers = new NodeSoakServers(sandbox, network.hostAddress());
            cleanUps.push(servers::close);
            group = configureNodes(size);
            cleanUps.push(group::close);
            cleanUps.push(() -> disks.forEach(SmallDisk::thaw));
            group.nodes().forEach(this::start);
            keys = new KeyWriters(group);
            cleanUps.push(keys::close);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Why the soak cannot run on this machine; empty if it can. */
    static Optional<String> unavailable() {
        return NamespaceNetwork.firewallUnavailable()
                .or(SmallDisk::freezingUnavailable)
                .or(FakeClock::unavailable);
    }

    private static Path temporaryFolder() {
        try {
            return Files.createTempDirectory("quorate-node-soak");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the soak's folder: " + e.getMessage(), e);
        }
    }

    private static String name(int node) {
        return "node" + node + ".quorate.test";
    }

    private void addHost(int node) {
        hosts.set(name(node), network.address(node));
        SmallDisk disk = SmallDisk.mountFreezable(DISK_MEGABYTES);
        disks.add(disk);
        cleanUps.push(disk::close);
        FakeClock clock = new FakeClock(folder.resolve("clock" + node));
        clocks.add(clock);
        cleanUps.push(clock::close);
    }

    private NodeGroup configureNodes(int size) {
        NodeOptions options = NodeOptions.classes()
                .withJvm(hosts.jvmOption())
                .with("RaftBind", NodeFile.text("0.0.0.0"))
                .with("RaftSnapshotEntries", "500")
                .with("RaftKeepEntries", "100")
                .with("FailureAgreement", NodeFile.text("quorum"))
                .with("MySQLTopologyUser", NodeFile.text("quorate"))
                .with("MySQLTopologyPassword", NodeFile.text("quorate"))
                .with("MySQLHostnameResolveMethod", NodeFile.text("none"))
                .with("RecoverMasterClusterFilters", NodeFile.list(List.of("*")))
                .with("PreFailoverProcesses", NodeFile.list(List.of("true")))
                .with(
                        "DiscoverySeeds",
                        NodeFile.list(servers.all().stream()
                                .map(server -> server.key().toString())
                                .toList()));
        Map<Integer, Path> data = new HashMap<>();
        List<NodeHost> nodeHosts = new ArrayList<>();
        for (int node = 0; node < size; node++) {
            data.put(node, disks.get(node).folder().resolve("data"));
            NodeHost nodeHost = network.nodeHosts().get(node);
            List<String> prefix = Stream.concat(nodeHost.commandPrefix().stream(), clocks.get(node).prefix().stream())
                    .toList();
            nodeHosts.add(new NodeHost(nodeHost.peerAddress(), nodeHost.clientAddress(), prefix));
        }
        NodeGroup nodes = NodeGroup.of(
                new Hosts(nodeHosts, network.httpPort(), network.raftPort()),
                size == 3 ? options : options.with("ProbeAssignment", NodeFile.text("shared")),
                IntStream.range(0, size).mapToObj(NodeSoakCluster::name).toList(),
                data);
        nodes.nodes()
                .forEach(node -> node.file()
                        .set(
                                "HTTPAdvertise",
                                NodeFile.text("http://" + name(node.number()) + ":" + network.httpPort())));
        return nodes;
    }

    /** The namespaces, with each node's clock added to its command prefix. */
    private record Hosts(List<NodeHost> nodeHosts, int httpPort, int raftPort) implements Network {
        @Override
        public void close() {}
    }

    NamespaceNetwork network() {
        return network;
    }

    NodeSoakServers servers() {
        return servers;
    }

    NodeGroup group() {
        return group;
    }

    KeyWriters keys() {
        return keys;
    }

    List<Integer> peersOf(Integer... excluded) {
        return group.nodes().stream()
                .map(ClusterNode::number)
                .filter(node -> !List.of(excluded).contains(node))
                .toList();
    }

    void start(ClusterNode node) {
        logLengthAtStart.put(node.number(), node.logOutput().length());
        node.start();
    }

    /** The reason that an exited node printed. Fails if the node printed none, or exited with status 0. */
    String exitReason(ClusterNode node) {
        assertThat(node.process().exitValue()).as("exit status of %s", node).isNotZero();
        return node.logOutput()
                .substring(logLengthAtStart.getOrDefault(node.number(), 0))
                .lines()
                .filter(line -> line.startsWith(EXIT_MESSAGE_PREFIX))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new AssertionError(node + " " + node.state() + " and printed no reason"));
    }

    /** Fails if the node has already exited without printing a reason. */
    private void restart(int number, Runnable whileStopped) {
        ClusterNode node = group.node(number);
        if (!node.isRunning()) {
            exitReason(node);
        }
        node.kill();
        whileStopped.run();
        start(node);
    }

    void dropBothWays(int one, int other) {
        network.drop(one, other);
        network.drop(other, one);
    }

    void keepResetting(int node) {
        beingReset.add(node);
    }

    /** Aborts the connections of the nodes given to {@link #keepResetting}; returns how many. */
    long resetConnections() {
        return beingReset.stream().mapToLong(network::resetConnections).sum();
    }

    void changeAddress(int node) {
        hosts.set(name(node), network.changeAddress(node));
    }

    void move(int node) {
        String address = network.changeAddress(node);
        restart(node, () -> hosts.set(name(node), address));
    }

    void pause(int node) {
        if (group.node(node).isRunning()) {
            group.node(node).pause();
            paused.add(node);
        }
    }

    /** The step lasts until {@link #resetClocks}. */
    void stepClock(int node, Duration step) {
        clocks.get(node).set(clockOffset(node).plus(step));
    }

    Duration clockOffset(int node) {
        return clocks.get(node).offset();
    }

    void resetClocks() {
        clocks.forEach(clock -> clock.set(Duration.ZERO));
    }

    void fillDisk(int node) {
        disks.get(node).fill();
        keys.setPadding(PADDING_BYTES);
    }

    void freezeDisk(int node) {
        disks.get(node).freeze();
    }

    void wipe(int node) {
        restart(node, group.node(node)::wipe);
    }

    /** Copies the running node's files at one instant, as a volume snapshot does. */
    void takeSnapshot(int node) {
        Folders.delete(snapshot(node));
        disks.get(node).freeze();
        try {
            copy(group.node(node).data(), snapshot(node));
        } finally {
            disks.get(node).thaw();
        }
    }

    void restoreSnapshot(int node) {
        restart(node, () -> {
            group.node(node).wipe();
            copy(snapshot(node), group.node(node).data());
        });
    }

    private Path snapshot(int node) {
        return folder.resolve("snapshot" + node);
    }

    private static void copy(Path from, Path to) {
        Commands.run("cp", "-aT", from.toString(), to.toString());
    }

    /** Addresses and clocks stay as they are. */
    void endFaults() {
        keys.setPadding(0);
        beingReset.clear();
        network.removeRules();
        disks.forEach(SmallDisk::thaw);
        disks.forEach(SmallDisk::free);
        paused.forEach(node -> group.node(node).resume());
        paused.clear();
    }

    @Override
    public void close() {
        if (!cleanUps.isEmpty()) {
            try {
                cleanUps.pop().run();
            } finally {
                close();
            }
        }
    }
}
