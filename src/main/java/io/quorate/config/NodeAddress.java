package io.quorate.config;

import io.quorate.config.keys.HostPattern;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;

/**
 * The address at which other nodes reach a node. Host names are kept and resolved at each connection, so that a node
 * can move.
 *
 * @param host a name or an IP address, without brackets
 * @param port 0 if neither the text nor {@code DefaultRaftPort} gives one
 */
public record NodeAddress(String host, int port) {

    private static final int HIGHEST_PORT = 65_535;

    /**
     * Parses {@code host}, {@code host:port}, {@code [v6]}, {@code [v6]:port} or a bare IPv6 address; empty for
     * anything else.
     *
     * @param defaultPort used if the text has no port; 0 for none
     */
    public static Optional<NodeAddress> parse(String text, int defaultPort) {
        String address = text.strip();
        if (address.startsWith("[")) {
            int end = address.indexOf(']');
            return end < 0 ? Optional.empty() : of(address.substring(1, end), address.substring(end + 1), defaultPort);
        }
        int colon = address.indexOf(':');
        boolean isBareV6 = colon >= 0 && colon != address.lastIndexOf(':');
        return colon < 0 || isBareV6
                ? of(address, "", defaultPort)
                : of(address.substring(0, colon), address.substring(colon), defaultPort);
    }

    /** Like {@link #parse}, with an optional node ID: {@code [id@]host[:port]}. */
    public static Optional<NodeAddress> parseWithOptionalNodeId(String entry, int defaultPort) {
        int atSignIndex = entry.indexOf('@');
        return atSignIndex == 0 ? Optional.empty() : parse(entry.substring(atSignIndex + 1), defaultPort);
    }

    private static Optional<NodeAddress> of(String host, String colonAndPort, int defaultPort) {
        boolean isHost = host.contains(":") ? HostPattern.isAddress(host) : host.matches("[^\\s/\\[\\],;@]+");
        if (!isHost || !colonAndPort.matches("|:\\d{1,5}")) {
            return Optional.empty();
        }
        int port = colonAndPort.isEmpty() ? defaultPort : Integer.parseInt(colonAndPort.substring(1));
        return port > HIGHEST_PORT
                ? Optional.empty()
                : Optional.of(new NodeAddress(host.toLowerCase(Locale.ROOT), port));
    }

    /** Whether this is a wildcard address such as 0.0.0.0, which other nodes cannot connect to. */
    public boolean isWildcard() {
        return host.equals("*")
                || ipLiteral().map(InetAddress::isAnyLocalAddress).orElse(false);
    }

    public boolean isLoopback() {
        return host.equals("localhost")
                || ipLiteral().map(InetAddress::isLoopbackAddress).orElse(false);
    }

    /** The IP address; empty for a host name. Does not use DNS. */
    Optional<InetAddress> ipLiteral() {
        if (!HostPattern.isAddress(host)) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** {@code host:port}, with brackets around an IPv6 address; the host alone when there is no port. */
    @Override
    public String toString() {
        String displayHost = host.contains(":") ? "[" + host + "]" : host;
        return port == 0 ? displayHost : displayHost + ":" + port;
    }
}
