package io.quorate.bench.fleet;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds one reply of the MySQL client/server protocol: text result sets, with {@code CLIENT_DEPRECATE_EOF}. */
final class Packets {
    /**
     * The server's capability flags: long passwords, long column flags, protocol 4.1, transactions, multiple statements
     * and results, plugin authentication, and no EOF packets.
     */
    private static final int CAPABILITIES = 0x010BA205;

    static final int CLIENT_SSL = 0x800;

    private static final int AUTOCOMMIT = 2;
    private static final int MORE_RESULTS = 8;
    private static final byte UTF8MB4 = (byte) 255;
    private static final byte VAR_STRING = (byte) 253;

    private final ByteBuffer out = ByteBuffer.allocate(1 << 17).order(ByteOrder.LITTLE_ENDIAN);
    private final Map<String, byte[]> columnDefinitions = new HashMap<>();
    private int sequenceId;
    private int packetStart;
    private int status;

    void reset(int firstSequenceId) {
        out.clear();
        sequenceId = firstSequenceId;
        status = AUTOCOMMIT;
    }

    /** Sets whether the result that is written next is followed by another result. */
    void setMoreResults(boolean hasMoreResults) {
        status = AUTOCOMMIT | (hasMoreResults ? MORE_RESULTS : 0);
    }

    ByteBuffer bytes() {
        return out.flip();
    }

    void writeHandshake(int connectionId, boolean offersTls) {
        beginPacket()
                .put((byte) 10)
                .put(utf8(SimulatedServer.VERSION + "\0"))
                .putInt(connectionId)
                .put(utf8("saltsalt\0"));
        out.putShort((short) (CAPABILITIES | (offersTls ? CLIENT_SSL : 0)))
                .put(UTF8MB4)
                .putShort((short) status)
                .putShort((short) (CAPABILITIES >>> 16));
        out.put((byte) 21).put(new byte[10]).put(utf8("saltsaltsalt\0mysql_native_password\0"));
        endPacket();
    }

    void writeOk() {
        writeStatusPacket(0);
    }

    private void writeStatusPacket(int header) {
        beginPacket()
                .put((byte) header)
                .putShort((short) 0)
                .putShort((short) status)
                .putShort((short) 0);
        endPacket();
    }

    void writeError(int errorCode, String message) {
        beginPacket().put((byte) 0xFF).putShort((short) errorCode).put(utf8("#HY000" + message));
        endPacket();
    }

    void writeResultSet(List<String> columns, List<List<String>> rows) {
        beginPacket().put((byte) columns.size());
        endPacket();
        columns.forEach(this::writeColumnDefinition);
        for (List<String> row : rows) {
            beginPacket();
            row.forEach(this::writeLengthEncoded);
            endPacket();
        }
        writeStatusPacket(0xFE);
    }

    private void writeColumnDefinition(String name) {
        beginPacket();
        byte[] cachedDefinition = columnDefinitions.get(name);
        if (cachedDefinition != null) {
            out.put(cachedDefinition);
        } else {
            List.of("def", "", "", "", name, "").forEach(this::writeLengthEncoded);
            out.put((byte) 12)
                    .put(UTF8MB4)
                    .put((byte) 0)
                    .putInt(1024)
                    .put(VAR_STRING)
                    .put(new byte[5]);
            columnDefinitions.put(name, Arrays.copyOfRange(out.array(), packetStart + 4, out.position()));
        }
        endPacket();
    }

    private void writeLengthEncoded(String value) {
        byte[] bytes = utf8(value);
        if (bytes.length < 251) {
            out.put((byte) bytes.length);
        } else {
            out.put((byte) 252).putShort((short) bytes.length);
        }
        out.put(bytes);
    }

    private ByteBuffer beginPacket() {
        packetStart = out.position();
        return out.putInt(0);
    }

    private void endPacket() {
        out.putInt(packetStart, (out.position() - packetStart - 4) | (sequenceId << 24));
        sequenceId++;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
