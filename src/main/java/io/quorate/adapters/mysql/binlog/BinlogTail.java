package io.quorate.adapters.mysql.binlog;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the row changes of the errant transactions from a stream of events. Only the events that are known to change nothing
 * but those rows are accepted. Not thread-safe.
 */
public final class BinlogTail implements Predicate<RawEvent> {

    private final GtidSet elsewhere;
    private final List<RowChange> changes = new ArrayList<>();
    private final Map<Long, TableMap> tablesById = new HashMap<>();
    private final Map<Long, RawEvent> tableMapEvents = new HashMap<>();
    private final StreamIntegrity integrity = new StreamIntegrity();
    private GtidSet passed = OracleGtidSet.empty();
    private GtidSet collected = OracleGtidSet.empty();
    private BinlogCoordinates start = BinlogCoordinates.NONE;
    private String file = "";
    private long position;
    private long sizeInBytes;
    private boolean hasGap;
    private boolean isComplete;
    private @Nullable RawEvent formatDescription;
    private @Nullable LoggedTransaction current;
    private @Nullable IrreversibleException failure;

    /** @param elsewhere the transactions that are not errant */
    public BinlogTail(GtidSet elsewhere) {
        this.elsewhere = elsewhere;
    }

    /** Returns false at the first obstacle. */
    @Override
    public boolean test(RawEvent event) {
        try {
            if (failure == null) {
                accept(event);
            }
        } catch (IrreversibleException e) {
            failure = e;
        } catch (IOException | RuntimeException e) {
            // The library answers malformed data with all kinds of unchecked exceptions.
            failure = new IrreversibleException(
                    Code.NOT_IN_LOG, "the binary log has a malformed event after " + file + ":" + position);
        }
        return failure == null;
    }

    private void accept(RawEvent event) throws IOException, IrreversibleException {
        integrity.check(event);
        if (event.isArtificial()) {
            file = event.nextFile();
            position = BinlogCopy.FIRST_EVENT_POSITION;
            return;
        }
        LoggedTransaction started = LoggedTransaction.startedBy(event).orElse(null);
        if (started != null || event.isFormatDescription()) {
            requireBetweenTransactions();
        }
        if (event.isFormatDescription()) {
            formatDescription = event;
        } else if (started != null) {
            begin(started, event);
        } else if (current != null) {
            for (RawEvent original : uncompress(event)) {
                if (current == null) {
                    throw new IOException("a payload continues after its transaction");
                }
                append(current, original);
            }
        } else if (event.type() == EventType.INCIDENT && !start.isEmpty()) {
            throw lostChanges();
        }
        if (event.endPosition() != 0) {
            position += (event.endPosition() - position) & BinlogCopy.POSITION_MASK;
        }
    }

    private static List<RawEvent> uncompress(RawEvent event) throws IOException, IrreversibleException {
        return switch (event.type()) {
            case EventType.TRANSACTION_PAYLOAD -> CompressedEvents.ofPayload(event);
            case EventType.MARIADB_COMPRESSED_QUERY,
                    EventType.MARIADB_COMPRESSED_WRITE_ROWS,
                    EventType.MARIADB_COMPRESSED_UPDATE_ROWS,
                    EventType.MARIADB_COMPRESSED_DELETE_ROWS -> List.of(CompressedEvents.ofMariaDb(event));
            default -> List.of(event);
        };
    }

    private void begin(LoggedTransaction transaction, RawEvent event) throws IrreversibleException {
        GtidSet gtid = transaction.gtid();
        if (!UnreplicatedTransactions.of(gtid, elsewhere).isEmpty()) {
            current = transaction;
            hasGap |=
                    event.mariaDbGtid().filter(next -> !followsKnownGtid(next)).isPresent();
            if (start.isEmpty()) {
                // A request for events cannot name a position beyond 4 GB.
                boolean isAddressable = position <= event.startPosition();
                start = BinlogCoordinates.binary(
                        file, isAddressable ? event.startPosition() : BinlogCopy.FIRST_EVENT_POSITION);
            }
        } else if (!start.isEmpty()) {
            throw new IrreversibleException(
                    Code.NOT_AT_END,
                    "the errant transactions are not the last ones in the binary log: "
                            + (gtid.isEmpty() ? "a transaction without a GTID" : gtid.toLine()) + " follows");
        } else if (event.type() == EventType.MARIADB_GTID) {
            passed = passed.union(gtid);
        }
    }

    private boolean followsKnownGtid(MariaDbGtid gtid) {
        return Stream.of(elsewhere, collected)
                .anyMatch(known -> known instanceof MariaDbGtidSet state
                        && state.lastOf(gtid.domain(), gtid.server())
                                .filter(last -> last.sequence() + 1 == gtid.sequence())
                                .isPresent());
    }

