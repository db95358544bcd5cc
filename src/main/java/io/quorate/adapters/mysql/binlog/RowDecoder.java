package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.quorate.model.rewind.Reversal;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Splits a row event into its rows. Integers are {@link Integer} or {@link Long}, always with a sign. Dates and times are
 * {@link String}, and strings, geometries and JSON documents are {@code byte[]}. Other numbers are {@link Number}.
 */
final class RowDecoder extends AbstractRowsEventDataDeserializer<EventData> {

    private static final int YEAR_OFFSET = 1900;

    /** MySQL's {@code USE_SQL_FOREIGN_KEY_F}. */
    private static final int LOGS_CASCADES = 0x10;

    private static final int PARTIAL_JSON_OPTION = 1;

    private final TableMap table;
    private final byte[] body;
    private final BoundedInput input;

    /** The cells of the current image that are not NULL. */
    private final Deque<byte[]> encodedCells = new ArrayDeque<>();

    private RowDecoder(TableMap table, byte[] body) {
        super(Map.of(table.id(), table.columns()));
        this.table = table;
        this.body = body;
        this.input = new BoundedInput(body);
    }

    /** Stops after one row more than a rewind allows. */
    static List<RowChange> decode(RawEvent event, TableMap table) throws IOException {
        return new RowDecoder(table, event.bodyBytes()).readChanges(event.type());
    }

    private List<RowChange> readChanges(int type) throws IOException {
        boolean hasBefore = type != EventType.WRITE_ROWS && type != EventType.WRITE_ROWS_V1;
        boolean hasAfter = type != EventType.DELETE_ROWS && type != EventType.DELETE_ROWS_V1;
        boolean isVersion2 = type >= EventType.WRITE_ROWS;
        input.skipNBytes(TableMap.ID_BYTES);
        boolean logsCascades = (input.readInteger(TableMap.FLAGS_BYTES) & LOGS_CASCADES) != 0 && isVersion2;
        if (isVersion2) {
            // The length of the extra data includes its own two bytes.
            input.read(input.readInteger(2) - 2);
        }
        int count = input.readPackedInteger();
        if (count != table.columnCount()) {
            throw new IOException("a row event does not match its table map");
        }
        BitSet columns = input.readBitSet(count, true);
        BitSet afterColumns = hasBefore && hasAfter ? input.readBitSet(count, true) : columns;
        if (columns.isEmpty() && afterColumns.isEmpty()) {
            throw new IOException("a row event has no columns");
        }
        List<RowChange> changes = new ArrayList<>();
        while (input.available() > 0 && changes.size() <= Reversal.MAX_ROW_CHANGES) {
            Optional<RowImage> before = hasBefore ? Optional.of(readImage(columns, new BitSet())) : Optional.empty();
            BitSet partial = type == EventType.PARTIAL_UPDATE_ROWS ? readPartialColumns() : new BitSet();
            Optional<RowImage> after = hasAfter ? Optional.of(readImage(afterColumns, partial)) : Optional.empty();
            changes.add(new RowChange(table, before, after, logsCascades));
        }
        return changes;
    }

    /** The options, and then a bit for each JSON column of the table. Source: MySQL, {@code pack_row}. */
    private BitSet readPartialColumns() throws IOException {
        int options = input.readPackedInteger();
        BitSet partial = new BitSet();
        if (options == PARTIAL_JSON_OPTION) {
            byte[] types = table.columns().getColumnTypes();
            int[] jsonColumns = IntStream.range(0, types.length)
                    .filter(column -> types[column] == (byte) ColumnType.JSON.getCode())
                    .toArray();
            input.readBitSet(jsonColumns.length, true).stream().forEach(bit -> partial.set(jsonColumns[bit]));
        } else if (options != 0) {
            throw new IOException("a row has unknown value options");
        }
        return partial;
    }

    private RowImage readImage(BitSet columns, BitSet partial) throws IOException {
        List<RowImage.Cell> cells = new ArrayList<>();
        for (Serializable value : deserializeRow(table.id(), columns, input)) {
            cells.add(new RowImage.Cell(value, value == null ? new byte[0] : encodedCells.remove()));
        }
        RowImage image = new RowImage(columns, cells, partial);
        return partial.isEmpty() ? image : image.without(partial::get);
    }

    @Override
    protected Serializable deserializeCell(ColumnType type, int meta, int length, ByteArrayInputStream cell)
            throws IOException {
        int start = input.offset();
        Serializable value = Objects.requireNonNull(readValue(type, meta, length, cell));
        encodedCells.add(Arrays.copyOfRange(body, start, input.offset()));
        return value;
    }

    /** Replaces the library's conversions that lose data: zero dates, negative times, and text in any character set. */
    private Serializable readValue(ColumnType type, int meta, int length, ByteArrayInputStream cell)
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
