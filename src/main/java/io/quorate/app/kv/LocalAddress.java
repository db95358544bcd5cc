package io.quorate.app.kv;

import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds the address at which other machines reach this machine. */
final class LocalAddress {

    /** A documentation address (RFC 5737) that no host has, so the default route applies to it. */
    private static final String UNASSIGNED_ADDRESS = "192.0.2.1";

    private LocalAddress() {}

    /**
     * Returns the first IPv4 address of the given interface. If no interface is given, tries the source address of
     * the default route, then the first non-loopback interface, then 127.0.0.1.
     *
     * @throws IllegalArgumentException if the interface does not exist or has no IPv4 address
     */
    static String of(Optional<String> networkInterface) {
        try {
            if (networkInterface.isPresent()) {
                String name = networkInterface.get();
                return Optional.ofNullable(NetworkInterface.getByName(name))
                        .flatMap(LocalAddress::firstIpv4Address)
                        .orElseThrow(() -> new IllegalArgumentException("--iface " + name
                                + ": no such network interface, or the interface has no IPv4 address"));
            }
            Optional<String> defaultRouteSource = defaultRouteAddress();
            if (defaultRouteSource.isPresent()) {
                return defaultRouteSource.get();
            }
            List<NetworkInterface> interfaces = Collections.list(NetworkInterface.getNetworkInterfaces());
            for (NetworkInterface candidate : interfaces) {
                if (candidate.isUp()
                        && !candidate.isLoopback()
                        && firstIpv4Address(candidate).isPresent()) {
                    return firstIpv4Address(candidate).get();
                }
            }
        } catch (SocketException e) {
            throw new IllegalArgumentException("the network interfaces cannot be listed: " + e.getMessage(), e);
        }
        return "127.0.0.1";
    }

    /**
     * Consults the routing table without sending a packet. The first interface is a poor guess, because it may be a
     * container bridge.
     */
    private static Optional<String> defaultRouteAddress() {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(UNASSIGNED_ADDRESS, 9));
            return Optional.of(socket.getLocalAddress())
                    .filter(address -> address instanceof Inet4Address
                            && !address.isAnyLocalAddress()
                            && !address.isLoopbackAddress())
                    .map(InetAddress::getHostAddress);
        } catch (SocketException noRoute) {
            return Optional.empty();
        }
    }

    private static Optional<String> firstIpv4Address(NetworkInterface networkInterface) {
        return Collections.list(networkInterface.getInetAddresses()).stream()
                .filter(Inet4Address.class::isInstance)
                .map(InetAddress::getHostAddress)
                .findFirst();
    }
}
