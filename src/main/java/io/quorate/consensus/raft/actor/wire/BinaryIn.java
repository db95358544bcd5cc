package io.quorate.consensus.raft.actor.wire;

import io.quorate.consensus.raft.core.log.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Reads what {@link BinaryOut} wrote. Each method throws {@code IllegalArgumentException} if the bytes are truncated or
 * invalid. Not thread-safe.
 */
public final class BinaryIn {

    private final byte[] bytes;
    private int position;

    /** The array is not copied and must not change while it is being read. */
    public BinaryIn(byte[] bytes) {
        this.bytes = bytes;
    }

    public byte getByte() {
        requireBytes(1);
        return bytes[position++];
    }

    public boolean getBoolean() {
        return getByte() != 0;
    }

    public int getInt() {
        requireBytes(4);
        int value = 0;
        for (int i = 0; i < 4; i++) {
            value = (value << 8) | (bytes[position++] & 0xff);
        }
        return value;
    }

    public long getLong() {
        return ((long) getInt() << 32) | (getInt() & 0xffff_ffffL);
    }

    public UUID getUuid() {
        return new UUID(getLong(), getLong());
    }

    public Bytes getBytes() {
        return Bytes.wrap(getByteArray());
    }

    public byte[] getByteArray() {
        int length = getCount(1);
        byte[] value = Arrays.copyOfRange(bytes, position, position + length);
        position += length;
        return value;
    }

    /** As {@link #getByteArray}, without copying the bytes. */
    public InputStream getStream() {
        int length = getCount(1);
        position += length;
        return new ByteArrayInputStream(bytes, position - length, length);
    }

    public String getText() {
        return new String(getByteArray(), StandardCharsets.UTF_8);
    }

    public <T> Optional<T> getOptional(Function<BinaryIn, T> reader) {
        return getBoolean() ? Optional.of(reader.apply(this)) : Optional.empty();
    }

    /** Reads a count, and checks that the remaining bytes can hold that many elements of {@code minBytesEach} bytes. */
    public int getCount(int minBytesEach) {
        int count = getInt();
        if (count < 0 || (long) count * minBytesEach > bytes.length - position) {
            throw new IllegalArgumentException(
                    "invalid element count " + count + " at byte " + (position - 4) + " of " + bytes.length);
        }
        return count;
    }

    public int position() {
        return position;
    }

    /** Reads a checksum and compares it with the bytes read since {@code from}. */
    public void verifyChecksumFrom(int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, position - from);
        if (getInt() != (int) crc.getValue()) {
            throw new IllegalArgumentException("the checksum of " + (position - 4 - from) + " bytes does not match");
        }
    }

    /** Throws if any bytes are unread. */
    public void requireEnd() {
        if (position != bytes.length) {
            throw new IllegalArgumentException(
                    (bytes.length - position) + " unexpected bytes follow the end of the data");
        }
    }

    private void requireBytes(int count) {
        if (bytes.length - position < count) {
            throw new IllegalArgumentException("the data is truncated after " + bytes.length + " bytes");
        }
    }
}
