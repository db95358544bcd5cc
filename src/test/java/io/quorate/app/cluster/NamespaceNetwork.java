package io.quorate.app.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs each node in a network namespace with two links: one to a bridge for peer traffic, and one to a bridge for this
 * process and all clients. Cutting the first link separates a node from its peers but not from its clients. A cut drops
 * packets silently: no connection is reset and no link goes down.
 *
 * <p>Firewall rules and resets apply only inside the namespaces. Public methods count nodes from 0.
 *
 * <p>All names contain this process's ID. The next run removes the namespaces of dead processes.
 */
public final class NamespaceNetwork implements Network {

    private static final String UNUSED_MAC_ADDRESS = "02:00:00:00:00:01";
    private static final int HTTP_PORT = 3000;
    private static final int RAFT_PORT = 10008;

    /** The step between a node's successive addresses. Their low bits stay the same, so firewall rules still match. */
    private static final int ADDRESS_STEP = 8;

    private static final int ADDRESSES_PER_NODE = 15;
    private static final String TABLE = "inet faults";

    private final String namePrefix = "q" + ProcessHandle.current().pid();
    private final String subnet = subnet();
    private final List<NodeHost> nodeHosts;
    private final int[] addressChangeCounts;
    private final Set<Integer> nodesWithRules = new HashSet<>();
    private final Thread shutdownHook = new Thread(this::remove, "remove-namespaces");

    private NamespaceNetwork(int size) {
        this.addressChangeCounts = new int[size + 1];
        this.nodeHosts = IntStream.rangeClosed(1, size)
                .mapToObj(i -> new NodeHost(
                        peerAddressOf(i), clientAddressOf(i), List.of("ip", "netns", "exec", namespace(i))))
                .toList();
    }

    /** Why network namespaces cannot be used on this machine; empty if they can. */
    public static Optional<String> unavailabilityReason() {
        String trialNamespace = "q" + ProcessHandle.current().pid() + "probe";
        if (!Commands.succeeds("ip", "netns", "add", trialNamespace)) {
            return Optional.of("network namespaces are not allowed here (ip netns add fails; root is needed)");
        }
        Commands.run("ip", "netns", "del", trialNamespace);
        return Optional.empty();
    }

    /** Why the firewall rules and {@link #resetConnections} cannot be used on this machine; empty if they can. */
    static Optional<String> firewallUnavailabilityReason() {
        return unavailabilityReason().or(() -> {
            if (!Commands.succeeds("nft", "--version")) {
                return Optional.of("nftables is not installed");
            }
            String rules = "add table inet t; add chain inet t c; add rule inet t c reject with tcp reset";
            return Commands.succeeds("unshare", "--net", "nft", rules)
                    ? Optional.empty()
                    : Optional.of("nftables rules are not allowed here");
        });
    }

    /** Creates the network. A process can have only one open at a time. */
    public static NamespaceNetwork open(int size) {
        removeNamespacesOfDeadProcesses();
        NamespaceNetwork network = new NamespaceNetwork(size);
        Runtime.getRuntime().addShutdownHook(network.shutdownHook);
        try {
            network.create();
            return network;
        } catch (RuntimeException e) {
            network.close();
            throw e;
        }
    }

    private static String subnet() {
        long pid = ProcessHandle.current().pid();
        return "10." + (200 + pid / 125 % 50) + "." + 2 * (pid % 125);
    }

    private String peerAddressOf(int node) {
        return subnet + "." + (node + ADDRESS_STEP * (addressChangeCounts[node] % ADDRESSES_PER_NODE));
    }

    private String clientAddressOf(int node) {
        return subnet + "." + (128 + node);
    }

    private String namespace(int node) {
        return namePrefix + "n" + node;
    }

    private String peerLink(int node) {
        return namePrefix + "i" + node;
    }

    private String clientLink(int node) {
        return namePrefix + "o" + node;
    }

    private String peerBridge() {
        return namePrefix + "b";
    }

    /** The bridge that connects the nodes on the other side of a partition. */
    private String partitionBridge() {
        return namePrefix + "c";
    }

    private String clientBridge() {
        return namePrefix + "d";
    }

    private void create() {
        for (String bridge : List.of(peerBridge(), partitionBridge(), clientBridge())) {
            Commands.run("ip", "link", "add", bridge, "type", "bridge");
            Commands.run("ip", "link", "set", bridge, "up");
        }
        Commands.run("ip", "addr", "add", hostAddress() + "/25", "dev", clientBridge());
        for (int node = 1; node <= nodeHosts.size(); node++) {
            Commands.run("ip", "netns", "add", namespace(node));
            runIpInNamespace(node, "link", "set", "lo", "up");
            createLink(node, peerLink(node), "eth0", peerAddressOf(node), peerBridge());
            createLink(node, clientLink(node), "eth1", clientAddressOf(node), clientBridge());
        }
    }

    private void createLink(int node, String bridgePort, String device, String address, String bridge) {
        Commands.run("ip", "link", "add", bridgePort, "type", "veth", "peer", "name", device, "netns", namespace(node));
        Commands.run("ip", "link", "set", bridgePort, "master", bridge);
        Commands.run("ip", "link", "set", bridgePort, "up");
        runIpInNamespace(node, "addr", "add", address + "/25", "dev", device);
        runIpInNamespace(node, "link", "set", device, "up");
    }

    private void runIpInNamespace(int node, String... command) {
        List<String> fullCommand = new ArrayList<>(List.of("ip", "-n", namespace(node)));
        fullCommand.addAll(Arrays.asList(command));
        Commands.run(fullCommand.toArray(String[]::new));
    }

    /** Partitions these nodes from the others. They stay connected to each other. */
    public void partition(int... nodes) {
        for (int node : nodes) {
            Commands.run("ip", "link", "set", peerLink(node + 1), "master", partitionBridge());
        }
    }

