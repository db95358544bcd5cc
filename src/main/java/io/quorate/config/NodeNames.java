package io.quorate.config;

import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Compares the addresses of Raft nodes by what they resolve to, to find a node that is written in two ways, such as by
 * name and by IP address.
 *
 * <p>The spelling matters because a node accepts a connection only if the other node addresses it exactly as it
 * advertises itself.
 * This class never rewrites the node's own advertised address, because that address is the default node ID,
 * which must not depend on DNS.
 */
public final class NodeNames {

    /** The file that Raft writes into {@code RaftDataDir} at a node's first start. */
    private static final String MARKER_FILE = "raft-quorate.marker";

    private static final long LOOKUP_SECONDS = 5;

    /** @param prefix {@code id@}, or empty */
    private record RaftNodesEntry(String prefix, NodeAddress address) {
        @Override
        public String toString() {
            return prefix + address;
        }
    }

    private final Configuration config;
    private final ConfigEnvironment environment;
    private final NodeAddress ownAddress;
    private final List<RaftNodesEntry> entries;
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

    private NodeNames(
            Configuration config, ConfigEnvironment environment, NodeAddress ownAddress, List<RaftNodesEntry> entries) {
        this.config = config;
        this.environment = environment;
        this.ownAddress = ownAddress;
        this.entries = entries;
    }

    /** Empty if there is nothing to compare, or if an address is malformed, which {@link AddressChecks} reports. */
    private static Optional<NodeNames> of(Configuration config, ConfigEnvironment environment) {
        int port = config.get(RaftKeys.DEFAULT_RAFT_PORT);
        List<String> configuredNodes = config.get(RaftKeys.RAFT_NODES);
        List<RaftNodesEntry> entries = configuredNodes.stream()
                .flatMap(text -> NodeAddress.parseWithOptionalNodeId(text, port).stream()
                        .map(address -> new RaftNodesEntry(text.substring(0, text.indexOf('@') + 1), address)))
                .toList();
        return NodeAddress.parse(config.get(RaftKeys.RAFT_ADVERTISE), port)
                .filter(ownAddress -> config.get(RaftKeys.RAFT_ENABLED)
                        && !configuredNodes.isEmpty()
                        && entries.size() == configuredNodes.size())
                .map(ownAddress -> new NodeNames(config, environment, ownAddress, entries));
    }

    /**
     * Replaces all host names in {@code RaftNodes} with their IPv4 addresses, as orchestrator does, if this node
     * advertises an IPv4 address but is listed under a host name. The list stays unchanged in all other cases, and also
     * if any name does not resolve to exactly one IPv4 address.
     */
    static Configuration resolveNodeList(Configuration config, ConfigEnvironment environment, Findings findings) {
        Optional<List<String>> resolved = of(config, environment).flatMap(NodeNames::nodeListAsIpAddresses);
        resolved.ifPresent(list -> findings.note(
                config.location(RaftKeys.RAFT_NODES),
                RaftKeys.RAFT_NODES.name(),
                "RaftNodes is resolved to " + String.join(", ", list) + ", because this node advertises an IP address;"
                        + " the other nodes must advertise IP addresses too"));
        return resolved.map(list -> config.with(RaftKeys.RAFT_NODES, list)).orElse(config);
    }

    private Optional<List<String>> nodeListAsIpAddresses() {
        if (!canResolveNodeList()) {
            return Optional.empty();
        }
        lookUpAll();
        List<RaftNodesEntry> resolved = new ArrayList<>();
        for (RaftNodesEntry entry : entries) {
            singleIpv4Address(entry.address())
                    .ifPresent(address -> resolved.add(new RaftNodesEntry(entry.prefix(), address)));
        }
        String id = config.get(RaftKeys.NODE_ID);
        boolean isUsable =
                resolved.stream().map(RaftNodesEntry::address).distinct().count() == entries.size()
                        && resolved.contains(
                                new RaftNodesEntry(id.equals(ownAddress.toString()) ? "" : id + "@", ownAddress));
        return isUsable
                ? Optional.of(resolved.stream().map(RaftNodesEntry::toString).toList())
                : Optional.empty();
    }

    /**
     * Whether the host names in {@code RaftNodes} may be replaced with IP addresses. With TLS they may not, because the
     * certificates are checked against those names.
     */
    private boolean canResolveNodeList() {
        return !isOwnAddressListed()
                && ownAddress.ipLiteral().filter(Inet4Address.class::isInstance).isPresent()
                && !ownAddress.isWildcard()
                && !joinsExistingCluster()
                && !config.get(RaftKeys.RAFT_TLS_ENABLED);
    }

    /**
     * Reports address settings with which the other nodes could not reach this node. At the node's first start, that is
     * an error. At later starts it is only a warning, because the Raft log may hold addresses that work.
     */
    public static List<Finding> checkAtStartup(Configuration config, ConfigEnvironment environment) {
        return of(config, environment)
                .flatMap(names ->
                        names.isOwnAddressListed() ? names.checkLoopbackName() : names.checkListedUnderOtherName())
                .stream()
                .toList();
    }

