package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.TableMapEventDataDeserializer;
import io.quorate.model.rewind.Irreversible.Code;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** The event that gives the table and the column types of the row events after it. */
public final class TableMap {

    static final int ID_BYTES = 6;
    static final int FLAGS_BYTES = 2;

    /** The log does not give the length of such a value if MariaDB 5.3 has created the column. */
    private static final Set<ColumnType> OLD_FORMATS =
            EnumSet.of(ColumnType.TIMESTAMP, ColumnType.DATETIME, ColumnType.TIME, ColumnType.DECIMAL);

    /** @param schema the database */
    public record Name(String schema, String table) {
        @Override
        public String toString() {
            return schema + "." + table;
        }
    }

    private final byte[] body;
    private final Name name;
    private final TableMapEventData columns;

    TableMap(RawEvent event) throws IOException, IrreversibleException {
        this.body = event.bodyBytes();
        this.name = readName(event.body());
        BoundedInput input = new BoundedInput(body);
        input.skipNBytes(ID_BYTES + FLAGS_BYTES);
        input.skipNBytes(input.read() + 1);
        input.skipNBytes(input.read() + 1);
        byte[] types = input.read(input.readPackedInteger());
        for (int i = 0; i < types.length; i++) {
            ColumnType type = ColumnType.byCode(types[i] & 0xff);
            if (type == null || OLD_FORMATS.contains(type)) {
                throw new IrreversibleException(
                        Code.COLUMN_TYPE,
                        "column " + (i + 1) + " of " + name + " is compressed, or has an unsupported type (code "
                                + (types[i] & 0xff) + ")");
            }
        }
        input.skipNBytes(input.readPackedInteger() + (types.length + 7L) / Byte.SIZE);
        // The optional metadata that follows is not needed, and differs between flavors.
        byte[] required = Arrays.copyOf(body, body.length - input.available());
        this.columns = new TableMapEventDataDeserializer().deserialize(new BoundedInput(required));
    }

    /** The ID at the start of a table map event or a row event. */
    static long readId(RawEvent event) {
        ByteBuffer body = event.body();
        return Integer.toUnsignedLong(body.getInt()) | ((long) Short.toUnsignedInt(body.getShort()) << Integer.SIZE);
    }

    /** Reads the name from the body of a table map event. */
    static Name readName(ByteBuffer body) {
        body.position(ID_BYTES + FLAGS_BYTES);
        String schema = RawEvent.readLossyText(body, body.get() & 0xff);
        body.get();
        return new Name(schema, RawEvent.readLossyText(body, body.get() & 0xff));
    }

    public Name name() {
        return name;
    }

    public int columnCount() {
        return columns.getColumnTypes().length;
    }

    /** Whether rows of the other event can be sent with this one. */
    public boolean hasColumnsOf(TableMap other) {
        return Arrays.equals(columns.getColumnTypes(), other.columns.getColumnTypes())
                && Arrays.equals(columns.getColumnMetadata(), other.columns.getColumnMetadata());
    }

    long id() {
        return columns.getTableId();
    }

    byte[] body() {
        return body;
    }

    TableMapEventData columns() {
        return columns;
    }
}
