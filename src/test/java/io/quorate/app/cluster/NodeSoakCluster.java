package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.soak.NodeSoakServers;
import io.quorate.demo.sandbox.Sandbox;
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
 * The nodes of the node soak test and the servers that they monitor. Each node has its own network namespace, wall
 * clock and disk. This class injects and ends faults; {@link NodeSoakRound} checks the results. Not thread-safe.
 */
final class NodeSoakCluster implements AutoCloseable {

    private static final int DISK_MEGABYTES = 64;
    private static final int PADDING_BYTES = 16 * 1024;

    /** The prefix of the error message that a node prints when it exits. */
    private static final String EXIT_MESSAGE_PREFIX = "quorate: ";

    private final Deque<Runnable> cleanupActions = new ArrayDeque<>();
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<FakeClock> clocks = new ArrayList<>();
    private final Set<Integer> pausedNodes = new HashSet<>();
    private final Set<Integer> nodesWithConnectionResets = new HashSet<>();
    private final Map<Integer, Integer> logLengthAtStart = new HashMap<>();
    private final Path folder;
    private final NamespaceNetwork network;
    private final HostsFile hosts;
    private final NodeSoakServers servers;
    private final QuorateCluster quorateCluster;
    private final KeyWriters keyWriters;

    /** Starts the servers and the nodes, without waiting for the nodes to become healthy. */
    NodeSoakCluster(Sandbox sandbox, int nodeCount) {
        try {
            folder = createTemporaryFolder();
            cleanupActions.push(() -> Folders.delete(folder));
            network = NamespaceNetwork.open(nodeCount);
            cleanupActions.push(network::close);
            hosts = new HostsFile(folder);
            IntStream.range(0, nodeCount).forEach(this::addHost);
            servers = new NodeSoakServers(sandbox, network.hostAddress());
            cleanupActions.push(servers::close);
            quorateCluster = configureNodes(nodeCount);
            cleanupActions.push(quorateCluster::close);
            cleanupActions.push(() -> disks.forEach(SmallDisk::thaw));
            quorateCluster.nodes().forEach(this::start);
            keyWriters = new KeyWriters(quorateCluster);
            cleanupActions.push(keyWriters::close);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Why the soak test cannot run on this machine; empty if it can. */
    static Optional<String> unavailabilityReason() {
        return NamespaceNetwork.firewallUnavailabilityReason()
                .or(SmallDisk::freezingUnavailabilityReason)
                .or(FakeClock::unavailabilityReason);
    }

    private static Path createTemporaryFolder() {
        try {
            return Files.createTempDirectory("quorate-node-soak");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the soak test's folder: " + e.getMessage(), e);
        }
    }

    private static String hostName(int node) {
        return "node" + node + ".quorate.test";
    }

    private void addHost(int node) {
        hosts.set(hostName(node), network.address(node));
        SmallDisk disk = SmallDisk.mountFreezable(DISK_MEGABYTES);
        disks.add(disk);
        cleanupActions.push(disk::close);
        FakeClock clock = new FakeClock(folder.resolve("clock" + node));
        clocks.add(clock);
        cleanupActions.push(clock::close);
    }

    private QuorateCluster configureNodes(int nodeCount) {
        NodeOptions options = NodeOptions.fromClasspath()
                .withJvmOption(hosts.jvmOption())
                .with("RaftBind", NodeConfigFile.jsonString("0.0.0.0"))
                .with("RaftSnapshotEntries", "500")
                .with("RaftKeepEntries", "100")
                .with("FailureAgreement", NodeConfigFile.jsonString("quorum"))
                .with("MySQLTopologyUser", NodeConfigFile.jsonString("quorate"))
                .with("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                .with("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                .with("RecoverMasterClusterFilters", NodeConfigFile.jsonArray(List.of("*")))
                .with("PreFailoverProcesses", NodeConfigFile.jsonArray(List.of("true")))
                .with(
                        "DiscoverySeeds",
                        NodeConfigFile.jsonArray(servers.all().stream()
                                .map(server -> server.key().toString())
                                .toList()));
        Map<Integer, Path> dataFolders = new HashMap<>();
        List<NodeHost> nodeHosts = new ArrayList<>();
        for (int node = 0; node < nodeCount; node++) {
            dataFolders.put(node, disks.get(node).folder().resolve("data"));
            NodeHost nodeHost = network.nodeHosts().get(node);
            List<String> prefix = Stream.concat(
                            nodeHost.commandPrefix().stream(), clocks.get(node).commandPrefix().stream())
                    .toList();
            nodeHosts.add(new NodeHost(nodeHost.peerAddress(), nodeHost.clientAddress(), prefix));
        }
        QuorateCluster configuredCluster = QuorateCluster.of(
                new PrefixedNetwork(nodeHosts, network.httpPort(), network.raftPort()),
                nodeCount == 3 ? options : options.with("ProbeAssignment", NodeConfigFile.jsonString("shared")),
                IntStream.range(0, nodeCount)
                        .mapToObj(NodeSoakCluster::hostName)
                        .toList(),
                dataFolders);
        configuredCluster
                .nodes()
                .forEach(node -> node.configFile()
                        .set(
                                "HTTPAdvertise",
                                NodeConfigFile.jsonString(
                                        "http://" + hostName(node.number()) + ":" + network.httpPort())));
        return configuredCluster;
    }

    /** The namespaces, with each node's clock added to its command prefix. */
    private record PrefixedNetwork(List<NodeHost> nodeHosts, int httpPort, int raftPort) implements Network {
        @Override
        public void close() {}
    }

    NamespaceNetwork network() {
        return network;
    }

    NodeSoakServers servers() {
        return servers;
    }

    QuorateCluster quorateCluster() {
        return quorateCluster;
    }

    KeyWriters keyWriters() {
        return keyWriters;
    }

    List<Integer> nodesExcept(Integer... excluded) {
        return quorateCluster.nodes().stream()
                .map(ClusterNode::number)
                .filter(node -> !List.of(excluded).contains(node))
                .toList();
    }

    void start(ClusterNode node) {
        logLengthAtStart.put(node.number(), node.logOutput().length());
        node.start();
    }

    /** The reason that an exited node printed. Fails if the node printed none, or exited with status 0. */
    String requireExitReason(ClusterNode node) {
        assertThat(node.process().exitValue()).as("exit status of %s", node).isNotZero();
        return node.logOutput()
                .substring(logLengthAtStart.getOrDefault(node.number(), 0))
                .lines()
                .filter(line -> line.startsWith(EXIT_MESSAGE_PREFIX))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new AssertionError(node + " " + node.describeState() + " and printed no reason"));
    }

    /** Kills and restarts the node. Fails if the node has already exited without printing a reason. */
    private void restart(int number, Runnable whileStopped) {
        ClusterNode node = quorateCluster.node(number);
        if (!node.isRunning()) {
            requireExitReason(node);
        }
        node.kill();
        whileStopped.run();
        start(node);
    }

    void dropBothWays(int firstNode, int secondNode) {
        network.drop(firstNode, secondNode);
        network.drop(secondNode, firstNode);
    }

    void enableConnectionResets(int node) {
        nodesWithConnectionResets.add(node);
    }

    /** Aborts the connections of the nodes given to {@link #enableConnectionResets}; returns how many. */
    long resetConnections() {
        return nodesWithConnectionResets.stream()
                .mapToLong(network::resetConnections)
                .sum();
    }

    void changeAddress(int node) {
        hosts.set(hostName(node), network.changeAddress(node));
    }

    void restartAtNewAddress(int node) {
        String address = network.changeAddress(node);
        restart(node, () -> hosts.set(hostName(node), address));
    }

    void pause(int node) {
        if (quorateCluster.node(node).isRunning()) {
            quorateCluster.node(node).pause();
            pausedNodes.add(node);
        }
    }

    /** Shifts the node's wall clock. The shift lasts until {@link #resetClocks}. */
    void shiftClock(int node, Duration shift) {
        clocks.get(node).setOffset(clockOffset(node).plus(shift));
    }

    Duration clockOffset(int node) {
        return clocks.get(node).offset();
    }

    void resetClocks() {
        clocks.forEach(clock -> clock.setOffset(Duration.ZERO));
    }

    void fillDisk(int node) {
        disks.get(node).fill();
        keyWriters.setPadding(PADDING_BYTES);
    }

    void freezeDisk(int node) {
        disks.get(node).freeze();
    }

    void wipe(int node) {
        restart(node, quorateCluster.node(node)::wipe);
    }

    /** Copies the running node's files at one instant, as a volume snapshot does. */
    void takeDiskSnapshot(int node) {
        Folders.delete(snapshotFolder(node));
        disks.get(node).freeze();
        try {
            copy(quorateCluster.node(node).dataFolder(), snapshotFolder(node));
        } finally {
            disks.get(node).thaw();
        }
    }

    void restoreDiskSnapshot(int node) {
        restart(node, () -> {
            quorateCluster.node(node).wipe();
            copy(snapshotFolder(node), quorateCluster.node(node).dataFolder());
        });
    }

    private Path snapshotFolder(int node) {
        return folder.resolve("snapshot" + node);
    }

    private static void copy(Path from, Path to) {
        Commands.run("cp", "-aT", from.toString(), to.toString());
    }

    /** Ends the network, disk and pause faults. Changed addresses and clock offsets remain in effect. */
    void endFaults() {
        keyWriters.setPadding(0);
        nodesWithConnectionResets.clear();
        network.removeRules();
        disks.forEach(SmallDisk::thaw);
        disks.forEach(SmallDisk::deleteFillerFile);
        pausedNodes.forEach(node -> quorateCluster.node(node).resume());
        pausedNodes.clear();
    }

    @Override
    public void close() {
        if (!cleanupActions.isEmpty()) {
            try {
                cleanupActions.pop().run();
            } finally {
                close();
            }
        }
    }
}
