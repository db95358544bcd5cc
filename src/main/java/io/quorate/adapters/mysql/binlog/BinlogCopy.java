package io.quorate.adapters.mysql.binlog;

import io.quorate.adapters.mysql.binlog.LoggedTransaction.XaPart;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes a stream of events, unchanged, to one file that {@code mysqlbinlog} or {@code mariadb-binlog} can read. The
 * format description of every source file is kept, because it says whether the events after it have checksums. Not
 * thread-safe.
 */
public final class BinlogCopy {

    /** The first bytes of every binary log file. */
    private static final byte[] MAGIC = {(byte) 0xfe, 'b', 'i', 'n'};

    public static final int FIRST_EVENT_POSITION = MAGIC.length;

    static final long POSITION_MASK = 0xffff_ffffL;

    private final FileChannel channel;
    private final OutputStream out;
    private final boolean copiesEverything;
    private final Predicate<GtidSet> isWanted;
    private final Map<GtidSet, String> otherXaParts;
    private final Consumer<GtidSet> onCopied;
    private final Map<String, GtidSet> preparedByXid = new HashMap<>();
    private final Set<GtidSet> xaEndsWithoutPrepare = new HashSet<>();
    private GtidSet damaged = OracleGtidSet.empty();
    private @Nullable LoggedTransaction current;
    private long currentOffset;
    private long size = MAGIC.length;
    private String sourceFile = "";
    private long sourcePosition;

    private BinlogCopy(
            FileChannel channel,
            boolean copiesEverything,
            Predicate<GtidSet> isWanted,
            Map<GtidSet, String> otherXaParts,
            Consumer<GtidSet> onCopied)
            throws IOException {
        this.channel = channel.truncate(0);
        this.out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        this.copiesEverything = copiesEverything;
        this.isWanted = isWanted;
        this.otherXaParts = otherXaParts;
        this.onCopied = onCopied;
        out.write(MAGIC);
    }

    /**
     * Replaces the channel's content with whole transactions.
     *
     * @param isWanted gets the GTID of each transaction
     * @param otherXaParts further transactions to copy, from {@link XaPairs#otherParts}
     * @param onCopied gets the GTID of each transaction whose last event was written
     */
    public static BinlogCopy ofTransactions(
            FileChannel channel,
            Predicate<GtidSet> isWanted,
            Map<GtidSet, String> otherXaParts,
            Consumer<GtidSet> onCopied)
            throws IOException {
        return new BinlogCopy(channel, false, isWanted, otherXaParts, onCopied);
    }

    /** Like {@link #ofTransactions}, but also copies the events that belong to no whole transaction. */
    public static BinlogCopy ofEverything(
            FileChannel channel, Map<GtidSet, String> otherXaParts, Consumer<GtidSet> onCopied) throws IOException {
        return new BinlogCopy(channel, true, gtid -> true, otherXaParts, onCopied);
    }

    /** @throws IOException also if an event that must be copied is corrupt */
    public void accept(RawEvent event) throws IOException {
        if (event.isArtificial()) {
            if (event.type() == EventType.ROTATE) {
                sourceFile = event.nextFile();
                sourcePosition = FIRST_EVENT_POSITION;
            }
            return;
        }
        switch (event.type()) {
            case EventType.MARIADB_START_ENCRYPTION -> {
                // The server sends decrypted events. After this event, mariadb-binlog would take them as encrypted.
            }
            case EventType.FORMAT_DESCRIPTION -> {
                abandonCurrent();
                write(event);
            }
            case EventType.GTID, EventType.TAGGED_GTID, EventType.ANONYMOUS_GTID, EventType.MARIADB_GTID ->
                begin(event);
            default -> append(event);
        }
        if (event.endPosition() != 0) {
            sourcePosition += (event.endPosition() - sourcePosition) & POSITION_MASK;
        }
    }

    private void begin(RawEvent event) throws IOException {
        abandonCurrent();
        requireIntact(event);
        current = LoggedTransaction.startedBy(event)
                .filter(transaction ->
                        isWanted.test(transaction.gtid()) || otherXaParts.containsKey(transaction.gtid()))
                .orElse(null);
        currentOffset = size;
        append(event);
    }

    private void append(RawEvent event) throws IOException {
        LoggedTransaction transaction = current;
        if (transaction != null || copiesEverything) {
            write(event);
        }
        if (transaction == null || !transaction.accept(event)) {
            return;
        }
        if (transaction.hasLostEvents()) {
            abandonCurrent();
            return;
        }
        current = null;
        // The prepared part of a compressed transaction cannot be recognized from its events.
        transaction
                .xaPart()
                .or(() -> Optional.ofNullable(otherXaParts.get(transaction.gtid()))
                        .map(xid -> new XaPart(XaPart.Kind.PREPARE, xid)))
                .ifPresent(part -> pair(transaction.gtid(), part));
        onCopied.accept(transaction.gtid());
    }

    private void pair(GtidSet gtid, XaPart part) {
        if (part.kind() == XaPart.Kind.PREPARE) {
            preparedByXid.put(part.xid(), gtid);
        } else if (preparedByXid.remove(part.xid()) == null) {
            xaEndsWithoutPrepare.add(gtid);
            if (part.kind() == XaPart.Kind.COMMIT) {
                damaged = damaged.union(gtid);
            }
        }
    }

    private void write(RawEvent event) throws IOException {
        requireIntact(event);
        event.writeTo(out);
        size += event.size();
    }

    private void requireIntact(RawEvent event) throws IOException {
        if (event.isCorrupt()) {
            throw new IOException("the binary log has a corrupt event after " + sourceCoordinates());
        }
    }

    private void abandonCurrent() throws IOException {
        LoggedTransaction transaction = current;
        if (transaction == null) {
            return;
        }
        current = null;
        damaged = damaged.union(transaction.gtid());
        if (!copiesEverything) {
            out.flush();
            channel.truncate(currentOffset);
            size = currentOffset;
        }
    }

    /** Call at the end of the stream. Does not sync the file. */
    public void finish() throws IOException {
        abandonCurrent();
        out.flush();
    }

    /** Until then the file is not a valid binary log. */
    public boolean hasFormatDescription() {
        return size > MAGIC.length;
    }

    /** How far the server's binary log was read. */
    public BinlogCoordinates sourceCoordinates() {
        return BinlogCoordinates.binary(sourceFile, sourcePosition);
    }

    /** The transactions that have no end or have lost events, and each {@code XA COMMIT} whose rows were not copied. */
    public GtidSet damaged() {
        return damaged;
    }

    /** The GTID of each copied part of an XA transaction whose other part was not copied. */
    public Set<GtidSet> unpairedXaParts() {
        Set<GtidSet> parts = new HashSet<>(xaEndsWithoutPrepare);
        parts.addAll(preparedByXid.values());
        return parts;
    }
}
