package io.quorate.adapters.mysql.binlog;

import com.mysql.cj.NativeSession;
import com.mysql.cj.conf.PropertyKey;
import com.mysql.cj.conf.RuntimeProperty;
import com.mysql.cj.exceptions.CJException;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.jdbc.exceptions.SQLExceptionsMapping;
import com.mysql.cj.protocol.a.NativePacketPayload;
import com.mysql.cj.protocol.a.NativeProtocol;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Requests events as a replica does, but stops at the end of the binary log. Source: MySQL internals,
 * {@code COM_BINLOG_DUMP}.
 */
public final class BinlogDump {

    private static final byte COM_BINLOG_DUMP = 0x12;
    private static final short BINLOG_DUMP_NON_BLOCK = 1;

    /** Makes MariaDB send the original statements of row events. On MySQL the bit only selects a heartbeat format. */
    private static final short SEND_ANNOTATE_ROWS = 2;

    /** A source disconnects any replica that has the same server ID as a new reader. No replica has the ID 0. */
    private static final int NO_SERVER_ID = 0;

    private static final int EOF = 0xfe;

    private BinlogDump() {}

    /** @return false if the reader stopped before the end of the log, which leaves the connection unusable */
    public static boolean run(Connection connection, String file, long position, Predicate<RawEvent> reader)
            throws SQLException {
        NativeProtocol protocol =
                ((NativeSession) connection.unwrap(JdbcConnection.class).getSession()).getProtocol();
        byte[] command = command(file, position);
        NativePacketPayload request = new NativePacketPayload(command);
        request.setPosition(command.length);
        // The driver applies max_allowed_packet to what it reads, but an event can be larger than any statement.
        RuntimeProperty<Integer> packetLimit =
                protocol.getPropertySet().getIntegerProperty(PropertyKey.maxAllowedPacket);
        int statementLimit = packetLimit.getValue();
        packetLimit.setValue(Integer.MAX_VALUE);
        try {
            NativePacketPayload packet = protocol.sendCommand(request, false, 0);
            boolean hasChecksums = false;
            while (true) {
                protocol.checkErrorMessage(packet);
                byte[] bytes = packet.getByteBuffer();
                if ((bytes[0] & 0xff) == EOF) {
                    return true;
                }
                RawEvent event = new RawEvent(Arrays.copyOfRange(bytes, 1, packet.getPayloadLength()), hasChecksums);
                hasChecksums = event.isFormatDescription() ? event.announcesChecksums() : hasChecksums;
                if (!reader.test(event)) {
                    return false;
                }
                packet = protocol.readMessage(null);
            }
        } catch (CJException e) {
            throw SQLExceptionsMapping.translateException(e);
        } finally {
            packetLimit.setValue(statementLimit);
        }
    }

    private static byte[] command(String file, long position) {
        byte[] name = file.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(11 + name.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(COM_BINLOG_DUMP)
                .putInt((int) Math.max(4, position))
                .putShort((short) (BINLOG_DUMP_NON_BLOCK | SEND_ANNOTATE_ROWS))
                .putInt(NO_SERVER_ID)
                .put(name)
                .array();
    }
}
