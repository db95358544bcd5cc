package io.quorate.config;

import io.quorate.config.Finding.Severity;
import io.quorate.settings.Key;
import io.quorate.settings.RaftKeys;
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
 * <p>The spelling matters because a node accepts only connections that spell its address as it does itself. This class
 * never changes the node's own spelling: that spelling is the default node ID, which must not depend on DNS.
 */
public final class NodeNames {

    /** The file that Raft writes into {@code RaftDataDir} at a node's first start. */
    private static final String MARKER_FILE = "raft-quorate.marker";

    private static final long LOOKUP_SECONDS = 5;

    /** @param prefix {@code id@}, or empty */
    private record Entry(String prefix, NodeAddress address) {
        @Override
        public String toString() {
            return prefix + address;
        }
    }

    private final Configuration c;
    private final ConfigEnvironment environment;
    private final NodeAddress own;
    private final List<Entry> entries;
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

    private NodeNames(Configuration c, ConfigEnvironment environment, NodeAddress own, List<Entry> entries) {
        this.c = c;
        this.environment = environment;
        this.own = own;
        this.entries = entries;
    }

    /** Empty if there is nothing to compare, or if an address is malformed, which {@link AddressChecks} reports. */
    private static Optional<NodeNames> of(Configuration c, ConfigEnvironment environment) {
        int port = c.get(RaftKeys.DEFAULT_RAFT_PORT);
        List<String> listed = c.get(RaftKeys.RAFT_NODES);
        List<Entry> entries = listed.stream()
                .flatMap(text -> NodeAddress.ofEntry(text, port).stream()
                        .map(address -> new Entry(text.substring(0, text.indexOf('@') + 1), address)))
                .toList();
        return NodeAddress.parse(c.get(RaftKeys.RAFT_ADVERTISE), port)
                .filter(own -> c.get(RaftKeys.RAFT_ENABLED) && !listed.isEmpty() && entries.size() == listed.size())
                .map(own -> new NodeNames(c, environment, own, entries));
    }

    /**
     * Replaces all host names in {@code RaftNodes} with their IPv4 addresses, as orchestrator does, if this node
     * advertises an IPv4 address but is listed under a host name. The list stays unchanged in all other cases, and also
     * if any name does not resolve to exactly one IPv4 address.
     */
    static Configuration resolveList(Configuration c, ConfigEnvironment environment, Findings findings) {
        Optional<List<String>> resolved = of(c, environment).flatMap(NodeNames::listByAddress);
        resolved.ifPresent(list -> findings.note(
                c.location(RaftKeys.RAFT_NODES),
                RaftKeys.RAFT_NODES.name(),
                "RaftNodes is resolved to " + String.join(", ", list) + ", because this node advertises an IP address;"
                        + " the other nodes must advertise IP addresses too"));
        return resolved.map(list -> c.with(RaftKeys.RAFT_NODES, list)).orElse(c);
    }

    private Optional<List<String>> listByAddress() {
        if (!mayResolveList()) {
            return Optional.empty();
        }
        lookUpAll();
        List<Entry> resolved = new ArrayList<>();
        for (Entry entry : entries) {
            onlyIpv4(entry.address()).ifPresent(address -> resolved.add(new Entry(entry.prefix(), address)));
        }
        String id = c.get(RaftKeys.NODE_ID);
        boolean isUsable = resolved.stream().map(Entry::address).distinct().count() == entries.size()
                && resolved.contains(new Entry(id.equals(own.toString()) ? "" : id + "@", own));
        return isUsable ? Optional.of(resolved.stream().map(Entry::toString).toList()) : Optional.empty();
    }

    /**
     * Whether the host names in {@code RaftNodes} may be replaced with IP addresses. With TLS they may not, because the
     * certificates are checked against those names.
     */
    private boolean mayResolveList() {
        return !isListed()
                && own.literal().filter(Inet4Address.class::isInstance).isPresent()
                && !own.isWildcard()
                && !joins()
                && !c.get(RaftKeys.RAFT_TLS_ENABLED);
    }

    /**
     * Reports address settings with which the other nodes could not reach this node. At the node's first start, that is
     * an error. At later starts it is only a warning, because the Raft log may hold addresses that work.
     */
    public static List<Finding> atStart(Configuration c, ConfigEnvironment environment) {
        return of(c, environment)
                .flatMap(names -> names.isListed() ? names.checkLoopbackName() : names.checkOtherSpelling())
                .stream()
                .toList();
    }

