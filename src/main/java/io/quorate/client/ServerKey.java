package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a server by host and port. The port is 0 if it is unknown.
 *
 * @param host a name or an IP address; IPv6 without brackets
 */
public record ServerKey(String host, int port) implements Comparable<ServerKey> {

    public static final int DEFAULT_PORT = 3306;

    private static final Pattern IPV6_WITH_PORT = Pattern.compile("(.*::.*|(?:[^:]+:){7}[^:]+):([1-9][0-9]{3,4})");

    /**
     * {@code host:port} or {@code host}; IPv6 as {@code [v6]:port}, {@code [v6]}, {@code v6}, or {@code v6:port} as the
     * nodes print it. Without brackets, a last group of four or five decimal digits is the port.
     */
    public static ServerKey parse(String text, int defaultPort) {
        String address = text.strip();
        int bracket = address.indexOf(']');
        if (address.startsWith("[") && bracket > 0) {
            String afterBracket = address.substring(bracket + 1);
            return new ServerKey(
                    address.substring(1, bracket),
                    afterBracket.startsWith(":") ? parsePort(text, afterBracket.substring(1)) : defaultPort);
        }
        Matcher printed = IPV6_WITH_PORT.matcher(address);
        if (printed.matches()) {
            return new ServerKey(printed.group(1), parsePort(text, printed.group(2)));
        }
        int firstColon = address.indexOf(':');
        if (firstColon < 0 || firstColon != address.lastIndexOf(':')) {
            return new ServerKey(address, defaultPort);
        }
        return new ServerKey(address.substring(0, firstColon), parsePort(text, address.substring(firstColon + 1)));
    }

    public static ServerKey parse(String text) {
        return parse(text, DEFAULT_PORT);
    }

    private static int parsePort(String address, String text) {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port < 65_536) {
                return port;
            }
        } catch (NumberFormatException notANumber) {
            // Reported below, together with the whole input.
        }
        throw new IllegalArgumentException(
                "Invalid port in '" + address + "': '" + text + "' is not a number between 1 and 65535");
    }

    /** Reads a server key. Returns empty for a key with an empty host name, which the API uses to mean no server. */
    static Optional<ServerKey> of(JsonNode key) {
        String host = key.path("Hostname").asText();
        return host.isEmpty()
                ? Optional.empty()
                : Optional.of(new ServerKey(host, key.path("Port").asInt()));
    }

    @Override
    public int compareTo(ServerKey other) {
        int hostOrder = host.compareTo(other.host);
        return hostOrder != 0 ? hostOrder : Integer.compare(port, other.port);
    }

    /** {@code host:port}, with brackets around an IPv6 address. */
    public String toUriAuthority() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : toString();
    }

    /** {@code host:port}, as the nodes write it. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
