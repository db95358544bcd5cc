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

    private static final int AUTOCOMMIT = 2;
    private static final int MORE_RESULTS = 8;
    private static final byte UTF8MB4 = (byte) 255;
    private static final byte VAR_STRING = (byte) 253;

    private final ByteBuffer out = ByteBuffer.allocate(1 << 17).order(ByteOrder.LITTLE_ENDIAN);
    private final Map<String, byte[]> definitions = new HashMap<>();
    private int sequence;
    private int start;
    private int status;

    void reset(int firstSequence) {
        out.clear();
        sequence = firstSequence;
        status = AUTOCOMMIT;
    }

    /** Sets whether the result that is written next is followed by another result. */
    void setMoreResults(boolean follows) {
        status = AUTOCOMMIT | (follows ? MORE_RESULTS : 0);
    }

    ByteBuffer bytes() {
        return out.flip();
    }

    void greeting(int connectionId) {
        begin().put((byte) 10)
                .put(utf8(SimulatedServer.VERSION + "\0"))
                .putInt(connectionId)
                .put(utf8("saltsalt\0"));
        out.putShort((short) CAPABILITIES).put(UTF8MB4).putShort((short) status).putShort((short)
                (CAPABILITIES >>> 16));
        out.put((byte) 21).put(new byte[10]).put(utf8("saltsaltsalt\0mysql_native_password\0"));
        end();
    }

    void ok() {
        writeStatusPacket(0);
    }

    private void writeStatusPacket(int header) {
        begin().put((byte) header).putShort((short) 0).putShort((short) status).putShort((short) 0);
        end();
    }

    void error(int number, String message) {
        begin().put((byte) 0xFF).putShort((short) number).put(utf8("#HY000" + message));
        end();
    }

    void table(List<String> columns, List<List<String>> rows) {
        begin().put((byte) columns.size());
        end();
        columns.forEach(this::column);
        for (List<String> row : rows) {
            begin();
            row.forEach(this::writeLengthEncoded);
            end();
        }
        writeStatusPacket(0xFE);
    }

    private void column(String name) {
        begin();
        byte[] known = definitions.get(name);
        if (known != null) {
            out.put(known);
        } else {
            List.of("def", "", "", "", name, "").forEach(this::writeLengthEncoded);
            out.put((byte) 12)
                    .put(UTF8MB4)
                    .put((byte) 0)
                    .putInt(1024)
                    .put(VAR_STRING)
                    .put(new byte[5]);
            definitions.put(name, Arrays.copyOfRange(out.array(), start + 4, out.position()));
        }
        end();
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

    private ByteBuffer begin() {
        start = out.position();
        return out.putInt(0);
    }

    private void end() {
        out.putInt(start, (out.position() - start - 4) | (sequence << 24));
        sequence++;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