    private Optional<Finding> checkOtherSpelling() {
        lookUpAll();
        List<Entry> same = entries.stream()
                .filter(entry -> entry.address().port() == own.port()
                        && !Collections.disjoint(addresses(entry.address()), addresses(own)))
                .toList();
        if (same.size() > 1) {
            return finding(
                    RaftKeys.RAFT_NODES, "RaftNodes lists this node more than once: " + same + "; keep one entry");
        }
        if (same.size() == 1) {
            List<Entry> unresolved = entries.stream()
                    .filter(entry ->
                            mayResolveList() && onlyIpv4(entry.address()).isEmpty())
                    .toList();
            String cause = unresolved.isEmpty() ? "" : ", and DNS has no single IPv4 address for " + unresolved;
            return finding(
                    RaftKeys.RAFT_ADVERTISE,
                    "RaftAdvertise is " + own + ", but RaftNodes lists this node as " + same.get(0) + cause
                            + "; on every node, set RaftAdvertise to that node's address as RaftNodes spells it, here \""
                            + same.get(0).address() + "\"");
        }
        boolean isDnsDown = own.literal().isPresent()
                && entries.stream().allMatch(entry -> addresses(entry.address()).isEmpty());
        return isDnsDown
                ? finding(
                        RaftKeys.RAFT_NODES,
                        "no name in RaftNodes resolves, so this node, " + own
                                + ", cannot find itself in the list; check DNS,"
                                + " or set RaftAdvertise to this node's entry on every node")
                : Optional.empty();
    }

    /**
     * Reports a {@code RaftBind} host name that resolves to a loopback address, which the other nodes cannot connect
     * to. This is common: Debian and Ubuntu map the machine's own name to 127.0.1.1 in /etc/hosts.
     */
    private Optional<Finding> checkLoopbackName() {
        boolean bindsToOwnName = own.literal().isEmpty()
                && NodeAddress.parse(c.get(RaftKeys.RAFT_BIND), c.get(RaftKeys.DEFAULT_RAFT_PORT))
                        .equals(Optional.of(own));
        Optional<InetAddress> bound = bindsToOwnName ? addresses(own).stream().findFirst() : Optional.empty();
        if (bound.filter(InetAddress::isLoopbackAddress).isEmpty()) {
            return Optional.empty();
        }
        lookUpAll();
        boolean othersAreRemote = entries.stream()
                .flatMap(entry -> addresses(entry.address()).stream().limit(1))
                .anyMatch(address -> !address.isLoopbackAddress());
        return othersAreRemote
                ? finding(
                        RaftKeys.RAFT_BIND,
                        "RaftBind is " + own + ", which resolves to the loopback address "
                                + bound.get().getHostAddress() + " here, so the other nodes cannot connect; correct"
                                + " /etc/hosts, or set RaftBind to \"0.0.0.0:" + own.port()
                                + "\" and RaftAdvertise to \""
                                + own + "\"")
                : Optional.empty();
    }

    private Optional<Finding> finding(Key<?> key, String message) {
        boolean isFirstStart = Files.notExists(environment
                .workingDirectory()
                .resolve(c.get(RaftKeys.RAFT_DATA_DIR))
                .resolve(MARKER_FILE));
        return Optional.of(new Finding(
                isFirstStart && !joins() ? Severity.ERROR : Severity.WARNING,
                c.location(key).or(() -> c.location(RaftKeys.RAFT_BIND)),
                Optional.of(key.name()),
                message));
    }

    private boolean isListed() {
        return entries.stream().anyMatch(entry -> entry.address().equals(own));
    }

    private boolean joins() {
        return !c.get(RaftKeys.RAFT_JOIN).isEmpty();
    }

    private Optional<NodeAddress> onlyIpv4(NodeAddress node) {
        List<NodeAddress> found = addresses(node).stream()
                .filter(Inet4Address.class::isInstance)
                .map(address -> new NodeAddress(address.getHostAddress(), node.port()))
                .distinct()
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /** Starts all lookups at once, so that an unresponsive DNS server costs only one timeout. */
    private void lookUpAll() {
        var unused = lookUp(own);
        for (Entry entry : entries) {
            unused = lookUp(entry.address());
        }
    }

    /** Empty if the name does not resolve in time. */
    private List<InetAddress> addresses(NodeAddress node) {
        return lookUp(node).join();
    }

    private CompletableFuture<List<InetAddress>> lookUp(NodeAddress node) {
        return lookups.computeIfAbsent(
                node.host(),
                host -> node.literal()
                        .map(literal -> CompletableFuture.completedFuture(List.of(literal)))
                        .orElseGet(() -> environment.resolver().apply(host))
                        .orTimeout(LOOKUP_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(unresolved -> List.of()));
    }
}
