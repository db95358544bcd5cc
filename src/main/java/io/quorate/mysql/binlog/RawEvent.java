package io.quorate.mysql.binlog;

import io.quorate.model.gtid.MariaDbGtid;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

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
    private static final int SUPPRESS_USE_FLAG = 8;

    private static final int ARTIFICIAL_FLAG = 0x20;
    private static final int MARIADB_GTID_TYPE = 162;
    private static final int CHECKSUM_BYTES = 4;

    private final byte[] bytes;
    private final boolean hasChecksum;

    /**
     * The caller must not modify the array afterwards.
     *
     * @param fileHasChecksums whether the events of this file end with a checksum; artificial events never do
     */
    public RawEvent(byte[] bytes, boolean fileHasChecksums) {
        if (bytes.length < HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "a binlog event of " + bytes.length + " bytes is shorter than its header");
        }
        this.bytes = bytes;
        this.hasChecksum = fileHasChecksums && buffer().getInt(END_POSITION_OFFSET) != 0;
    }

    public boolean isFormatDescription() {
        return type() == EventType.FORMAT_DESCRIPTION;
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

    Instant timestamp() {
        return Instant.ofEpochSecond(Integer.toUnsignedLong(buffer().getInt(0)));
    }

    /** The event's offset in its file; zero or negative for an artificial event, which is sent but is in no file. */
    long startPosition() {
        return Integer.toUnsignedLong(buffer().getInt(END_POSITION_OFFSET))
                - Integer.toUnsignedLong(buffer().getInt(SIZE_OFFSET));
    }

    /**
     * Whether the statement must run without {@code USE}, because it creates or drops the schema that the event names.
     */
    boolean suppressesUse() {
        return (buffer().getShort(FLAGS_OFFSET) & SUPPRESS_USE_FLAG) != 0;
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

    /** Empty unless this is MariaDB's GTID event, whose body starts with the sequence number and the domain. */
    public Optional<MariaDbGtid> mariaDbGtid() {
        if (type() != MARIADB_GTID_TYPE) {
            return Optional.empty();
        }
        return Optional.of(new MariaDbGtid(
                Integer.toUnsignedLong(body().getInt(Long.BYTES)),
                Integer.toUnsignedLong(buffer().getInt(SERVER_ID_OFFSET)),
                body().getLong(0)));
    }

    /** Writes the event as it is stored in its file. */
    public void writeUnlessArtificial(OutputStream out) throws IOException {
        if ((buffer().getShort(FLAGS_OFFSET) & ARTIFICIAL_FLAG) == 0) {
            out.write(bytes);
        }
    }

    /** The encoding that the {@code BINLOG} statement expects. */
    String toBase64() {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static String readString(ByteBuffer source, int length) {
        byte[] text = new byte[length];
        source.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
