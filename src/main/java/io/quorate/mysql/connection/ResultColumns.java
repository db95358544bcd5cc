package io.quorate.mysql.connection;

import com.mysql.cj.CharsetMapping;
import com.mysql.cj.MysqlType;
import com.mysql.cj.protocol.a.NativeConstants.IntegerDataType;
import com.mysql.cj.protocol.a.NativeConstants.StringSelfDataType;
import com.mysql.cj.protocol.a.NativePacketPayload;
import io.quorate.mysql.sql.Row;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the rows of all results that have the same column names and types. Most values are the same across a
 * fleet, so each column reuses its last string. Thread-safe.
 */
final class ResultColumns {

    /** Bounds the cache, because a column without an alias is named after its expression. */
    private static final int MAX_CACHED = 500;

    private static final int MAX_REUSED_VALUE_BYTES = 2048;
    private static final int BINARY_COLLATION = 63;
    private static final Map<String, ResultColumns> CACHE = new ConcurrentHashMap<>();

    private final Map<String, Integer> indexByName = new HashMap<>();
    private final List<Function<byte[], String>> decoders = new ArrayList<>();

    /** Accessed without a lock: values are immutable, and each is compared before it is used. */
    private final @Nullable Value[] lastValues;

    private static final class Value {
        final byte[] bytes;
        final String text;

        Value(byte[] bytes, String text) {
            this.bytes = bytes;
            this.text = text;
        }
    }

    /** Collects the name, the collation and the type from each column definition. */
    static final class Builder {

        /** Catalog, schema, table alias and table. */
        private static final int STRINGS_BEFORE_NAME = 4;

        // Offsets in the part of a definition that follows its strings.
        private static final int COLLATION_OFFSET = 1;
        private static final int TYPE_OFFSET = 7;

        private byte[] signature = new byte[128];
        private int size;
        private int count;

        void add(NativePacketPayload definition) {
            for (int i = 0; i < STRINGS_BEFORE_NAME; i++) {
                skipString(definition);
            }
            int nameStart = definition.getPosition();
            skipString(definition);
            append(definition, nameStart, definition.getPosition() - nameStart);
            skipString(definition);
            append(definition, definition.getPosition() + COLLATION_OFFSET, Short.BYTES);
            append(definition, definition.getPosition() + TYPE_OFFSET, 1);
            count++;
        }

        private static void skipString(NativePacketPayload packet) {
            int length = (int) packet.readInteger(IntegerDataType.INT_LENENC);
            packet.setPosition(packet.getPosition() + length);
        }

        private void append(NativePacketPayload definition, int offset, int length) {
            Objects.checkFromIndexSize(offset, length, definition.getPayloadLength());
            if (size + length > signature.length) {
                signature = Arrays.copyOf(signature, 4 * (size + length));
            }
            System.arraycopy(definition.getByteBuffer(), offset, signature, size, length);
            size += length;
        }

        ResultColumns build() {
            String key = new String(signature, 0, size, StandardCharsets.ISO_8859_1);
            ResultColumns columns = CACHE.get(key);
            if (columns == null) {
                if (CACHE.size() >= MAX_CACHED) {
                    CACHE.clear();
                }
                columns = new ResultColumns(new NativePacketPayload(signature), count);
                CACHE.put(key, columns);
            }
            return columns;
        }
    }

    private ResultColumns(NativePacketPayload signature, int count) {

        lastValues = new Value[count];

        for (int i = 0; i < count; i++) {
            String name = new String(signature.readBytes(StringSelfDataType.STRING_LENENC), StandardCharsets.UTF_8);
            indexByName.putIfAbsent(name.toLowerCase(Locale.ROOT).intern(), i);
            Charset charset = charsetOf((int) signature.readInteger(IntegerDataType.INT2));
            boolean isBit = signature.readInteger(IntegerDataType.INT1) == MysqlType.FIELD_TYPE_BIT;
            decoders.add(isBit ? bytes -> new BigInteger(1, bytes).toString() : bytes -> new String(bytes, charset));
        }
    }

    /** Assumes UTF-8 for binary strings, and for collations that the driver does not know, such as MariaDB's newer ones. */
    private static Charset charsetOf(int collation) {
        String encoding =
                collation == BINARY_COLLATION ? null : CharsetMapping.getStaticJavaEncodingForCollationIndex(collation);
        return encoding != null && Charset.isSupported(encoding) ? Charset.forName(encoding) : StandardCharsets.UTF_8;
    }

    Row readRow(NativePacketPayload packet) {
        @Nullable String[] values = new String[lastValues.length];
        for (int i = 0; i < values.length; i++) {
            int length = Math.toIntExact(packet.readInteger(IntegerDataType.INT_LENENC));
            if (length != NativePacketPayload.NULL_LENGTH) {
                int start = Objects.checkFromIndexSize(packet.getPosition(), length, packet.getPayloadLength());
                values[i] = length == 0 ? "" : decode(i, packet.getByteBuffer(), start, start + length);
                packet.setPosition(start + length);
            }
        }
        return new Row(indexByName, values);
    }

    private String decode(int column, byte[] packet, int start, int end) {

        Value value = lastValues[column];
        if (value == null || !Arrays.equals(value.bytes, 0, value.bytes.length, packet, start, end)) {
            byte[] bytes = Arrays.copyOfRange(packet, start, end);
            value = new Value(bytes, decoders.get(column).apply(bytes));
            lastValues[column] = bytes.length <= MAX_REUSED_VALUE_BYTES ? value : null;
        }
        return value.text;
    }
}
