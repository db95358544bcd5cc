package io.quorate.adapters.mysql.binlog;

import io.quorate.adapters.mysql.binlog.LoggedTransaction.XaPart;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the other parts of XA transactions in a stream of events. Not thread-safe. */
public final class XaPairs {

    /** Asks the server, which can decompress a transaction, for the transaction's first statement. */
    public interface FirstStatement<E extends Exception> {
        Optional<String> at(BinlogCoordinates transaction) throws E;
    }

    /** How many compressed transactions before an {@code XA COMMIT} are examined. Each takes a query. */
    private static final int MAX_CANDIDATES = 10_000;

    /** A compressed transaction, which may be a prepared part. */
    private record CompressedTransaction(GtidSet gtid, BinlogCoordinates start) {}

    /**
     * The end of an XA transaction whose prepared part was not recognized.
     *
     * @param candidates those since the previous such end, newest first
     * @param hasGap whether older candidates were dropped
     */
    private record UnpairedEnd(String xid, Deque<CompressedTransaction> candidates, boolean hasGap) {}

    private final Set<GtidSet> parts;
    private final Map<GtidSet, String> otherParts = new HashMap<>();
    private final Map<String, GtidSet> preparedByXid = new HashMap<>();
    private final Deque<UnpairedEnd> unpairedEnds = new ArrayDeque<>();
    private Deque<CompressedTransaction> candidates = new ArrayDeque<>();
    private boolean hasGap;
    private String file = "";
    private long currentPosition;
    private @Nullable LoggedTransaction current;

    /** @param parts one GTID each */
    public XaPairs(Set<GtidSet> parts) {
        this.parts = new HashSet<>(parts);
    }

    /** @return false if the rest of the stream is not needed */
    public boolean accept(RawEvent event) {
        if (event.type() == EventType.ROTATE) {
            file = event.nextFile();
        }
        LoggedTransaction.startedBy(event).ifPresent(started -> {
            current = started;
            currentPosition = event.startPosition();
        });
        LoggedTransaction transaction = current;
        if (transaction != null && transaction.accept(event)) {
            current = null;
            transaction.xaPart().ifPresent(part -> add(transaction.gtid(), part));
            if (event.type() == EventType.TRANSACTION_PAYLOAD) {
                addCandidate(
                        new CompressedTransaction(transaction.gtid(), BinlogCoordinates.binary(file, currentPosition)));
            }
        }
        return !parts.isEmpty();
    }

    private void addCandidate(CompressedTransaction candidate) {
        candidates.addFirst(candidate);
        if (candidates.size() > MAX_CANDIDATES) {
            candidates.removeLast();
            hasGap = true;
        }
    }

    private void add(GtidSet gtid, XaPart part) {
        if (part.kind() == XaPart.Kind.PREPARE) {
            preparedByXid.put(part.xid(), gtid);
            return;
        }
        GtidSet prepared = preparedByXid.remove(part.xid());
        boolean isEndWanted = parts.remove(gtid);
        if (prepared != null && parts.remove(prepared)) {
            otherParts.put(gtid, part.xid());
        } else if (prepared != null && isEndWanted) {
            otherParts.put(prepared, part.xid());
        } else if (isEndWanted) {
            unpairedEnds.addFirst(new UnpairedEnd(part.xid(), candidates, hasGap));
            candidates = new ArrayDeque<>();
            hasGap = false;
        }
    }

    /** Call after the stream has ended. Returns the GTID and the XID of each other part that was found. */
    public <E extends Exception> Map<GtidSet, String> otherParts(FirstStatement<E> firstStatement) throws E {
        Map<GtidSet, String> found = new HashMap<>(otherParts);
        Set<String> soughtXids = new HashSet<>();
        for (UnpairedEnd end : unpairedEnds) {
            soughtXids.add(end.xid());
            for (CompressedTransaction candidate : end.candidates()) {
                if (!soughtXids.isEmpty()) {
                    firstStatement
                            .at(candidate.start())
                            .map(statement -> statement.replaceFirst("^XA START ", ""))
                            .filter(soughtXids::remove)
                            .ifPresent(xid -> found.put(candidate.gtid(), xid));
                }
            }
            if (end.hasGap()) {
                // An XID can be used again, so an older match could belong to another transaction.
                soughtXids.clear();
            }
        }
        return found;
    }
}
