package io.quorate.sim.server;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Encodes a simulated binary log as events without checksums, and reads an export of such events back. */
public final class SimBinlogEvents {

    /**
     * A whole transaction in an export.
     *
     * @param writeId {@link Write#id}; empty, like the row, if the transaction changes no row
     * @param row {@link Write#row}
     */
    public record Exported(GtidSet gtid, Optional<Long> writeId, Optional<Long> row) {}

    private static final int HEADER_BYTES = 19;
    private static final int QUERY_HEADER_BYTES = 14;
    /** In a format description, a time that is set only in the first file after the server's start. */
    private static final int CREATED_AT_OFFSET = 52;

    private static final int MAGIC = 0x6e6962fe;
    private static final int ARTIFICIAL = 0x20;

    private static final int QUERY = 2;
    private static final int STOP = 3;
    private static final int ROTATE = 4;
    private static final int FORMAT_DESCRIPTION = 15;
    private static final int XID = 16;
    private static final int WRITE_ROWS = 30;
    private static final int GTID = 33;
    private static final int MARIADB_GTID = 162;

    private SimBinlogEvents() {}

    /** The events from the entry with this index, which is in the given file, to the end of the log. */
    static List<RawEvent> dump(Flavor flavor, Binlog binlog, String firstFile, int firstIndex) {
        List<RawEvent> events = new ArrayList<>();
        int index = firstIndex;
        for (BinaryLogFile file : binlog.listFiles()) {
            if (file.name().compareTo(firstFile) < 0) {
                continue;
            }
            long position = startOf(binlog, file, index);
            byte[] name = file.name().getBytes(StandardCharsets.US_ASCII);
            events.add(event(
                    ROTATE,
                    0,
                    0,
                    ARTIFICIAL,
                    body(Long.BYTES + name.length).putLong(4).put(name)));
            int createdAt = binlog.file(file.name()).orElseThrow().marksStart() ? 1 : 0;
            events.add(event(FORMAT_DESCRIPTION, 0, position, 0, body(100).putInt(CREATED_AT_OFFSET, createdAt)));
            while (index < binlog.size()
                    && binlog.get(index).endCoordinates().file().equals(file.name())) {
                Binlog.Entry entry = binlog.get(index++);
                addTransaction(flavor, entry, position, events);
                position = entry.endCoordinates().position();
            }
            if (binlog.endsWithStop(file.name())) {
                events.add(event(STOP, 0, 0, 0, body(0)));
            }
        }
        return events;
    }

    private static long startOf(Binlog binlog, BinaryLogFile file, int index) {
        if (index == binlog.size() || !binlog.get(index).endCoordinates().file().equals(file.name())) {
            return file.bytes();
        }
        int firstIndex = binlog.file(file.name()).orElseThrow().firstIndex();
        return binlog.gtidEvents(BinlogCoordinates.binary(file.name(), 4), index - firstIndex + 1)
                .orElseThrow()
                .get(index - firstIndex)
                .coordinates()
                .position();
    }

    private static void addTransaction(Flavor flavor, Binlog.Entry entry, long start, List<RawEvent> events) {
        TransactionId id = entry.transaction().id();
        int serverId = id.serverId();
        long end = entry.endCoordinates().position();
        int loggedAt = (int) TimeUnit.NANOSECONDS.toSeconds(entry.transaction().loggedAt());
        ByteBuffer gtid = body(25);
        long gtidEnd = start + HEADER_BYTES + gtid.capacity();
        if (flavor == Flavor.MYSQL) {
            UUID uuid = TransactionId.uuidOf(serverId);
            gtid.put((byte) 0)
                    .putLong(Long.reverseBytes(uuid.getMostSignificantBits()))
                    .putLong(Long.reverseBytes(uuid.getLeastSignificantBits()))
                    .putLong(id.sequence());
            events.add(event(loggedAt, GTID, serverId, gtidEnd, 0, gtid));
            byte[] begin = "BEGIN".getBytes(StandardCharsets.US_ASCII);
            events.add(event(
                    QUERY,
                    serverId,
                    0,
                    0,
                    body(QUERY_HEADER_BYTES + begin.length).put(QUERY_HEADER_BYTES, begin)));
        } else {
            events.add(event(loggedAt, MARIADB_GTID, serverId, gtidEnd, 0, gtid.putLong(id.sequence())));
        }
        Write write = entry.transaction().write();
        if (write != null) {
            events.add(event(
                    loggedAt,
                    WRITE_ROWS,
                    serverId,
                    0,
                    0,
                    body(16).putLong(write.id()).putLong(write.row())));
        }
        events.add(event(loggedAt, XID, serverId, end, 0, body(Long.BYTES)));
    }

    private static ByteBuffer body(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static RawEvent event(int type, int serverId, long endPosition, int flags, ByteBuffer body) {
        return event(0, type, serverId, endPosition, flags, body);
    }

    private static RawEvent event(int timestamp, int type, int serverId, long endPosition, int flags, ByteBuffer body) {
        int size = HEADER_BYTES + body.capacity();
        byte[] event = new byte[size];
        ByteBuffer.wrap(event)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(timestamp)
                .put((byte) type)
                .putInt(serverId)
                .putInt(size)
                .putInt((int) endPosition)
                .putShort((short) flags)
                .put(body.clear());
        return new RawEvent(event, /* fileHasChecksums= */ false);
    }

    /** The transactions that a replay of the file would commit, in order. Uses none of the product's decoders. */
    public static List<Exported> readExport(Path file) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (bytes.getInt(0) != MAGIC || bytes.get(Integer.BYTES + 4) != FORMAT_DESCRIPTION) {
            throw new AssertionError(file + " is not a binary log");
        }
        List<Exported> transactions = new ArrayList<>();
        Optional<Exported> open = Optional.empty();
        for (int at = Integer.BYTES; at < bytes.limit(); at += bytes.getInt(at + 9)) {
            int serverId = bytes.getInt(at + 5);
            int body = at + HEADER_BYTES;
            switch (bytes.get(at + 4) & 0xff) {
                case GTID -> open = begin(Flavor.MYSQL, serverId, bytes.getLong(body + 17));
                case MARIADB_GTID -> open = begin(Flavor.MARIADB, serverId, bytes.getLong(body));
                case WRITE_ROWS ->
                    open = Optional.of(new Exported(
                            open.orElseThrow().gtid(),
                            Optional.of(bytes.getLong(body)),
                            Optional.of(bytes.getLong(body + Long.BYTES))));
                case XID -> {
                    transactions.add(open.orElseThrow());
                    open = Optional.empty();
                }
                default -> {}
            }
        }
        return transactions;
    }

    private static Optional<Exported> begin(Flavor flavor, int serverId, long sequence) {
        GtidSet gtid = new TransactionId(serverId, Math.toIntExact(sequence)).toSet(flavor);
        return Optional.of(new Exported(gtid, Optional.empty(), Optional.empty()));
    }
}
