package io.quorate.mysql.simulated;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Encodes a server's packets in the MySQL client/server protocol 4.1. All columns are text. */
final class Reply {

    /** PROTOCOL_41, TRANSACTIONS, SECURE_CONNECTION, MULTI_STATEMENTS, MULTI_RESULTS, PLUGIN_AUTH, DEPRECATE_EOF, LONG_FLAG. */
    private static final int CAPABILITIES = 0x200 | 0x2000 | 0x8000 | 0x10000 | 0x20000 | 0x80000 | 0x1000000 | 0x4;

    private static final int AUTOCOMMIT = 0x2;
    private static final int MORE_RESULTS = 0x8;
    private static final int UTF8MB4 = 255;
    private static final int VAR_STRING = 0xfd;
    private static final int OK = 0;
    private static final int END_OF_ROWS = 0xfe;
    private static final int TWO_BYTE_LENGTH = 0xfc;

    private final ByteArrayOutputStream packets = new ByteArrayOutputStream();
    private final ByteArrayOutputStream payload = new ByteArrayOutputStream();
    private int sequence;

    Reply(int firstSequence) {
        this.sequence = firstSequence;
    }

    /** Protocol::HandshakeV10. The server accepts any password, so the nonce is constant. */
    Reply handshake(String version) {
        integer(10, 1).terminated(version).integer(1, 4).terminated("n".repeat(8));
        integer(CAPABILITIES, 2).integer(UTF8MB4, 1).integer(AUTOCOMMIT, 2).integer(CAPABILITIES >> 16, 2);
        return integer(21, 1)
                .integer(0, 10)
                .terminated("n".repeat(12))
                .terminated("caching_sha2_password")
                .endPacket();
    }

    /** A result set, or an OK packet if there are no rows. */
    Reply result(List<Map<String, String>> rows, boolean hasMore) {
        if (!rows.isEmpty()) {
            integer(rows.get(0).size(), 1).endPacket();
            rows.get(0).keySet().forEach(this::column);
            for (Map<String, String> row : rows) {
                row.values().forEach(this::text);
                endPacket();
            }
        }
        integer(rows.isEmpty() ? OK : END_OF_ROWS, 1).integer(0, 2);
        return integer(AUTOCOMMIT | (hasMore ? MORE_RESULTS : 0), 2)
                .integer(0, 2)
                .endPacket();
    }

    byte[] bytes() {
        return packets.toByteArray();
    }

    /** Protocol::ColumnDefinition41. */
    private void column(String name) {
        List.of("def", "", "", "", name, name).forEach(this::text);
        integer(12, 1)
                .integer(UTF8MB4, 2)
                .integer(1024, 4)
                .integer(VAR_STRING, 1)
                .integer(0, 5)
                .endPacket();
    }

    private void text(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 250) {
            integer(TWO_BYTE_LENGTH, 1).integer(bytes.length, 2);
        } else {
            integer(bytes.length, 1);
        }
        payload.writeBytes(bytes);
    }

    private Reply terminated(String value) {
        payload.writeBytes(value.getBytes(StandardCharsets.UTF_8));
        return integer(0, 1);
    }

    private Reply integer(int value, int bytes) {
        littleEndian(payload, value, bytes);
        return this;
    }

    private Reply endPacket() {
        littleEndian(packets, payload.size(), 3);
        packets.write(sequence++);
        packets.writeBytes(payload.toByteArray());
        payload.reset();
        return this;
    }

    private static void littleEndian(ByteArrayOutputStream out, int value, int bytes) {
        for (int i = 0, rest = value; i < bytes; i++, rest >>>= 8) {
            out.write(rest);
        }
    }
}
