package io.quorate.consensus.raft.actor.wire;

import io.quorate.consensus.raft.core.log.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/** A growing byte buffer that writes numbers in big-endian order. Not thread-safe. */
public final class BinaryOut {

    private byte[] bytes;
    private int size;

    public BinaryOut(int expectedBytes) {
        bytes = new byte[Math.max(16, expectedBytes)];
    }

    public BinaryOut putByte(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public BinaryOut putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    public BinaryOut putInt(int value) {
        ensureCapacity(4);
        for (int shift = 24; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    public BinaryOut putLong(long value) {
        return putInt((int) (value >>> 32)).putInt((int) value);
    }

    public BinaryOut putUuid(UUID value) {
        return putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
    }

    public BinaryOut putBytes(Bytes value) {
        return putByteArray(value.unsafeArray());
    }

    /** Writes the length, then the bytes. */
    public BinaryOut putByteArray(byte[] value) {
        putInt(value.length);
        ensureCapacity(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    public BinaryOut putText(String value) {
        return putByteArray(value.getBytes(StandardCharsets.UTF_8));
    }

    public <T> BinaryOut putOptional(Optional<T> value, BiConsumer<BinaryOut, T> writer) {
        putBoolean(value.isPresent());
        value.ifPresent(presentValue -> writer.accept(this, presentValue));
        return this;
    }

    public int size() {
        return size;
    }

    /** Appends the CRC-32C of the bytes from position {@code from} on. */
    public BinaryOut putChecksumFrom(int from) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, size - from);
        return putInt((int) crc.getValue());
    }

    public byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    private void ensureCapacity(int extraBytes) {
        if (bytes.length - size < extraBytes) {
            bytes = Arrays.copyOf(bytes, Math.max(size + extraBytes, 2 * bytes.length));
        }
    }
}