    private Optional<Finding> checkListedUnderOtherName() {
        lookUpAll();
        List<RaftNodesEntry> ownEntries = entries.stream()
                .filter(entry -> entry.address().port() == ownAddress.port()
                        && !Collections.disjoint(addresses(entry.address()), addresses(ownAddress)))
                .toList();
        if (ownEntries.size() > 1) {
            return finding(
                    RaftKeys.RAFT_NODES,
                    "RaftNodes lists this node more than once: " + ownEntries + "; keep one entry");
        }
        if (ownEntries.size() == 1) {
            List<RaftNodesEntry> unresolved = entries.stream()
                    .filter(entry -> canResolveNodeList()
                            && singleIpv4Address(entry.address()).isEmpty())
                    .toList();
            String cause = unresolved.isEmpty() ? "" : ", and DNS has no single IPv4 address for " + unresolved;
            return finding(
                    RaftKeys.RAFT_ADVERTISE,
                    "RaftAdvertise is " + ownAddress + ", but RaftNodes lists this node as " + ownEntries.get(0) + cause
                            + "; on every node, set RaftAdvertise to that node's address in RaftNodes; on this node, use \""
                            + ownEntries.get(0).address() + "\"");
        }
        boolean isDnsDown = ownAddress.ipLiteral().isPresent()
                && entries.stream().allMatch(entry -> addresses(entry.address()).isEmpty());
        return isDnsDown
                ? finding(
                        RaftKeys.RAFT_NODES,
                        "no name in RaftNodes resolves, so this node, " + ownAddress
                                + ", cannot find itself in the list; check DNS,"
                                + " or on each node set RaftAdvertise to that node's entry in RaftNodes")
                : Optional.empty();
    }

    /**
     * Reports a {@code RaftBind} host name that resolves to a loopback address, which the other nodes cannot connect
     * to. This is common: Debian and Ubuntu map the machine's own name to 127.0.1.1 in /etc/hosts.
     */
    private Optional<Finding> checkLoopbackName() {
        boolean bindsToOwnName = ownAddress.ipLiteral().isEmpty()
                && NodeAddress.parse(config.get(RaftKeys.RAFT_BIND), config.get(RaftKeys.DEFAULT_RAFT_PORT))
                        .equals(Optional.of(ownAddress));
        Optional<InetAddress> boundAddress =
                bindsToOwnName ? addresses(ownAddress).stream().findFirst() : Optional.empty();
        if (boundAddress.filter(InetAddress::isLoopbackAddress).isEmpty()) {
            return Optional.empty();
        }
        lookUpAll();
        boolean othersAreRemote = entries.stream()
                .flatMap(entry -> addresses(entry.address()).stream().limit(1))
                .anyMatch(address -> !address.isLoopbackAddress());
        return othersAreRemote
                ? finding(
                        RaftKeys.RAFT_BIND,
                        "RaftBind is " + ownAddress + ", which resolves to the loopback address "
                                + boundAddress.get().getHostAddress()
                                + " here, so the other nodes cannot connect; correct"
                                + " /etc/hosts, or set RaftBind to \"0.0.0.0:" + ownAddress.port()
                                + "\" and RaftAdvertise to \""
                                + ownAddress + "\"")
                : Optional.empty();
    }

    private Optional<Finding> finding(Key<?> key, String message) {
        boolean isFirstStart = Files.notExists(environment
                .workingDirectory()
                .resolve(config.get(RaftKeys.RAFT_DATA_DIR))
                .resolve(MARKER_FILE));
        return Optional.of(new Finding(
                isFirstStart && !joinsExistingCluster() ? Severity.ERROR : Severity.WARNING,
                config.location(key).or(() -> config.location(RaftKeys.RAFT_BIND)),
                Optional.of(key.name()),
                message));
    }

    private boolean isOwnAddressListed() {
        return entries.stream().anyMatch(entry -> entry.address().equals(ownAddress));
    }

    private boolean joinsExistingCluster() {
        return !config.get(RaftKeys.RAFT_JOIN).isEmpty();
    }

    private Optional<NodeAddress> singleIpv4Address(NodeAddress node) {
        List<NodeAddress> ipv4Addresses = addresses(node).stream()
                .filter(Inet4Address.class::isInstance)
                .map(address -> new NodeAddress(address.getHostAddress(), node.port()))
                .distinct()
                .toList();
        return ipv4Addresses.size() == 1 ? Optional.of(ipv4Addresses.get(0)) : Optional.empty();
    }

    /** Starts all lookups at once, so that an unresponsive DNS server costs only one timeout. */
    private void lookUpAll() {
        var _ = lookUp(ownAddress);
        for (RaftNodesEntry entry : entries) {
            var _ = lookUp(entry.address());
        }
    }

    /** Empty if the name does not resolve in time. */
    private List<InetAddress> addresses(NodeAddress node) {
        return lookUp(node).join();
    }

    private CompletableFuture<List<InetAddress>> lookUp(NodeAddress node) {
        return lookups.computeIfAbsent(
                node.host(),
                host -> node.ipLiteral()
                        .map(literal -> CompletableFuture.completedFuture(List.of(literal)))
                        .orElseGet(() -> environment.resolver().apply(host))
                        .orTimeout(LOOKUP_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(unresolved -> List.of()));
    }
}