    private void append(LoggedTransaction transaction, RawEvent event) throws IOException, IrreversibleException {
        sizeInBytes += event.size();
        requireWithinLimits();
        String subject = "the transaction " + transaction.gtid().toLine();
        switch (event.type()) {
            case EventType.TABLE_MAP -> addTableMap(event);
            case EventType.WRITE_ROWS,
                    EventType.UPDATE_ROWS,
                    EventType.DELETE_ROWS,
                    EventType.PARTIAL_UPDATE_ROWS,
                    EventType.WRITE_ROWS_V1,
                    EventType.UPDATE_ROWS_V1,
                    EventType.DELETE_ROWS_V1 -> changes.addAll(RowDecoder.decode(event, tableOf(event)));
            case EventType.QUERY -> requireHarmless(new QueryEvent(event).prefix(), subject);
            case EventType.XID, EventType.ROWS_QUERY, EventType.MARIADB_ANNOTATE_ROWS -> {}
            case EventType.INT_VARIABLE, EventType.RAND, EventType.USER_VARIABLE, EventType.BEGIN_LOAD_QUERY ->
                throw loggedAsStatement(subject);
            case EventType.XA_PREPARE -> throw xa(subject);
            case EventType.INCIDENT -> throw lostChanges();
            default ->
                throw new IrreversibleException(
                        Code.UNKNOWN_EVENT, subject + " has an unknown event (type " + event.type() + ")");
        }
        requireWithinLimits();
        if (transaction.accept(event)) {
            collected = collected.union(transaction.gtid());
            current = null;
        }
    }

    /** A server also maps tables that a statement only might have changed, so a map is not decoded until it has rows. */
    private void addTableMap(RawEvent event) {
        long id = TableMap.readId(event);
        tableMapEvents.put(id, event);
        tablesById.remove(id);
    }

    private TableMap tableOf(RawEvent rows) throws IOException, IrreversibleException {
        long id = TableMap.readId(rows);
        TableMap table = tablesById.get(id);
        if (table == null) {
            RawEvent map = tableMapEvents.get(id);
            if (map == null) {
                throw new IOException("a row event has no table map");
            }
            table = new TableMap(map);
            tablesById.put(id, table);
        }
        return table;
    }

    private static IrreversibleException lostChanges() {
        return new IrreversibleException(Code.NOT_IN_LOG, "the server could not log all of its changes");
    }

    /** {@code ROLLBACK TO} is logged only after a change of a nontransactional table, so a savepoint alone has no effect. */
    private static void requireHarmless(String statement, String subject) throws IrreversibleException {
        if (statement.startsWith("XA ")) {
            throw xa(subject);
        }
        if (!statement.equals("BEGIN") && !statement.equals("COMMIT") && !statement.startsWith("SAVEPOINT ")) {
            throw loggedAsStatement(subject);
        }
    }

    private static IrreversibleException loggedAsStatement(String subject) {
        return new IrreversibleException(
                Code.STATEMENT, subject + " is DDL, or was logged as a statement because binlog_format was not ROW");
    }

    private static IrreversibleException xa(String subject) {
        return new IrreversibleException(Code.XA, subject + " is part of an XA transaction");
    }

    private void requireWithinLimits() throws IrreversibleException {
        if (changes.size() > Reversal.MAX_ROW_CHANGES || sizeInBytes > (long) Reversal.MAX_MEBIBYTES << 20) {
            throw tooLarge();
        }
    }

    static IrreversibleException tooLarge() {
        return new IrreversibleException(
                Code.TOO_LARGE,
                "the errant transactions exceed the limit of " + Reversal.MAX_ROW_CHANGES + " row changes and "
                        + Reversal.MAX_MEBIBYTES + " MiB");
    }

    private void requireBetweenTransactions() throws IrreversibleException {
        if (current != null) {
            throw new IrreversibleException(
                    Code.NOT_IN_LOG,
                    "the end of the transaction " + current.gtid().toLine() + " is not in the binary log");
        }
    }

    /**
     * Call after the stream has ended. A server can end a stream early without an error.
     *
     * @param errant on MariaDB, the last errant transaction of each domain and server ID
     * @param logEnd the end of the binary log before the stream began
     */
    public void requireComplete(GtidSet errant, BinlogCoordinates logEnd) throws IrreversibleException {
        if (failure != null) {
            throw failure;
        }
        requireBetweenTransactions();
        if (logEnd.isAfter(BinlogCoordinates.binary(file, position))) {
            throw new IrreversibleException(
                    Code.NOT_IN_LOG, "the server stopped sending its binary log at " + file + ":" + position);
        }
        GtidSet missing = UnreplicatedTransactions.of(errant, collected);
        if (!missing.isEmpty()) {
            throw new IrreversibleException(Code.NOT_IN_LOG, missing.toLine() + " are not in its binary logs");
        }
        if (!collected.equals(errant)) {
            throw new IrreversibleException(
                    Code.CHANGED, "its binary log has " + collected.toLine() + " instead of " + errant.toLine());
        }
        isComplete = true;
    }

    /**
     * Whether no errant transaction can precede the stream. MariaDB's GTID sets name only the last ones, so the sequence numbers
     * must show that. Valid after {@link #requireComplete}.
     */
    public boolean followsWithoutGap() {
        return !hasGap;
    }

    /** Where a stream must start to include all errant transactions. */
    public BinlogCoordinates start() {
        return start;
    }

    /** The MariaDB GTID state of the transactions before the errant ones in this stream. Empty on MySQL. */
    public GtidSet passed() {
        return passed;
    }

    /** In the order of the log. Valid after {@link #requireComplete}. */
    public List<RowChange> changes() {
        if (!isComplete) {
            throw new IllegalStateException("the stream may lack some changes");
        }
        return changes;
    }

    /** Valid after {@link #requireComplete}. */
    public RowStatements statements(boolean isMariaDb) {
        if (formatDescription == null) {
            throw new IllegalStateException("the stream had no format description");
        }
        return new RowStatements(formatDescription, isMariaDb);
    }
}
