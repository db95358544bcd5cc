package io.quorate.adapters.mysql.binlog;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.List;
import java.util.zip.InflaterInputStream;

/** Restores the events that a server has compressed. No event may grow beyond the size limit of a rewind. */
final class CompressedEvents {

    private static final int END_OF_FIELDS = 0;
    private static final int PAYLOAD_SIZE_FIELD = 1;
    private static final int ALGORITHM_FIELD = 2;
    private static final int ORIGINAL_SIZE_FIELD = 3;
    private static final int ZSTD = 0;
    private static final int NO_COMPRESSION = 255;

    private static final int MARIADB_ZLIB = 0x80;
    private static final int MARIADB_SIZE_BYTES_MASK = 7;

    private CompressedEvents() {}

    /** For {@code binlog_transaction_compression}. Source: MySQL, {@code Transaction_payload_event}. */
    static List<RawEvent> ofPayload(RawEvent event) throws IOException, IrreversibleException {
        BoundedInput input = new BoundedInput(event.bodyBytes());
        long payloadSize = -1;
        long algorithm = -1;
        long originalSize = -1;
        for (int field = input.readPackedInteger(); field != END_OF_FIELDS; field = input.readPackedInteger()) {
            BoundedInput value = new BoundedInput(input.read(input.readPackedInteger()));
            switch (field) {
                case PAYLOAD_SIZE_FIELD -> payloadSize = value.readPackedLong();
                case ALGORITHM_FIELD -> algorithm = value.readPackedLong();
                case ORIGINAL_SIZE_FIELD -> originalSize = value.readPackedLong();
                default -> throw unknownCompression();
            }
        }
        byte[] payload = input.read(input.available());
        if (payloadSize != payload.length) {
            throw new IOException("a payload has another size than its header");
        }
        if (algorithm == NO_COMPRESSION) {
            return RawEvent.split(payload);
        }
        if (algorithm != ZSTD) {
            throw unknownCompression();
        }
        try (InputStream events = new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(payload))) {
            return RawEvent.split(readExactly(events, originalSize));
        } catch (LinkageError e) {
            throw new IrreversibleException(
                    Code.UNKNOWN_EVENT,
                    "a transaction is compressed, and this node cannot load the native library for zstd from java.io.tmpdir");
        }
    }

    /** For a row event or a query event with {@code log_bin_compress}. Source: MariaDB, {@code binlog_buf_uncompress}. */
    static RawEvent ofMariaDb(RawEvent event) throws IOException, IrreversibleException {
        byte[] body = event.bodyBytes();
        BoundedInput input = new BoundedInput(body);
        int type;
        if (event.type() == EventType.MARIADB_COMPRESSED_QUERY) {
            type = EventType.QUERY;
            input.skipNBytes(body.length - new QueryEvent(event).statement().remaining());
        } else {
            type = event.type() - EventType.MARIADB_COMPRESSED_WRITE_ROWS + EventType.WRITE_ROWS_V1;
            input.skipNBytes(TableMap.ID_BYTES + TableMap.FLAGS_BYTES);
            long bitmapBytes = (input.readPackedInteger() + 7L) / Byte.SIZE;
            input.skipNBytes(type == EventType.UPDATE_ROWS_V1 ? 2 * bitmapBytes : bitmapBytes);
        }
        ByteArrayOutputStream original = new ByteArrayOutputStream();
        original.write(body, 0, input.offset());
        int header = input.read();
        if ((header & ~MARIADB_SIZE_BYTES_MASK) != MARIADB_ZLIB) {
            throw unknownCompression();
        }
        long size = new BigInteger(1, input.read(header & MARIADB_SIZE_BYTES_MASK)).longValue();
        try (InputStream rest = new InflaterInputStream(new ByteArrayInputStream(input.read(input.available())))) {
            original.writeBytes(readExactly(rest, size));
        }
        return event.withBody(type, original.toByteArray());
    }

    private static byte[] readExactly(InputStream input, long size) throws IOException, IrreversibleException {
        if (size > (long) Reversal.MAX_MEBIBYTES << 20) {
            throw BinlogTail.tooLarge();
        }
        byte[] bytes = input.readNBytes((int) Math.max(0, size) + 1);
        if (bytes.length != size) {
            throw new IOException("compressed data has another size than its header");
        }
        return bytes;
    }

    private static IrreversibleException unknownCompression() {
        return new IrreversibleException(Code.UNKNOWN_EVENT, "an event is compressed in an unknown way");
    }
}
