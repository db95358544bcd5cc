package io.quorate.app.cluster;

import io.quorate.demo.sandbox.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host for one node, with its own network namespace, host name and resolver files. Its DNS server never answers, so
 * names resolve only while the private hosts file lists them.
 */
final class IsolatedHost implements Network {

    /** The name under which the node reaches the test's servers. */
    static final String SERVERS_HOST_NAME = "servers.quorate.test";

    private static final String SETUP_SCRIPT = "mount --bind \"$0/hosts\" /etc/hosts"
            + " && mount --bind \"$0/resolv.conf\" /etc/resolv.conf && hostname isolated-node && exec \"$@\"";

    private final NamespaceNetwork network = NamespaceNetwork.open(1);
    private final Path folder;
    private final List<TcpRelay> relays = new ArrayList<>();
    private final List<String> addresses =
            List.of(network.hostAddress(), network.hostAddress().replaceFirst("254$", "253"));
    private int addressIndex;
    private String ownHostName = "isolated-node";

    IsolatedHost(Path folder) throws IOException {
        this.folder = folder;
        String bridge =
                Commands.run("ip", "-o", "addr", "show", "to", addresses.get(0)).split("\\s+")[1];
        Commands.run("ip", "addr", "add", addresses.get(1) + "/25", "dev", bridge);
        Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n");
        runInNamespace(
                "nft",
                "add table inet host; add chain inet host dns { type filter hook input priority 0; };"
                        + " add rule inet host dns udp dport 53 drop;"
                        + " add chain inet host in { type filter hook input priority 0; };"
                        + " add chain inet host out { type filter hook output priority 0; }");
        setServersResolvable(true);
    }

    /** Forwards {@code port} on both possible addresses of {@link #SERVERS_HOST_NAME} to a local loopback port. */
    void exposePort(int port, int loopbackPort) throws IOException {
        for (String address : addresses) {
            relays.add(new TcpRelay(address, port, loopbackPort));
        }
    }

    String serversAddress() {
        return addresses.get(addressIndex);
    }

    /** If the argument is false, lookups of {@link #SERVERS_HOST_NAME} go to the unresponsive DNS server. */
    void setServersResolvable(boolean isResolvable) {
        try {
            // Written in place, because a bind mount keeps showing a file that was replaced.
            Files.writeString(
                    folder.resolve("hosts"),
                    "127.0.0.1 localhost " + ownHostName + "\n"
                            + (isResolvable ? serversAddress() + " " + SERVERS_HOST_NAME + "\n" : ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends lookups of the host's own name to the unresponsive DNS server. */
    void makeOwnHostNameUnresolvable() {
        ownHostName = "";
        setServersResolvable(true);
    }

    /** Points {@link #SERVERS_HOST_NAME} at the other address, and drops all server traffic at the old address. */
    void changeServersAddress() {
        heal();
        dropServerTraffic();
        addressIndex = 1 - addressIndex;
        setServersResolvable(true);
    }

    void dropServerTraffic() {
        drop("in", "ip saddr " + serversAddress() + " tcp dport != " + httpPort());
        drop("out", "ip daddr " + serversAddress() + " tcp sport != " + httpPort());
    }

    /** Drops the packets of the open connections only, as a NAT gateway that lost its state does. */
    void dropOpenConnections() {
        Matcher ports = Pattern.compile(":(\\d+)\\s+\\S+:\\d+").matcher(runSocketStatsCommand("-tnH"));
        while (ports.find()) {
            drop("in", "tcp dport " + ports.group(1));
            drop("out", "tcp sport " + ports.group(1));
        }
    }

    void resetConnections() {
        runSocketStatsCommand("-KtnH");
    }

    private String runSocketStatsCommand(String options) {
        return runInNamespace("ss", options, "state", "established", "sport", "!=", ":" + httpPort());
    }

    private void drop(String chain, String packetFilter) {
        runInNamespace("nft", "add rule inet host " + chain + " " + packetFilter + " drop");
    }

    void heal() {
        runInNamespace("nft", "flush chain inet host in; flush chain inet host out");
    }

    private String runInNamespace(String... command) {
        List<String> fullCommand = new ArrayList<>(network.nodeHosts().get(0).commandPrefix());
        fullCommand.addAll(List.of(command));
        return Commands.run(fullCommand.toArray(String[]::new));
    }

    @Override
    public List<NodeHost> nodeHosts() {
        NodeHost nodeHost = network.nodeHosts().get(0);
        List<String> prefix = new ArrayList<>(nodeHost.commandPrefix());
        prefix.addAll(List.of("unshare", "--mount", "--uts", "sh", "-c", SETUP_SCRIPT, folder.toString()));
        return List.of(new NodeHost(nodeHost.peerAddress(), nodeHost.clientAddress(), prefix));
    }

    @Override
    public int httpPort() {
        return network.httpPort();
    }

    @Override
    public int raftPort() {
        return network.raftPort();
    }

    @Override
    public void close() {
        try (network) {
            // Sockets that still retransmit keep the namespace alive, so the names of its links would stay in use.
            heal();
            runInNamespace("ip", "link", "del", "eth0");
            runInNamespace("ip", "link", "del", "eth1");
            for (TcpRelay relay : relays) {
                relay.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
