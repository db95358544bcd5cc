package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Splits a row event into its rows. Integers are {@link Integer} or {@link Long}, always with a sign. Dates and times are
 * {@link String}, and strings, geometries and JSON documents are {@code byte[]}. Other numbers are {@link Number}.
 */
final class RowDecoder extends AbstractRowsEventDataDeserializer<EventData> {

    private static final int YEAR_OFFSET = 1900;

    private final TableMap table;
    private final byte[] body;
    private final ByteArrayInputStream input;

    private RowDecoder(TableMap table, byte[] body) {
        super(Map.of(table.id(), table.columns()));
        this.table = table;
        this.body = body;
        this.input = new ByteArrayInputStream(body);
    }

    static List<RowChange> decode(RawEvent event, Map<Long, TableMap> tablesById) throws IOException {
        byte[] body = event.bodyBytes();
        TableMap table = tablesById.get(new ByteArrayInputStream(body).readLong(TableMap.ID_BYTES));
        if (table == null) {
            throw new IOException("a row event has no table map");
        }
        return new RowDecoder(table, body).readChanges(event.type());
    }

    private List<RowChange> readChanges(int type) throws IOException {
        boolean hasBefore = type != EventType.WRITE_ROWS && type != EventType.WRITE_ROWS_V1;
        boolean hasAfter = type != EventType.DELETE_ROWS && type != EventType.DELETE_ROWS_V1;
        input.skipNBytes(TableMap.ID_BYTES + TableMap.FLAGS_BYTES);
        if (type >= EventType.WRITE_ROWS) {
            // The length of the extra data includes its own two bytes.
            input.skipNBytes(input.readInteger(2) - 2);
        }
        int count = input.readPackedInteger();
        BitSet columns = input.readBitSet(count, true);
        BitSet afterColumns = hasBefore && hasAfter ? input.readBitSet(count, true) : columns;
        if (count != table.columnCount() || (columns.isEmpty() && afterColumns.isEmpty())) {
            throw new IOException("a row event does not match its table map");
        }
        List<RowChange> changes = new ArrayList<>();
        while (input.available() > 0) {
            Optional<RowImage> before = hasBefore ? Optional.of(readImage(columns)) : Optional.empty();
            changes.add(
                    new RowChange(table, before, hasAfter ? Optional.of(readImage(afterColumns)) : Optional.empty()));
        }
        return changes;
    }

    private RowImage readImage(BitSet columns) throws IOException {
        int start = body.length - input.available();
        Serializable[] values = deserializeRow(table.id(), columns, input);
        return new RowImage(columns, Arrays.copyOfRange(body, start, body.length - input.available()), values);
    }

    /** Replaces the library's conversions that lose data: zero dates, negative times, and text in any character set. */
    @Override
    protected Serializable deserializeCell(ColumnType type, int meta, int length, ByteArrayInputStream cell)
            throws IOException {
        return switch (type) {
            case STRING -> cell.read(cell.readInteger(length < 256 ? 1 : 2));
            case VARCHAR, VAR_STRING -> cell.read(cell.readInteger(meta < 256 ? 1 : 2));
            case BIT -> new BigInteger(1, cell.read((meta >> 8) + ((meta & 0xff) + 7) / Byte.SIZE));
            case YEAR -> {
                int year = cell.readInteger(1);
                yield year == 0 ? 0 : YEAR_OFFSET + year;
            }
            case DATE -> TemporalText.date(cell.readInteger(3));
            case TIME_V2 -> TemporalText.time(cell.read(3 + TemporalText.fractionBytes(meta)), meta);
            case DATETIME_V2 -> TemporalText.datetime(cell.read(5 + TemporalText.fractionBytes(meta)), meta);
            case TIMESTAMP_V2 -> TemporalText.timestamp(cell.read(4 + TemporalText.fractionBytes(meta)), meta);
            default -> super.deserializeCell(type, meta, length, cell);
        };
    }

    @Override
    public EventData deserialize(ByteArrayInputStream event) {
        throw new UnsupportedOperationException("the library's event classes do not keep the bytes of a row");
    }
}
