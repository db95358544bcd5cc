package io.quorate.config;

import io.quorate.config.keys.AgentKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HostPattern;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.model.InstanceKey;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the syntax of addresses and URL paths. */
final class AddressChecks {

    private static final Pattern HOST_PORT = Pattern.compile("(?:\\[[0-9a-fA-F:.%]*]|[^:\\[\\]/\\s]*):(\\d{1,5})");
    private static final int HIGHEST_PORT = 65_535;

    private AddressChecks() {}

    static void check(Configuration config, Checks checks) {
        if (config.get(ProcessKeys.LISTEN_SOCKET).isEmpty()) {
            requireListenAddress(ProcessKeys.LISTEN_ADDRESS, config, checks);
        }
        if (config.get(AgentKeys.SERVE_AGENTS_HTTP)) {
            requireListenAddress(AgentKeys.AGENTS_SERVER_PORT, config, checks);
        }
        for (Key<String> key : List.of(RaftKeys.RAFT_BIND, RaftKeys.RAFT_ADVERTISE)) {
            if (!config.get(key).isEmpty()
                    && NodeAddress.parse(config.get(key), 0).isEmpty()) {
                checks.error(
                        key, key + " is \"" + config.get(key) + "\"; expected host or host:port", RaftKeys.RAFT_BIND);
            }
            requireValidUriHost(key, NodeAddress.parse(config.get(key), 0), config, checks);
        }
        for (String node : config.get(RaftKeys.RAFT_NODES)) {
            if (NodeAddress.parseWithOptionalNodeId(node, 0).isEmpty()) {
                checks.error(
                        RaftKeys.RAFT_NODES,
                        "RaftNodes has \"" + node
                                + "\"; expected host or host:port, prefixed with id@ if NodeId is set");
            }
            requireValidUriHost(RaftKeys.RAFT_NODES, NodeAddress.parseWithOptionalNodeId(node, 0), config, checks);
        }
        String bindAddress = config.get(TopologyKeys.MYSQL_TOPOLOGY_BIND_ADDRESS);
        if (!bindAddress.isEmpty() && !HostPattern.isAddress(bindAddress)) {
            checks.error(
                    TopologyKeys.MYSQL_TOPOLOGY_BIND_ADDRESS,
                    "MySQLTopologyBindAddress is \"" + bindAddress
                            + "\"; expected an IP address of this host, without a port");
        }
        for (String seed : config.get(DiscoveryKeys.DISCOVERY_SEEDS)) {
            if (InstanceKey.parse(seed).filter(AddressChecks::isValidSeed).isEmpty()) {
                checks.error(
                        DiscoveryKeys.DISCOVERY_SEEDS,
                        "DiscoverySeeds has \"" + seed + "\"; expected host or host:port");
            }
        }
        for (String member : config.get(RaftKeys.RAFT_JOIN)) {
            boolean hasScheme = member.contains("://");
            if (httpAddress(hasScheme ? member : "http://" + member)
                    .filter(uri -> hasScheme || uri.getPort() > 0)
                    .isEmpty()) {
                checks.error(
                        RaftKeys.RAFT_JOIN,
                        "RaftJoin has \"" + member + "\"; expected the HTTP address of a member with its port, such as"
                                + " \"http://node1.example.com:3000\"");
            }
        }
        if (!config.get(ProcessKeys.STATUS_ENDPOINT).startsWith("/")) {
            checks.error(
                    ProcessKeys.STATUS_ENDPOINT,
                    "StatusEndpoint is \"" + config.get(ProcessKeys.STATUS_ENDPOINT)
                            + "\"; expected a path that begins with /");
        }
        if (!config.get(RaftKeys.HTTP_ADVERTISE).isEmpty()
                && !isUrlWithPortAndNoPath(config.get(RaftKeys.HTTP_ADVERTISE))) {
            checks.error(
                    RaftKeys.HTTP_ADVERTISE,
                    "HTTPAdvertise is \"" + config.get(RaftKeys.HTTP_ADVERTISE)
                            + "\"; expected scheme://host:port without a path, such as"
                            + " \"http://node1.example.com:3000\"");
        }
    }

    /**
     * Rejects a Raft address whose host is not valid in a URI. Nodes address each other by URI, and not every valid DNS
     * name is a valid URI host.
     */
    private static void requireValidUriHost(
            Key<?> key, Optional<NodeAddress> parsedAddress, Configuration config, Checks checks) {
        parsedAddress
                .filter(address ->
                        config.get(RaftKeys.RAFT_ENABLED) && !address.isWildcard() && !isValidUriHost(address))
                .ifPresent(address -> checks.error(
                        key,
                        key + " has the host \"" + address.host()
                                + "\", which is not valid in a Raft address; give its IP address, or a"
                                + " name of letters, digits, dots and hyphens whose last part begins with a letter"));
    }

    private static boolean isValidUriHost(NodeAddress address) {
        try {
            return new URI("akka://" + address).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static void requireListenAddress(Key<String> key, Configuration config, Checks checks) {
        Matcher address = HOST_PORT.matcher(config.get(key));
        if (!address.matches() || !isPort(address.group(1))) {
            checks.error(
                    key,
                    key + " is \"" + config.get(key)
                            + "\"; expected [host]:port, such as \":3000\" or \"127.0.0.1:3000\"");
        }
    }

    private static boolean isValidSeed(InstanceKey key) {
        boolean hasColon = key.host().indexOf(':') >= 0;
        return key.isValid() && key.port() <= HIGHEST_PORT && (!hasColon || HostPattern.isAddress(key.host()));
    }

    private static boolean isPort(String digits) {
        return Integer.parseInt(digits) <= HIGHEST_PORT;
    }

    private static boolean isUrlWithPortAndNoPath(String text) {
        return httpAddress(text)
                .filter(uri -> uri.getPort() > 0 && "".equals(uri.getRawPath()))
                .isPresent();
    }

    /** Parses an HTTP or HTTPS URL with a host and an optional port and path. */
    private static Optional<URI> httpAddress(String text) {
        try {
            URI uri = new URI(text);
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            boolean hasQueryOrFragment = uri.getRawQuery() != null || uri.getRawFragment() != null;
            return Optional.of(uri)
                    .filter(parsedUri ->
                            isHttp && !hasQueryOrFragment && uri.getHost() != null && uri.getPort() <= HIGHEST_PORT);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