    /** Silently drops the packets from one node to another. The opposite direction keeps working. */
    public void cutOneWay(int from, int to) {
        runIpInNamespace(
                from + 1,
                "neigh",
                "replace",
                peerAddressOf(to + 1),
                "lladdr",
                UNUSED_MAC_ADDRESS,
                "dev",
                "eth0",
                "nud",
                "permanent");
    }

    /** The test process's address. All nodes can reach a server that listens on this address. */
    String hostAddress() {
        return subnet + ".254";
    }

    /** The node's current address for its peers; {@link #nodeHosts} always returns the initial address. */
    String address(int node) {
        return peerAddressOf(node + 1);
    }

    /**
     * Gives the node a new address for its peers, and returns it. The old address stops responding: a process that is
     * killed after this call cannot close its connections, as when a pod's host is lost.
     */
    String changeAddress(int node) {
        runIpInNamespace(node + 1, "addr", "del", address(node) + "/25", "dev", "eth0");
        addressChangeCounts[node + 1]++;
        runIpInNamespace(node + 1, "addr", "add", address(node) + "/25", "dev", "eth0");
        return address(node);
    }

    /** Silently drops the packets from one node to another, also after either changes its address. */
    void drop(int from, int to) {
        addRule(to, "input", sourceFilter(from) + " drop");
    }

    /** Answers every TCP packet from one node to another with a reset, as a firewall that lost its state does. */
    void reject(int from, int to) {
        addRule(to, "input", sourceFilter(from) + " meta l4proto tcp reject with tcp reset");
    }

    /** Silently drops the node's traffic with servers at {@link #hostAddress}. Its HTTP port stays reachable. */
    void dropServerTraffic(int node) {
        addRule(node, "input", "iifname eth1 tcp dport != " + HTTP_PORT + " drop");
        addRule(node, "output", "oifname eth1 tcp sport != " + HTTP_PORT + " drop");
    }

    /** Aborts the node's connections with its peers, in both directions; returns how many there were. */
    long resetConnections(int node) {
        return runInNamespace(node, "ss", "--kill", "-tnH", "state", "established", "dst", subnet + ".0/25")
                .lines()
                .filter(line -> line.contains(subnet))
                .count();
    }

    private static String sourceFilter(int node) {
        return "iifname eth0 ip saddr & 0.0.0." + (ADDRESS_STEP - 1) + " == 0.0.0." + (node + 1);
    }

    private void addRule(int node, String chainHook, String rule) {
        nodesWithRules.add(node);
        runInNamespace(
                node,
                "nft",
                "add table %1$s; add chain %1$s %2$s { type filter hook %2$s priority 0; }; add rule %1$s %2$s %3$s"
                        .formatted(TABLE, chainHook, rule));
    }

    private String runInNamespace(int node, String... command) {
        List<String> fullCommand = new ArrayList<>(nodeHosts.get(node).commandPrefix());
        fullCommand.addAll(Arrays.asList(command));
        return Commands.run(fullCommand.toArray(String[]::new));
    }

    /** Removes the firewall rules of all nodes. */
    void removeRules() {
        nodesWithRules.forEach(node -> runInNamespace(node, "nft", "delete table " + TABLE));
        nodesWithRules.clear();
    }

    /** Undoes all cuts and firewall rules. */
    public void heal() {
        removeRules();
        for (int node = 1; node <= nodeHosts.size(); node++) {
            Commands.run("ip", "link", "set", peerLink(node), "master", peerBridge());
            runIpInNamespace(node, "neigh", "flush", "dev", "eth0", "nud", "permanent");
        }
    }

    /** The bytes that the node has exchanged with its peers, including Ethernet headers. */
    public long peerBytes(int node) {
        return linkStatistic(node, "rx_bytes") + linkStatistic(node, "tx_bytes");
    }

    private long linkStatistic(int node, String statisticName) {
        return Long.parseLong(
                Commands.run("cat", "/sys/class/net/" + peerLink(node + 1) + "/statistics/" + statisticName)
                        .strip());
    }

    @Override
    public List<NodeHost> nodeHosts() {
        return nodeHosts;
    }

    @Override
    public int httpPort() {
        return HTTP_PORT;
    }

    @Override
    public int raftPort() {
        return RAFT_PORT;
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // The shutdown hook runs anyway.
        }
    }

    private void remove() {
        remove(namePrefix);
    }

    /**
     * Removes the links, namespaces and bridges whose names start with the prefix. Links are deleted by name, because
     * the kernel keeps a deleted namespace and its links for as long as a socket in it retransmits.
     */
    private static void remove(String ownerPrefix) {
        for (String line : Commands.run("ip", "netns", "list").split("\n")) {
            String namespace = line.split(" ")[0];
            if (namespace.startsWith(ownerPrefix + "n")) {
                String node = namespace.substring(ownerPrefix.length() + 1);
                Commands.succeeds("ip", "link", "del", ownerPrefix + "i" + node);
                Commands.succeeds("ip", "link", "del", ownerPrefix + "o" + node);
                Commands.succeeds("ip", "netns", "del", namespace);
            }
        }
        for (String bridge : List.of("b", "c", "d")) {
            Commands.succeeds("ip", "link", "del", ownerPrefix + bridge);
        }
    }

    private static void removeNamespacesOfDeadProcesses() {
        for (String line : Commands.run("ip", "netns", "list").split("\n")) {
            if (line.matches("q\\d+n\\d.*")) {
                String ownerPrefix = line.substring(0, line.indexOf('n'));
                if (ProcessHandle.of(Long.parseLong(ownerPrefix.substring(1))).isEmpty()) {
                    remove(ownerPrefix);
                }
            }
        }
    }
}
