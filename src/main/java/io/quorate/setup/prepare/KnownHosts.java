package io.quorate.setup.prepare;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The hosts from which an account logs in. They are IP addresses, because a server matches a name only if it uses
 * reverse DNS.
 *
 * @param unresolved the names whose addresses are missing
 */
public record KnownHosts(List<String> addresses, List<String> unresolved) {

    /** The name that stands for the machine on which the command runs. */
    public static final String THIS_MACHINE = "localhost";

    private static final Pattern ZERO_RUN = Pattern.compile("(^|:)(0+(:|$)){2,}");

    /** Resolves the names. A loopback address becomes the addresses from which this machine reaches the servers. */
    public static KnownHosts of(Collection<String> names, List<InstanceKey> servers) {
        Set<String> addresses = new TreeSet<>();
        List<String> unresolved = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            try {
                for (InetAddress address : InetAddress.getAllByName(name)) {
                    if (address.isLoopbackAddress()) {
                        servers.forEach(server -> localAddressTowards(server).ifPresent(addresses::add));
                    } else {
                        addresses.add(text(address));
                    }
                }
            } catch (UnknownHostException _) {
                unresolved.add(name);
            }
        }
        return new KnownHosts(List.copyOf(addresses), List.copyOf(unresolved));
    }

    /** Adds the address from which the configuration makes a node connect. */
    public KnownHosts with(Optional<InetAddress> bindAddress) {
        return new KnownHosts(
                Stream.concat(addresses.stream(), bindAddress.map(KnownHosts::text).stream())
                        .distinct()
                        .toList(),
                unresolved);
    }

    /** Empty without a route. Connecting a datagram socket sends nothing. */
    static Optional<String> localAddressTowards(InstanceKey server) {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(address);
            return Optional.of(text(socket.getLocalAddress()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The address as a server prints it, which for IPv6 is the short form of RFC 5952. */
    static String text(InetAddress address) {
        String full = address.getHostAddress().replaceFirst("%.*", "");
        return ZERO_RUN.matcher(full)
                .results()
                .reduce((first, second) -> zeros(second.group()) > zeros(first.group()) ? second : first)
                .map(run -> full.substring(0, run.start()) + "::" + full.substring(run.end()))
                .orElse(full);
    }

    private static long zeros(String run) {
        return run.chars().filter(character -> character == '0').count();
    }
}
