package io.quorate.adapters.mysql.binlog;

import io.quorate.model.gtid.MariaDbGtid;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * One event as a server sends it to a replica. The header holds timestamp, type, server ID, size, end position and
 * flags. Source: MySQL internals, "Binary Log Event Header".
 */
public final class RawEvent {

    private static final int HEADER_BYTES = 19;
    private static final int TYPE_OFFSET = 4;
    private static final int SERVER_ID_OFFSET = 5;
    private static final int SIZE_OFFSET = 9;
    private static final int END_POSITION_OFFSET = 13;
    private static final int FLAGS_OFFSET = 17;
    private static final int THREAD_SPECIFIC_FLAG = 4;
    private static final int SUPPRESS_USE_FLAG = 8;
    private static final int ARTIFICIAL_FLAG = 0x20;
    private static final int IGNORABLE_FLAG = 0x80;
    private static final int CHECKSUM_BYTES = 4;

    /** In the body of a format description event, after the format's version and the server's. */
    private static final int CREATION_TIME_OFFSET = 2 + 50;

    private final byte[] bytes;
    private final boolean hasChecksum;

    /**
     * The caller must not modify the array afterwards.
     *
     * @param fileHasChecksums whether the events of this file end with a checksum
     */
    public RawEvent(byte[] bytes, boolean fileHasChecksums) {
        if (bytes.length < HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "a binlog event of " + bytes.length + " bytes is shorter than its header");
        }
        this.bytes = bytes;
        // Whether an artificial event has a checksum depends on the flavor and on the files around the event.
        this.hasChecksum = isArtificial() ? endsWithItsChecksum() : fileHasChecksums;
    }

    /** The events of a transaction's payload, which have no checksums. */
    static List<RawEvent> split(byte[] payload) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
        List<RawEvent> events = new ArrayList<>();
        for (int start = 0; start < payload.length; ) {
            int size = buffer.getInt(start + SIZE_OFFSET);
            if (size < HEADER_BYTES || size > payload.length - start) {
                throw new IOException("an event exceeds its payload");
            }
            events.add(new RawEvent(Arrays.copyOfRange(payload, start, start + size), /* fileHasChecksums= */ false));
            start += size;
        }
        return events;
    }

    /** This event with another type and body, and without a checksum. */
    RawEvent withBody(int type, byte[] body) {
        ByteBuffer event = ByteBuffer.allocate(HEADER_BYTES + body.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes, 0, HEADER_BYTES)
                .put(body)
                .put(TYPE_OFFSET, (byte) type)
                .putInt(SIZE_OFFSET, HEADER_BYTES + body.length);
        return new RawEvent(event.array(), /* fileHasChecksums= */ false);
    }

    /** For an event without a checksum: adds one if the other event has one. */
    RawEvent withChecksumIfIn(RawEvent other) {
        return other.hasChecksum ? checksummed(Arrays.copyOf(bytes, bytes.length + CHECKSUM_BYTES)) : this;
    }

    /** Sets the size, and writes the checksum to the last bytes. */
    private static RawEvent checksummed(byte[] bytes) {
        ByteBuffer event = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(SIZE_OFFSET, bytes.length);
        CRC32 checksum = new CRC32();
        checksum.update(bytes, 0, bytes.length - CHECKSUM_BYTES);
        event.putInt(bytes.length - CHECKSUM_BYTES, (int) checksum.getValue());
        return new RawEvent(bytes, /* fileHasChecksums= */ true);
    }

    /** Whether the server made this event for the stream. Such an event is in no file. */
    public boolean isArtificial() {
        return hasFlag(ARTIFICIAL_FLAG);
    }

    /** Servers do not verify checksums when they send events, unless {@code source_verify_checksum} is on. */
    boolean isCorrupt() {
        // Servers change the flags and the creation time of a format description when they send it.
        return Integer.toUnsignedLong(buffer().getInt(SIZE_OFFSET)) != bytes.length
                || (hasChecksum && !isFormatDescription() && !endsWithItsChecksum());
    }

    boolean hasUnannouncedChecksum() {
        return !hasChecksum && endsWithItsChecksum();
    }

    private boolean endsWithItsChecksum() {
        CRC32 checksum = new CRC32();
        checksum.update(bytes, 0, bytes.length - CHECKSUM_BYTES);
        return (int) checksum.getValue() == buffer().getInt(bytes.length - CHECKSUM_BYTES);
    }

    public boolean isFormatDescription() {
        return type() == EventType.FORMAT_DESCRIPTION;
    }

    /** For a format description event: whether the server created this file when it started. */
    public boolean marksServerStart() {
        return body().getInt(CREATION_TIME_OFFSET) != 0;
    }

    /** For a format description event: whether later events end with a checksum. Algorithm 0 means none. */
    public boolean announcesChecksums() {
        return bytes[bytes.length - CHECKSUM_BYTES - 1] != 0;
    }

    private ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    int type() {
        return bytes[TYPE_OFFSET] & 0xff;
    }

    /** Present if this event starts a transaction on MariaDB. */
    public Optional<MariaDbGtid> mariaDbGtid() {
        return type() == EventType.MARIADB_GTID ? Optional.of(GtidEvents.mariaDb(this)) : Optional.empty();
    }

    /** When the original server wrote the event, in whole seconds. */
    public Instant timestamp() {
        return Instant.ofEpochSecond(Integer.toUnsignedLong(buffer().getInt(0)));
    }

    long serverId() {
        return Integer.toUnsignedLong(buffer().getInt(SERVER_ID_OFFSET));
    }

    /** The event's offset in its file; negative if {@link #endPosition} is zero. */
    long startPosition() {
        return endPosition() - bytes.length;
    }

    /** The low 32 bits of the offset. Zero for an artificial event, and within a transaction of MariaDB 11.4. */
    long endPosition() {
        return Integer.toUnsignedLong(buffer().getInt(END_POSITION_OFFSET));
    }

    /** For a rotate event: the file that the next events are from. */
    String nextFile() {
        ByteBuffer body = body().position(Long.BYTES);
        return readLossyText(body, body.remaining());
    }

    /**
     * Whether the statement must run without {@code USE}, because it creates or drops the schema that the event names.
     */
    boolean suppressesUse() {
        return hasFlag(SUPPRESS_USE_FLAG);
    }

    /** Whether the statement uses a temporary table or the connection ID. */
    boolean isThreadSpecific() {
        return hasFlag(THREAD_SPECIFIC_FLAG);
    }

    /** Whether a replica that does not know the event's type may skip it. */
    boolean isIgnorable() {
        return hasFlag(IGNORABLE_FLAG);
    }

    private boolean hasFlag(int flag) {
        return (buffer().getShort(FLAGS_OFFSET) & flag) != 0;
    }

    int size() {
        return bytes.length;
    }

    /** The bytes between the header and the checksum. */
    ByteBuffer body() {
        return buffer().position(HEADER_BYTES)
                .limit(bytes.length - (hasChecksum ? CHECKSUM_BYTES : 0))
                .slice()
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    byte[] bodyBytes() {
        ByteBuffer body = body();
        byte[] copy = new byte[body.remaining()];
        body.get(copy);
        return copy;
    }

    /** For a format description event: an event of the same server in this format, without a position. */
    RawEvent newEvent(int type, byte[] body) {
        boolean needsChecksum = announcesChecksums();
        int size = HEADER_BYTES + body.length + (needsChecksum ? CHECKSUM_BYTES : 0);
        ByteBuffer event = ByteBuffer.allocate(size)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes, 0, SIZE_OFFSET)
                .put(TYPE_OFFSET, (byte) type)
                .putInt(size)
                .position(HEADER_BYTES)
                .put(body);
        return needsChecksum ? checksummed(event.array()) : new RawEvent(event.array(), /* fileHasChecksums= */ false);
    }

    void writeTo(OutputStream out) throws IOException {
        out.write(bytes);
    }

    /** The encoding that the {@code BINLOG} statement expects. */
    String toBase64() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** For names and comments only: bytes that are not UTF-8 become replacement characters. */
    static String readLossyText(ByteBuffer source, int length) {
        byte[] text = new byte[length];
        source.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
