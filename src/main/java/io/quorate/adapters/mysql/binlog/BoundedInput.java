package io.quorate.adapters.mysql.binlog;

import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The library's input, which allocates nothing for a length that exceeds the data. */
final class BoundedInput extends ByteArrayInputStream {

    private final int size;

    BoundedInput(byte[] bytes) {
        super(bytes);
        this.size = bytes.length;
    }

    int offset() throws IOException {
        return size - available();
    }

    @Override
    public byte[] read(int length) throws IOException {
        if (length < 0 || length > available()) {
            throw new IOException("a length exceeds the event");
        }
        return super.read(length);
    }

    /** The library would use the platform's character set. */
    @Override
    public String readString(int length) throws IOException {
        return new String(read(length), StandardCharsets.UTF_8);
    }
}
