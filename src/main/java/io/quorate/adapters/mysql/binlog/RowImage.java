package io.quorate.adapters.mysql.binlog;

import java.io.ByteArrayOutputStream;
import java.io.Serializable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The logged columns of one row, before or after a change. */
public final class RowImage {

    /** One logged column. A NULL has no bytes. */
    static final class Cell {
        private final @Nullable Serializable value;
        private final byte[] encoded;

        Cell(@Nullable Serializable value, byte[] encoded) {
            this.value = value;
            this.encoded = encoded;
        }
    }

    private final BitSet columns;
    private final List<Cell> cells;
    private final BitSet partialColumns;

    /** @param cells one for each logged column */
    RowImage(BitSet columns, List<Cell> cells, BitSet partialColumns) {
        this.columns = columns;
        this.cells = cells;
        this.partialColumns = partialColumns;
    }

    /** Even in a full image, MariaDB can omit generated columns. */
    public boolean has(int column) {
        return columns.get(column);
    }

    /** Whether the log has only the edits of this JSON column. The image then lacks the column. */
    public boolean isPartial(int column) {
        return partialColumns.get(column);
    }

    /** The value of a logged column; null for NULL. {@link RowDecoder} gives the class for each column type. */
    public @Nullable Serializable value(int column) {
        return cell(column).value;
    }

    /** The size of a logged column in bytes. */
    public int sizeOf(int column) {
        return cell(column).encoded.length;
    }

    private Cell cell(int column) {
        return cells.get(columns.get(0, column).cardinality());
    }

    /** @param isOmitted is asked only about the logged columns */
    public RowImage without(IntPredicate isOmitted) {
        BitSet kept = new BitSet();
        columns.stream().filter(isOmitted.negate()).forEach(kept::set);
        return new RowImage(kept, kept.stream().mapToObj(this::cell).toList(), partialColumns);
    }

    BitSet columns() {
        return columns;
    }

    /** A bit for each logged column that is NULL, and then the other values. */
    byte[] encoded() {
        BitSet nulls = new BitSet();
        IntStream.range(0, cells.size()).filter(i -> cells.get(i).value == null).forEach(nulls::set);
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        row.writeBytes(Arrays.copyOf(nulls.toByteArray(), (cells.size() + 7) / Byte.SIZE));
        cells.forEach(cell -> row.writeBytes(cell.encoded));
        return row.toByteArray();
    }
}
