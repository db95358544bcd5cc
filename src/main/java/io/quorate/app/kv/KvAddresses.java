package io.quorate.app.kv;

import java.util.Optional;
import java.util.Set;

/**
 * A node's addresses, with hraftd's defaults applied. If only one of the HTTP and Raft addresses is given, the other is
 * derived from it: the Raft port is the HTTP port plus 1000. For an empty or wildcard host, the node advertises this
 * machine's address. An explicit host is used as given. Without either address, the node listens on loopback.
 *
 * @param http the advertised HTTP {@code host:port}
 * @param raft the advertised Raft {@code host:port}
 * @param listen the HTTP bind address; all interfaces if an option gives only a port
 */
public record KvAddresses(String http, String raft, String listen) {

    private static final int DEFAULT_HTTP_PORT = 11_000;
    private static final int RAFT_PORT_OFFSET = 1_000;
    private static final int MAX_PORT = 65_535;
    private static final Set<String> WILDCARD_HOSTS = Set.of("", "0.0.0.0", "[::]");
    private static final Set<String> LOOPBACK_HOSTS = Set.of("127.0.0.1", "localhost", "[::1]");

    /**
     * @param localAddress this machine's address
     * @throws IllegalArgumentException if an option is invalid
     */
    public static KvAddresses of(Optional<String> http, Optional<String> raft, String localAddress) {
        int httpPort = http.map(address -> port("--haddr", address))
                .orElseGet(() -> raft.map(address -> port("--raddr", address) - RAFT_PORT_OFFSET)
                        .orElse(DEFAULT_HTTP_PORT));
        int raftPort = raft.map(address -> port("--raddr", address)).orElse(httpPort + RAFT_PORT_OFFSET);
        if (httpPort < 1) {
            throw new IllegalArgumentException("--raddr " + raft.get() + " leaves no port for HTTP, which would be "
                    + httpPort + "; give --haddr too");
        }
        if (raftPort > MAX_PORT) {
            throw new IllegalArgumentException("--haddr " + http.get() + " leaves no port for Raft, which would be "
                    + raftPort + "; give --raddr too");
        }
        String httpHost = http.map(KvAddresses::host)
                .or(() -> raft.map(KvAddresses::host))
                .orElse("127.0.0.1");
        String raftHost = raft.map(KvAddresses::host).orElse(httpHost);
        boolean bindsAllInterfaces = WILDCARD_HOSTS.contains(httpHost)
                || (http.isEmpty() && raft.isPresent() && httpHost.equals(localAddress));
        if (httpPort == raftPort && (isLocal(httpHost, localAddress) || httpHost.equals(raftHost))) {
            throw new IllegalArgumentException(
                    "--haddr and --raddr both have the port " + httpPort + "; HTTP and Raft need different ports");
        }
        return new KvAddresses(
                (bindsAllInterfaces ? localAddress : httpHost) + ":" + httpPort,
                (WILDCARD_HOSTS.contains(raftHost) ? localAddress : raftHost) + ":" + raftPort,
                (bindsAllInterfaces ? "" : httpHost) + ":" + httpPort);
    }

    /**
     * Returns the addresses as Quorate's first release advertised them, with this machine's address in place of a
     * loopback host. A node whose stored Raft log uses that form must keep it, because the addresses make up the node
     * ID.
     */
    KvAddresses withLegacyIdentity(String localAddress) {
        return new KvAddresses(
                replaceLoopbackHost(http, localAddress), replaceLoopbackHost(raft, localAddress), listen);
    }

    private static String replaceLoopbackHost(String address, String localAddress) {
        return LOOPBACK_HOSTS.contains(host(address))
                ? localAddress + address.substring(host(address).length())
                : address;
    }

    /**
     * Returns the address at which this node's HTTP port can be reached. It differs from {@link #http} after
     * {@code withLegacyIdentity}, where the node listens on a loopback host but advertises this machine's address.
     */
    public String reachableHttp() {
        return host(listen).isEmpty() ? http : listen;
    }

    /**
     * Returns the host at which to contact other nodes on this machine: the loopback host if this node listens on one,
     * and otherwise this machine's address.
     */
    String localHost(String localAddress) {
        return LOOPBACK_HOSTS.contains(host(listen)) ? host(listen) : localAddress;
    }

    /** hraftd's node ID, which contains both addresses so that either can be found from the other. */
    public String nodeId() {
        return http + "," + raft;
    }

    /** Whether an entry of {@code --rjoin} refers to this node. */
    public boolean isSelf(String entry, String localAddress) {
        return entry.equals(http)
                || (port("--rjoin", entry) == port("--haddr", http) && isLocal(host(entry), localAddress));
    }

    /** Fills in the host of an {@code --rjoin} entry that has none. */
    public static String withDefaultHost(String entry, String localAddress) {
        return (host(entry).isEmpty() ? localAddress : host(entry)) + ":" + port("--rjoin", entry);
    }

    /** Whether the host of the address is a loopback host. */
    static boolean isLoopback(String address) {
        return LOOPBACK_HOSTS.contains(host(address));
    }

    private static boolean isLocal(String host, String localAddress) {
        return WILDCARD_HOSTS.contains(host) || LOOPBACK_HOSTS.contains(host) || host.equals(localAddress);
    }

    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        return colon < 0 ? address : address.substring(0, colon);
    }

    private static int port(String option, String address) {
        String digits = address.substring(address.lastIndexOf(':') + 1);
        if (!digits.matches("\\d{1,5}") || Integer.parseInt(digits) > MAX_PORT || Integer.parseInt(digits) < 1) {
            throw new IllegalArgumentException(option + " is \"" + address + "\"; expected host:port or :port");
        }
        return Integer.parseInt(digits);
    }
}
