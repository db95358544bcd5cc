package io.quorate.consensus.journal.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A CRC-32C over a sequence of fields. Each variable-length field is preceded by its length, so that bytes cannot move
 * between fields unnoticed. It detects accidental corruption, such as flipped bits or swapped rows, but not tampering.
 */
public final class Checksum {

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer longBuffer = ByteBuffer.allocate(Long.BYTES);

    Checksum add(long value) {
        crc.update(longBuffer.clear().putLong(value).flip());
        return this;
    }

    Checksum add(String text) {
        return add(text.getBytes(StandardCharsets.UTF_8));
    }

    Checksum add(byte[] bytes) {
        add((long) bytes.length);
        crc.update(bytes);
        return this;
    }

    Checksum add(Encoded encoded) {
        return add(encoded.serializerId()).add(encoded.manifest()).add(encoded.bytes());
    }

    /** Adds some of the bytes of a field. The caller must already have added the field's total length. */
    public void addPart(byte[] bytes, int offset, int length) {
        crc.update(bytes, offset, length);
    }

    /** Between 0 and 2^32 - 1. */
    long value() {
        return crc.getValue();
    }
}
