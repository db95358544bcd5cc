package io.quorate.consensus.journal;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** The bytes of a snapshot, produced on demand. */
public record SnapshotEncoding(int size, Source source) {

    /** Writes the same bytes at every call, and leaves the stream open. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    public static SnapshotEncoding of(byte[] bytes) {
        return new SnapshotEncoding(bytes.length, out -> out.write(bytes));
    }

    /**
     * An encoding that consists of the header, the length of the body in four bytes, and the body. The body is written
     * one extra time, to count its bytes.
     */
    public static SnapshotEncoding framed(byte[] header, Source body) {
        DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
        write(body, counter);
        int length = counter.size();
        return new SnapshotEncoding(Math.addExact(header.length + Integer.BYTES, length), out -> {
            out.write(header);
            new DataOutputStream(out).writeInt(length);
            body.writeTo(out);
        });
    }

    public byte[] toArray() {
        ByteArrayOutputStream out = new ByteArrayOutputStream(size);
        writeTo(out);
        return out.toByteArray();
    }

    public void writeTo(OutputStream out) {
        write(source, out);
    }

    private static void write(Source source, OutputStream out) {
        try {
            source.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a snapshot: " + e.getMessage(), e);
        }
    }
}
