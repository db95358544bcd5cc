package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Converts MySQL's binary JSON to text. Times and opaque values become the strings that the server prints for them. */
public final class JsonText extends JsonBinary {

    private static final int BASE64_LINE_LENGTH = 76;

    private final ByteArrayInputStream input;

    private JsonText(ByteArrayInputStream input) {
        super(input);
        this.input = input;
    }

    /** An empty value, which {@code INSERT IGNORE} can store, is the JSON null. The result is empty for a malformed document. */
    public static Optional<String> of(byte[] document) {
        return Optional.of(document.length == 0 ? "null" : new JsonText(new BoundedInput(document)).getString());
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
