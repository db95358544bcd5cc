package io.quorate.adapters.mysql.binlog;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Builds {@code BINLOG} statements that insert or delete logged rows. The server applies them as a replica would: it fires no
 * trigger, and stores each value byte for byte.
 */
public record RowStatements(RawEvent formatDescription, boolean isMariaDb) {

    /** A statement is larger only if it has a single row. */
    private static final int STATEMENT_BYTES = 256 << 10;

    private static final short STATEMENT_END = 1;

    /** Also turns cascades off. */
    private static final short NO_FOREIGN_KEY_CHECKS = 2;

    private static final short NO_EXTRA_DATA = 2;
    private static final int LARGEST_SHORT_COUNT = 250;
    private static final byte TWO_BYTE_COUNT = (byte) 252;

    /** Must precede the other statements in their session, outside a transaction. */
    public String setUp() {
        return statement(formatDescription);
    }

    public List<String> insert(TableMap table, List<RowImage> rows) {
        return statements(isMariaDb ? EventType.WRITE_ROWS_V1 : EventType.WRITE_ROWS, table, rows);
    }

    public List<String> delete(TableMap table, List<RowImage> rows) {
        return statements(isMariaDb ? EventType.DELETE_ROWS_V1 : EventType.DELETE_ROWS, table, rows);
    }

    private List<String> statements(int type, TableMap table, List<RowImage> rows) {
        List<String> statements = new ArrayList<>();
        for (int next = 0; next < rows.size(); ) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            BitSet columns = rows.get(next).columns();
            body.writeBytes(rowsHeader(table, columns));
            body.writeBytes(rows.get(next++).encoded());
            while (next < rows.size() && rows.get(next).columns().equals(columns)) {
                byte[] row = rows.get(next).encoded();
                if (body.size() + row.length > STATEMENT_BYTES) {
                    break;
                }
                body.writeBytes(row);
                next++;
            }
            statements.add(statement(
                    formatDescription.newEvent(EventType.TABLE_MAP, table.body()),
                    formatDescription.newEvent(type, body.toByteArray())));
        }
        return statements;
    }

    /** The table's ID, the flags, on MySQL the extra data, the number of columns, and a bit for each column. */
    private byte[] rowsHeader(TableMap table, BitSet columns) {
        int count = table.columnCount();
        byte[] bitmap = Arrays.copyOf(columns.toByteArray(), (count + 7) / Byte.SIZE);
        ByteBuffer header = ByteBuffer.allocate(16 + bitmap.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(table.body(), 0, TableMap.ID_BYTES)
                .putShort((short) (STATEMENT_END | NO_FOREIGN_KEY_CHECKS));
        if (!isMariaDb) {
            header.putShort(NO_EXTRA_DATA);
        }
        if (count <= LARGEST_SHORT_COUNT) {
            header.put((byte) count);
        } else {
            header.put(TWO_BYTE_COUNT).putShort((short) count);
        }
        header.put(bitmap);
        return Arrays.copyOf(header.array(), header.position());
    }

    private static String statement(RawEvent... events) {
        StringBuilder text = new StringBuilder("BINLOG '\n");
        for (RawEvent event : events) {
            text.append(event.toBase64()).append('\n');
        }
        return text.append('\'').toString();
    }
}
