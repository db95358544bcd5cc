package io.quorate.mysql.connection;

import com.mysql.cj.NativeSession;
import com.mysql.cj.exceptions.CJException;
import com.mysql.cj.jdbc.exceptions.SQLExceptionsMapping;
import com.mysql.cj.protocol.a.NativeConstants.IntegerDataType;
import com.mysql.cj.protocol.a.NativeMessageBuilder;
import com.mysql.cj.protocol.a.NativePacketPayload;
import com.mysql.cj.protocol.a.NativeProtocol;
import io.quorate.mysql.sql.Row;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a batch of statements on the driver's protocol layer. JDBC would build a dozen objects for each column of each
 * result, and a probe has about a hundred columns. Source: MySQL internals, "Text Resultset".
 */
final class TextProtocol {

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
        ResultColumns.Builder definitions = new ResultColumns.Builder();
        for (long i = 0; i < columnCount; i++) {
            definitions.add(nextPacket(protocol));
        }
        ResultColumns columns = definitions.build();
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
