package io.quorate.adapters.mysql.simulated;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Encodes a server's packets in the MySQL client/server protocol 4.1. All columns are text. */
final class Reply {

    /**
     * PROTOCOL_41, TRANSACTIONS, SECURE_CONNECTION, MULTI_STATEMENTS, MULTI_RESULTS, PLUGIN_AUTH, DEPRECATE_EOF,
     * LONG_FLAG.
     */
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
        writeInteger(10, 1).writeNullTerminated(version).writeInteger(1, 4).writeNullTerminated("n".repeat(8));
        writeInteger(CAPABILITIES, 2)
                .writeInteger(UTF8MB4, 1)
                .writeInteger(AUTOCOMMIT, 2)
                .writeInteger(CAPABILITIES >> 16, 2);
        return writeInteger(21, 1)
                .writeInteger(0, 10)
                .writeNullTerminated("n".repeat(12))
                .writeNullTerminated("caching_sha2_password")
                .endPacket();
    }

    /** A result set, or an OK packet if there are no rows. */
    Reply result(List<Map<String, String>> rows, boolean hasMore) {
        if (!rows.isEmpty()) {
            writeInteger(rows.get(0).size(), 1).endPacket();
            rows.get(0).keySet().forEach(this::writeColumnDefinition);
            for (Map<String, String> row : rows) {
                row.values().forEach(this::writeLengthEncoded);
                endPacket();
            }
        }
        writeInteger(rows.isEmpty() ? OK : END_OF_ROWS, 1).writeInteger(0, 2);
        return writeInteger(AUTOCOMMIT | (hasMore ? MORE_RESULTS : 0), 2)
                .writeInteger(0, 2)
                .endPacket();
    }

    byte[] bytes() {
        return packets.toByteArray();
    }

    /** Protocol::ColumnDefinition41. */
    private void writeColumnDefinition(String name) {
        List.of("def", "", "", "", name, name).forEach(this::writeLengthEncoded);
        writeInteger(12, 1)
                .writeInteger(UTF8MB4, 2)
                .writeInteger(1024, 4)
                .writeInteger(VAR_STRING, 1)
                .writeInteger(0, 5)
                .endPacket();
    }

    private void writeLengthEncoded(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 250) {
            writeInteger(TWO_BYTE_LENGTH, 1).writeInteger(bytes.length, 2);
        } else {
            writeInteger(bytes.length, 1);
        }
        payload.writeBytes(bytes);
    }

    private Reply writeNullTerminated(String value) {
        payload.writeBytes(value.getBytes(StandardCharsets.UTF_8));
        return writeInteger(0, 1);
    }

    private Reply writeInteger(int value, int byteCount) {
        writeLittleEndian(payload, value, byteCount);
        return this;
    }

    private Reply endPacket() {
        writeLittleEndian(packets, payload.size(), 3);
        packets.write(sequence++);
        packets.writeBytes(payload.toByteArray());
        payload.reset();
        return this;
    }

    private static void writeLittleEndian(ByteArrayOutputStream out, int value, int byteCount) {
        for (int i = 0, remainingBits = value; i < byteCount; i++, remainingBits >>>= 8) {
            out.write(remainingBits);
        }
    }
}
