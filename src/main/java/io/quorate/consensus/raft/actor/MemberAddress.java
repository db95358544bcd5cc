package io.quorate.consensus.raft.actor;

import java.net.URI;
import java.net.URISyntaxException;

/** Validates the {@code host:port} address of a member. */
public final class MemberAddress {

    private static final int MAX_PORT = 65_535;

    private MemberAddress() {}

    /**
     * Whether the transport can parse the address. It reads addresses as URIs, so a host name must not contain an
     * underscore.
     *
     * @param address {@code host:port}, with an IPv6 address in brackets
     */
    public static boolean isUsable(String address) {
        try {
            URI uri = new URI("akka://node@" + address);
            return uri.getHost() != null && uri.getPort() > 0 && uri.getPort() <= MAX_PORT;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
