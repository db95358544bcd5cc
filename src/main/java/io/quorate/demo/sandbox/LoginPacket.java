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

    /**
     * Clears {@code CLIENT_SSL} in a server's greeting. In HandshakeV10, the null-terminated version is followed by the
     * connection ID 4, the seed 8, a filler 1, and the capabilities.
     */
    static void removeTlsOffer(byte[] greeting, int length) {
        int flagsOffset = new String(greeting, 0, length, StandardCharsets.ISO_8859_1).indexOf(0, 5) + 1 + 4 + 8 + 1;
        if (flagsOffset + 1 < length && greeting[4] == 10) {
            greeting[flagsOffset + 1] &= (byte) ~0x08;
        }
    }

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
