package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Converts MySQL's binary JSON to text. Times and opaque values become the strings that the server prints for them. */
public final class JsonText extends JsonBinary {

    private static final int BASE64_LINE_LENGTH = 76;

    /** MySQL allows 100 levels. */
    private static final int MAX_DEPTH = 200;

    private final BoundedInput input;
    private final ByteBuffer document;
    private int depth;
    private long memberCount;

    private JsonText(BoundedInput input, byte[] document) {
        super(input);
        this.input = input;
        this.document = ByteBuffer.wrap(document).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** An empty value, which {@code INSERT IGNORE} can store, is the JSON null. The result is empty for a malformed document. */
    public static Optional<String> of(byte[] document) {
        try {
            return Optional.of(
                    document.length == 0 ? "null" : new JsonText(new BoundedInput(document), document).getString());
        } catch (RuntimeException e) {
            // The library answers malformed data with all kinds of unchecked exceptions.
            return Optional.empty();
        }
    }

    @Override
    protected void parseObject(boolean isSmall, JsonFormatter formatter) throws IOException {
        enterContainer(isSmall);
        super.parseObject(isSmall, formatter);
        depth--;
    }

    @Override
    protected void parseArray(boolean isSmall, JsonFormatter formatter) throws IOException {
        enterContainer(isSmall);
        super.parseArray(isSmall, formatter);
        depth--;
    }

    /** The library trusts the count of members, and follows offsets that lead in a circle. Each member needs at least a byte. */
    private void enterContainer(boolean isSmall) throws IOException {
        int offset = input.offset();
        memberCount += isSmall
                ? Short.toUnsignedInt(document.getShort(offset))
                : Integer.toUnsignedLong(document.getInt(offset));
        if (++depth > MAX_DEPTH || memberCount > document.capacity()) {
            throw new IOException("a JSON document has more members than bytes, or is too deep");
        }
    }

    @Override
    protected void parseTime(JsonFormatter formatter) throws IOException {
        formatter.value(TemporalText.packedTime(input.readLong(Long.BYTES), TemporalText.MAX_DIGITS));
    }

    @Override
    protected void parseDatetime(JsonFormatter formatter) throws IOException {
        formatter.value(TemporalText.packedDatetime(input.readLong(Long.BYTES), TemporalText.MAX_DIGITS));
    }

    @Override
    protected void parseOpaqueValue(ColumnType type, int length, JsonFormatter formatter) throws IOException {
        byte[] value = input.read(length);
        formatter.value(
                type == ColumnType.VAR_STRING
                        ? new String(value, StandardCharsets.UTF_8)
                        : "base64:type" + type.getCode() + ":"
                                + Base64.getMimeEncoder(BASE64_LINE_LENGTH, new byte[] {'\n'})
                                        .encodeToString(value));
    }
}
