package io.quorate.service.backup;

import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * The replicated state at one instant. The file is a gzip stream that contains a header and the state in snapshot
 * encoding. Gzip's checksum and length detect damage.
 */
public record Backup(Instant takenAt, ReplicatedState state) {

    private static final byte[] MAGIC = "quorate-backup-1".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The bytes are not a backup that this process can load. */
    public static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(String message) {
            super(message);
        }
    }

    /** Leaves out access tokens and API tokens, so that a backup does not grant access. */
    public static Backup of(ReplicatedState fullState, Instant now) {
        return new Backup(
                now,
                new ReplicatedState(
                        fullState.fleet(),
                        fullState.metadata(),
                        fullState.recoveries(),
                        fullState.keyValues(),
                        fullState.registrations().withoutCredentials(),
                        fullState.audits(),
                        fullState.topologies(),
                        fullState.operations(),
                        fullState.clusters(),
                        fullState.activatedFormat(),
                        Optional.empty(),
                        fullState.jobs(),
                        /* intents= */ Optional.empty()));
    }

    /** Writes the backup and closes the stream. Returns the size in bytes before compression. */
    public int writeTo(OutputStream target) throws IOException {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new FastGzip(target)))) {
            out.write(MAGIC);
            out.writeInt(Formats.CURRENT);
            out.writeLong(takenAt.toEpochMilli());
            out.writeLong(state.keyValues().bytes());
            StateCodec.encode(state, out);
            return out.size();
        }
    }

    /** Leaves the stream open. Refuses a state that would take more than a quarter of the heap. */
    public static Backup read(InputStream source) throws IOException {
        return read(source, Runtime.getRuntime().maxMemory() / 4);
    }

    static Backup read(InputStream source, long maxBytes) throws IOException {
        return unpack(source, maxBytes, in -> {
            int format = in.readInt();
            Instant takenAt = Instant.ofEpochMilli(in.readLong());
            long keyValueBytes = in.readLong();
            UnreadableException problem;
            if (format > Formats.CURRENT) {
                problem = new UnreadableException("the backup has log format " + format
                        + " and this version supports up to " + Formats.CURRENT + "; upgrade Quorate");
            } else if (keyValueBytes > maxBytes) {
                problem = tooLarge(maxBytes);
            } else {
                try {
                    return new Backup(takenAt, Objects.requireNonNull(StateCodec.decodeState(in)));
                } catch (RuntimeException e) {
                    // Omit the decoder's message, because it may quote stored values.
                    problem = new UnreadableException("the state in the backup cannot be decoded; use another backup");
                }
            }
            // A damaged file is the more likely cause, and gzip detects damage only at the end of the stream. Read to
            // the end so that damage is reported first.
            in.transferTo(OutputStream.nullOutputStream());
            throw problem;
        });
    }

    /** Checks the header and the checksum in constant memory. Leaves the stream open. */
    public static void verify(InputStream source) throws IOException {
        int _ = unpack(source, Long.MAX_VALUE, DataInputStream::readInt);
    }

    private interface ContentReader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private static <T> T unpack(InputStream source, long maxBytes, ContentReader<T> reader) throws IOException {
        try (GZIPInputStream gzip = new GZIPInputStream(new LimitedInputStream(source, maxBytes), BUFFER_BYTES)) {
            DataInputStream in = new DataInputStream(new LimitedInputStream(gzip, maxBytes));
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw new ZipException("unknown header");
            }
            T result = reader.read(in);
            in.transferTo(OutputStream.nullOutputStream());
            return result;
        } catch (EOFException e) {
            throw new UnreadableException("the backup is truncated; copy it again or use another backup");
        } catch (ZipException e) {
            throw new UnreadableException(
                    "the backup is damaged or was not written by Quorate (" + e.getMessage() + "); use another backup");
        }
    }

    private static UnreadableException tooLarge(long maxBytes) {
        return new UnreadableException("the backup needs more than " + maxBytes / (1024 * 1024)
                + " MiB, a quarter of the heap; raise -Xmx in QUORATE_JAVA_OPTS");
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /**
     * A stream that fails once more than {@code maxBytes} have been read in bulk reads, and that ignores
     * {@code close()}, so that a decoder cannot close the underlying stream.
     */
    private static final class LimitedInputStream extends FilterInputStream {
        private final long maxBytes;
        private long count;

        LimitedInputStream(InputStream in, long maxBytes) {
            super(in);
            this.maxBytes = maxBytes;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int read = in.read(buffer, offset, length);
            count += Math.max(0, read);
            if (count > maxBytes) {
                throw tooLarge(maxBytes);
            }
            return read;
        }

        @Override
        public void close() {}
    }
}
