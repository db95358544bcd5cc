package io.quorate.adapters.mysql.connection;

import com.mysql.cj.NativeSession;
import com.mysql.cj.exceptions.CJException;
import com.mysql.cj.exceptions.ExceptionFactory;
import com.mysql.cj.jdbc.exceptions.SQLExceptionsMapping;
import com.mysql.cj.protocol.FullReadInputStream;
import com.mysql.cj.protocol.a.NativeConstants.IntegerDataType;
import com.mysql.cj.protocol.a.NativeMessageBuilder;
import com.mysql.cj.protocol.a.NativePacketPayload;
import com.mysql.cj.protocol.a.NativeProtocol;
import io.quorate.adapters.mysql.sql.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a batch of statements on the driver's protocol layer. JDBC would build a dozen objects for each column of each
 * result, and a probe has about a hundred columns. Source: MySQL internals, "Text Resultset".
 */
final class TextProtocol {

    private static final int HEADER_BYTES = 4;

    /** Far more than the six names of a column definition can take. */
    private static final int MAX_DEFINITION_BYTES = 1 << 20;

    private TextProtocol() {}

    /** Returns the rows of each statement. */
    static List<List<Row>> run(NativeSession session, String sql) throws SQLException {
        try {
            session.checkClosed();
            NativeProtocol protocol = session.getProtocol();
            byte[] text = sql.getBytes(StandardCharsets.UTF_8);
            // The command and the empty list of query attributes take up to 3 bytes, for which the driver reserves 16.
            NativePacketPayload request = new NativeMessageBuilder(
                            session.getServerSession().supportsQueryAttributes())
                    .buildComQuery(new NativePacketPayload(text.length + 16), session, text);
            List<List<Row>> results = new ArrayList<>();
            results.add(readResult(protocol, protocol.sendCommand(request, false, 0)));
            while (protocol.getServerSession().hasMoreResults()) {
                results.add(readResult(protocol, nextPacket(protocol)));
            }
            protocol.reclaimLargeReusablePacket();
            return results;
        } catch (CJException e) {
            throw SQLExceptionsMapping.translateException(e);
        }
    }

    private static List<Row> readResult(NativeProtocol protocol, NativePacketPayload first) throws SQLException {
        first.setPosition(0);
        long columnCount = first.readInteger(IntegerDataType.INT_LENENC);
        if (columnCount == 0) {
            protocol.readServerStatusForResultSets(first, false);
            return List.of();
        }
        if (columnCount < 0) {
            throw new SQLException("the server asked for a local file instead of sending a result");
        }
        ResultColumns columns = readColumns(protocol, Math.toIntExact(columnCount));
        boolean usesEofPackets = !protocol.getServerSession().isEOFDeprecated();
        if (usesEofPackets) {
            nextPacket(protocol);
        }
        List<Row> rows = new ArrayList<>(1);
        while (true) {
            NativePacketPayload packet = nextPacket(protocol);
            if (usesEofPackets ? packet.isEOFPacket() : packet.isResultSetOKPacket()) {
                protocol.readServerStatusForResultSets(packet, true);
                return List.copyOf(rows);
            }
            rows.add(columns.readRow(packet));
        }
    }

    /** Bypasses the driver's packet reader, which allocates several objects for each packet. */
    private static ResultColumns readColumns(NativeProtocol protocol, int count) {
        ResultColumns.Builder columns = new ResultColumns.Builder(count);
        NativePacketPayload packet = protocol.getReusablePacket();
        try {
            FullReadInputStream input = protocol.getSocketConnection().getMysqlInput();
            for (int i = 0; i < count; i++) {
                byte[] header = readInto(packet, input, HEADER_BYTES);
                int length = (header[0] & 0xFF) | (header[1] & 0xFF) << 8 | (header[2] & 0xFF) << 16;
                if (length == 0 || length > MAX_DEFINITION_BYTES) {
                    throw new IOException("the server sent a column definition of " + length + " bytes");
                }
                byte[] definition = readInto(packet, input, length);
                if (packet.isErrorPacket()) {
                    protocol.checkErrorMessage(packet);
                }
                columns.add(definition, length);
            }
        } catch (IOException e) {
            protocol.getSocketConnection().forceClose();
            throw ExceptionFactory.createCommunicationsException(
                    protocol.getPropertySet(),
                    protocol.getServerSession(),
                    protocol.getPacketSentTimeHolder(),
                    protocol.getPacketReceivedTimeHolder(),
                    e,
                    protocol.getExceptionInterceptor());
        }
        return columns.build();
    }

    private static byte[] readInto(NativePacketPayload packet, FullReadInputStream input, int length)
            throws IOException {
        if (packet.getByteBuffer().length < length) {
            packet.setByteBuffer(new byte[length]);
        }
        packet.setPosition(0);
        packet.setPayloadLength(length);
        input.readFully(packet.getByteBuffer(), 0, length);
        return packet.getByteBuffer();
    }

    /** Throws if the packet is an error. The next read overwrites the packet. */
    private static NativePacketPayload nextPacket(NativeProtocol protocol) {
        NativePacketPayload packet = protocol.readMessage(protocol.getReusablePacket());
        if (packet.isErrorPacket()) {
            protocol.checkErrorMessage(packet);
        }
        packet.setPosition(0);
        return packet;
    }
}
