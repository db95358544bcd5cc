package io.quorate.adapters.mysql.binlog;

import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Reads the GTID from the event that starts a transaction. */
final class GtidEvents {

    private static final int UUID_BYTES = 16;
    private static final int FLAGS_FIELD = 0;
    private static final int UUID_FIELD = 1;
    private static final int SEQUENCE_FIELD = 2;
    private static final int TAG_FIELD = 3;

    private GtidEvents() {}

    /** The body starts with the sequence number and the domain. */
    static MariaDbGtid mariaDb(RawEvent event) {
        ByteBuffer body = event.body();
        return new MariaDbGtid(Integer.toUnsignedLong(body.getInt(Long.BYTES)), event.serverId(), body.getLong(0));
    }

    /** Without a tag, the body starts with flags, the source UUID and the sequence number. */
    static Gtid mySql(RawEvent event) {
        ByteBuffer body = event.body();
        return event.type() == EventType.TAGGED_GTID
                ? tagged(body)
                : new Gtid(GtidSource.of(uuid(body.slice(1, UUID_BYTES))), body.getLong(1 + UUID_BYTES));
    }

    /**
     * The body holds the format version, the size, the last mandatory field and then numbered fields. Source: MySQL,
     * {@code Gtid_event::define_fields}.
     */
    private static Gtid tagged(ByteBuffer body) {
        for (int i = 0; i < 3; i++) {
            readNumber(body);
        }
        requireField(body, FLAGS_FIELD);
        readNumber(body);
        requireField(body, UUID_FIELD);
        ByteBuffer uuid = ByteBuffer.allocate(UUID_BYTES);
        while (uuid.hasRemaining()) {
            uuid.put((byte) readNumber(body));
        }
        requireField(body, SEQUENCE_FIELD);
        // The lowest bit is the sign.
        long sequence = readNumber(body) >>> 1;
        requireField(body, TAG_FIELD);
        String tag = StandardCharsets.US_ASCII
                .decode(body.slice(body.position() + 1, (int) readNumber(body)))
                .toString();
        return new Gtid(new GtidSource(uuid(uuid.flip()), tag), sequence);
    }

    private static void requireField(ByteBuffer body, int field) {
        if (readNumber(body) != field) {
            throw new IllegalArgumentException("a tagged GTID event lacks field " + field);
        }
    }

    /** The number of trailing one bits in the first byte is the number of further bytes. */
    private static long readNumber(ByteBuffer body) {
        int first = body.get() & 0xff;
        int furtherBytes = Integer.numberOfTrailingZeros(~first);
        if (furtherBytes == Long.BYTES) {
            return body.getLong();
        }
        long bits = first;
        for (int i = 1; i <= furtherBytes; i++) {
            bits |= (body.get() & 0xffL) << (Byte.SIZE * i);
        }
        return bits >>> (furtherBytes + 1);
    }

    private static UUID uuid(ByteBuffer bigEndian) {
        return new UUID(bigEndian.getLong(), bigEndian.getLong());
    }
}
