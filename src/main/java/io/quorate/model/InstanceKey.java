package io.quorate.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies one MySQL server process by host name or address and TCP port. Equality is exact and case-sensitive.
 *
 * <p>An IPv6 address is stored without brackets. {@link #toString()} returns orchestrator's form {@code host:port},
 * also for IPv6. {@link #toUriAuthority()} adds the brackets that make the port unambiguous.
 *
 * <p>A key may be invalid: servers report {@code _} or an empty host for "no source", and a detached replica reports
 * its source as {@code //host}. Check {@link #isValid()} before connecting.
 *
 * @param host a name or address; may be empty
 * @param port the TCP port; 0 if unknown
 */
public record InstanceKey(String host, int port) implements Comparable<InstanceKey> {

    /** MySQL's registered port, and {@code DefaultInstancePort}'s default. */
    public static final int DEFAULT_PORT = 3306;

    /** The address of a channel that only holds an account. A server with such a channel is no replica. */
    public static final InstanceKey NO_SOURCE = new InstanceKey("_", DEFAULT_PORT);

    private static final String DETACHED_PREFIX = "//";
    private static final Pattern HOST_PORT = Pattern.compile("([^:]+):([0-9]{1,9})");
    private static final Pattern HOST = Pattern.compile("[^:]+");
    private static final Pattern BRACKETED_IPV6 = Pattern.compile("\\[([:0-9a-fA-F]+)]:([0-9]{1,9})");

    /** The form of {@link #toString}. A last group of four or five decimal digits is far more often a port than not. */
    private static final Pattern IPV6_WITH_PORT =
            Pattern.compile("([:0-9a-fA-F]*::[:0-9a-fA-F]*|(?:[0-9a-fA-F]+:){7}[0-9a-fA-F]+):([1-9][0-9]{3,4})");

    private static final Pattern BARE_IPV6 = Pattern.compile("[:0-9a-fA-F]*:[:0-9a-fA-F]*");
    private static final Pattern IPV4 = Pattern.compile("[0-9]+\\.[0-9]+\\.[0-9]+\\.[0-9]+");

    /**
     * Parses {@code host}, {@code host:port}, {@code [v6]:port}, {@code v6:port} or {@code v6}; empty when the text is none of these.
     */
    public static Optional<InstanceKey> parse(String text, int defaultPort) {
        Matcher hostPort = HOST_PORT.matcher(text);
        if (hostPort.matches()) {
            return Optional.of(new InstanceKey(hostPort.group(1), Integer.parseInt(hostPort.group(2))));
        }
        if (HOST.matcher(text).matches()) {
            return Optional.of(new InstanceKey(text, defaultPort));
        }
        Matcher bracketed = BRACKETED_IPV6.matcher(text);
        if (bracketed.matches()) {
            return Optional.of(new InstanceKey(bracketed.group(1), Integer.parseInt(bracketed.group(2))));
        }
        Matcher printed = IPV6_WITH_PORT.matcher(text);
        if (printed.matches()) {
            return Optional.of(new InstanceKey(printed.group(1), Integer.parseInt(printed.group(2))));
        }
        return BARE_IPV6.matcher(text).matches() ? Optional.of(new InstanceKey(text, defaultPort)) : Optional.empty();
    }

    /** As {@link #parse(String, int)} with port 3306 where none is given. */
    public static Optional<InstanceKey> parse(String text) {
        return parse(text, DEFAULT_PORT);
    }

    /** Whether the key can be connected to: the host is not empty, {@code _} or detached, and the port is positive. */
    public boolean isValid() {
        return !host.isEmpty() && !host.equals("_") && !isDetached() && port > 0;
    }

    /**
     * Whether the host has the {@code //} prefix with which an operator or a recovery detached a replica from its
     * source.
     */
    public boolean isDetached() {
        return host.startsWith(DETACHED_PREFIX);
    }

    /** Adds the {@code //} prefix unless it is present. */
    public InstanceKey detached() {
        return isDetached() ? this : new InstanceKey(DETACHED_PREFIX + host, port);
    }

    /** Removes the {@code //} prefix if it is present. */
    public InstanceKey reattached() {
        return isDetached() ? new InstanceKey(host.substring(DETACHED_PREFIX.length()), port) : this;
    }

    /** Whether the host is written as a dotted quad; the numbers are not checked. */
    public boolean isIpv4() {
        return IPV4.matcher(host).matches();
    }

    /** {@code host:port}, with brackets around an IPv6 address. */
    public String toUriAuthority() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : toString();
    }

    /**
     * Implemented by hand because every map lookup calls it, and the record's generated method is slow until the JIT
     * has fully compiled it.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof InstanceKey key && port == key.port && host.equals(key.host);
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    /** By host, then by port. */
    @Override
    public int compareTo(InstanceKey other) {
        int hostOrder = host.compareTo(other.host);
        return hostOrder != 0 ? hostOrder : Integer.compare(port, other.port);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
