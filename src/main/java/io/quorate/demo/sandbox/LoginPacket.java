package io.quorate.demo.sandbox;

import java.nio.charset.StandardCharsets;

/**
 * Reads the user name from a client's first packet. Source: MySQL client/server protocol, HandshakeResponse41: header 4
 * bytes, capabilities 4, packet size 4, character set 1, 23 reserved, then the null-terminated name. A TLS request is
 * the same packet without the name, which follows encrypted.
 */
final class LoginPacket {

    private static final int NAME_OFFSET = 4 + 4 + 4 + 1 + 23;

    private LoginPacket() {}

    /** The user name; an empty string if the client requests TLS. */
    static String account(byte[] packet) {
        for (int end = NAME_OFFSET; end < packet.length; end++) {
            if (packet[end] == 0) {
                return new String(packet, NAME_OFFSET, end - NAME_OFFSET, StandardCharsets.UTF_8);
            }
        }
        return "";
    }
}
