package io.quorate.adapters.mysql.connection;

import com.mysql.cj.CharsetMapping;
import com.mysql.cj.MysqlType;
import com.mysql.cj.protocol.a.NativeConstants.IntegerDataType;
import com.mysql.cj.protocol.a.NativeConstants.StringSelfDataType;
import com.mysql.cj.protocol.a.NativePacketPayload;
import io.quorate.adapters.mysql.sql.Row;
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
import java.util.zip.CRC32;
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
    private static final Map<Long, ResultColumns> CACHE = new ConcurrentHashMap<>();

    private final byte[] signatureBytes;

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

        /** A longer string has a length of several bytes. */
        private static final int MAX_ONE_BYTE_LENGTH = 250;

        private static final int TYPICAL_BYTES_PER_COLUMN = 26;
        private static final int MAX_INITIAL_COLUMNS = 100;

        private final int count;
        private byte[] signature;
        private int size;

        Builder(int count) {
            this.count = count;
            this.signature = new byte[Math.min(count, MAX_INITIAL_COLUMNS) * TYPICAL_BYTES_PER_COLUMN];
        }

        void add(byte[] definition, int length) {
            int nameStart = 0;
            for (int i = 0; i < STRINGS_BEFORE_NAME; i++) {
                nameStart = endOfString(definition, nameStart);
            }
            int nameLength = endOfString(definition, nameStart) - nameStart;
            int fixedPart = endOfString(definition, nameStart + nameLength);
            Objects.checkIndex(fixedPart + TYPE_OFFSET, length);
            int newSize = size + nameLength + Short.BYTES + 1;
            if (newSize > signature.length) {
                signature = Arrays.copyOf(signature, 2 * newSize);
            }
            System.arraycopy(definition, nameStart, signature, size, nameLength);
            size += nameLength;
            signature[size++] = definition[fixedPart + COLLATION_OFFSET];
            signature[size++] = definition[fixedPart + COLLATION_OFFSET + 1];
            signature[size++] = definition[fixedPart + TYPE_OFFSET];
        }

        private static int endOfString(byte[] definition, int start) {
            int length = definition[start] & 0xFF;
            if (length <= MAX_ONE_BYTE_LENGTH) {
                return start + 1 + length;
            }
            NativePacketPayload packet = new NativePacketPayload(definition);
            packet.setPosition(start);
            packet.skipBytes(StringSelfDataType.STRING_LENENC);
            return packet.getPosition();
        }

        ResultColumns build() {
            // The CPU computes a CRC much faster than Java computes a hash code.
            CRC32 checksum = new CRC32();
            checksum.update(signature, 0, size);
            Long key = checksum.getValue();
            ResultColumns columns = CACHE.get(key);
            if (columns == null
                    || !Arrays.equals(columns.signatureBytes, 0, columns.signatureBytes.length, signature, 0, size)) {
                if (CACHE.size() >= MAX_CACHED) {
                    CACHE.clear();
                }
                columns = new ResultColumns(new NativePacketPayload(Arrays.copyOf(signature, size)), count);
                CACHE.put(key, columns);
            }
            return columns;
        }
    }

    private ResultColumns(NativePacketPayload signature, int count) {

        signatureBytes = signature.getByteBuffer();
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
            // In SHOW SLAVE HOSTS, MySQL 5.7 omits the last value if the replica's session has no UUID.
            if (packet.getPosition() == packet.getPayloadLength() && indexByName.getOrDefault("slave_uuid", -1) == i) {
                break;
            }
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
