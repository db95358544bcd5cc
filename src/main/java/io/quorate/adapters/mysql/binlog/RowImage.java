package io.quorate.adapters.mysql.binlog;

import java.io.Serializable;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The logged columns of one row, before or after a change. */
public final class RowImage {

    private final BitSet columns;
    private final byte[] encoded;
    private final @Nullable Serializable[] values;

    /** @param values one for each logged column */
    RowImage(BitSet columns, byte[] encoded, @Nullable Serializable[] values) {
        this.columns = columns;
        this.encoded = encoded;
        this.values = values;
    }

    /** Even in a full image, MariaDB can omit generated columns. */
    public boolean has(int column) {
        return columns.get(column);
    }

    /** The value of a logged column; null for NULL. {@link RowDecoder} gives the class for each column type. */
    public @Nullable Serializable value(int column) {
        return values[columns.get(0, column).cardinality()];
    }

    BitSet columns() {
        return columns;
    }

    byte[] encoded() {
        return encoded;
    }
}
