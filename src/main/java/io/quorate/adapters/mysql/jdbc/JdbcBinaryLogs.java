package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.probe.ReplicaFinder;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

final class JdbcBinaryLogs implements BinaryLogs.Writer {

    /** {@code ER_NO_BINARY_LOGGING}. */
    private static final int NO_BINARY_LOGGING = 1381;
    /**
     * The number of events to read at the start of a file to find its previous GTIDs. The GTIDs follow the format
     * description and, on MariaDB, an optional start-encryption event.
     */
    private static final int HEADER_EVENT_COUNT = 5;

    private static final int NO_SUCH_THREAD = 1094;

    /** {@code ER_OPTION_PREVENTS_STATEMENT}. */
    private static final int READ_ONLY = 1290;

    private static final int LOCK_WAIT_SECONDS = 3;

    private final SessionRunner calls;
    private final ReplicationCommands commands;

    JdbcBinaryLogs(SessionRunner calls, ReplicationCommands commands) {
        this.calls = calls;
        this.commands = commands;
    }

    @Override
    public List<BinaryLogFile> list() throws ServerException {
        return calls.call(JdbcBinaryLogs::list);
    }

    private static List<BinaryLogFile> list(Session session) throws SQLException {
        try {
            return session.query("SHOW BINARY LOGS").stream()
                    .map(row -> new BinaryLogFile(row.textOrEmpty("log_name"), row.numberOrZero("file_size")))
                    .toList();
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_BINARY_LOGGING) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public List<BinlogEvent> events(BinlogCoordinates from, String channel, int limit) throws ServerException {
        return calls.call(session -> events(session, from, channel, limit));
    }

    private List<BinlogEvent> events(Session session, BinlogCoordinates from, String channel, int limit)
            throws SQLException {
        return commands.run(session, dialect -> dialect.events(from, channel, limit)).stream()
                .map(row -> event(from, row))
                .toList();
    }

    private static BinlogEvent event(BinlogCoordinates from, Row row) {
        return new BinlogEvent(
                new BinlogCoordinates(from.file(), row.numberOrZero("pos"), from.kind()),
                row.textOrEmpty("event_type"),
                row.numberOrZero("server_id"),
                row.numberOrZero("end_log_pos"),
                row.textOrEmpty("info"));
    }

    @Override
    public void replay(BinlogCoordinates from, Predicate<RawEvent> reader) throws ServerException {
        stream(from, "NULL", reader);
    }

    @Override
    public void replayAfter(MariaDbGtidSet position, Predicate<RawEvent> reader) throws ServerException {
        stream(BinlogCoordinates.NONE, SqlText.quote(position.toLine()), reader);
    }

    /** @param gtidPosition an SQL literal, which takes precedence over the coordinates unless it is {@code NULL} */
    private void stream(BinlogCoordinates from, String gtidPosition, Predicate<RawEvent> reader)
            throws ServerException {
        AtomicBoolean hasStarted = new AtomicBoolean();
        calls.call(session -> {
            // A call is repeated if its connection breaks. The reader must not get the same events twice.
            if (hasStarted.get()) {
                throw new SQLException("the connection broke while the binary log was being read", "08S01");
            }
            // Declares, under the old and the new variable name, that this client handles checksums itself.
            // Without the capability, MariaDB replaces its GTID events with BEGIN statements.
            session.query(
                    "SET @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE', @mariadb_slave_capability = 4,"
                            + " @slave_connect_state = " + gtidPosition);
            session.streamBinlogEvents(from.file(), from.position(), event -> {
                hasStarted.set(true);
                return reader.test(event);
            });
            return true;
        });
    }

    @Override
    public Optional<GtidSet> previousGtids(String file) throws ServerException {
        return calls.call(session -> events(session, BinlogCoordinates.binary(file, 0), "", HEADER_EVENT_COUNT).stream()
                .flatMap(event -> parsePreviousGtids(event).stream())
                .findFirst());
    }

    /**
     * MySQL's {@code Previous_gtids} event prints a GTID set; MariaDB's {@code Gtid_list} prints the set in brackets.
     */
    private static Optional<GtidSet> parsePreviousGtids(BinlogEvent event) {
        String type = event.type();
        if (!type.equalsIgnoreCase("Previous_gtids") && !type.equalsIgnoreCase("Gtid_list")) {
            return Optional.empty();
        }
        String text = event.text().strip();
        boolean hasBrackets = text.startsWith("[") && text.endsWith("]");
        try {
            return Optional.of(GtidSet.parse(hasBrackets ? text.substring(1, text.length() - 1) : text));
        } catch (GtidSyntaxException e) {
            return Optional.empty();
        }
    }

    @Override
    public void flush() throws ServerException {
        calls.call(session -> session.query(Statements.FLUSH_BINARY_LOGS));
    }

    @Override
    public void purgeTo(String file) throws ServerException {
        calls.call(session -> session.query(Statements.purgeBinaryLogs(file)));
    }

    @Override
    public void disconnectReaders() throws ServerException {
        calls.call(session -> {
            for (Row thread : commands.dumpThreads(session)) {
                try {
                    session.query("KILL " + thread.numberOrZero("id"));
                } catch (SQLException e) {
                    if (e.getErrorCode() != NO_SUCH_THREAD) {
                        throw e;
                    }
                }
            }
            return true;
        });
    }

    @Override
    public List<String> dumpThreadHosts() throws ServerException {
        return calls.call(session -> commands.dumpThreads(session).stream()
                .map(row -> ReplicaFinder.host(row.textOrEmpty("host")))
                .toList());
    }

    @Override
    public List<String> grants() throws ServerException {
        return calls.call(session -> session.query("SHOW GRANTS").stream()
                .flatMap(row -> Row.firstOf(List.of(row)).stream())
                .toList());
    }

    @Override
    public void writePseudoGtid(String statement) throws ServerException {
        calls.call(session -> {
            List<Row> readOnlyRows = session.queryAll(List.of(
                            "SET SESSION lock_wait_timeout = " + LOCK_WAIT_SECONDS,
                            "SELECT @@GLOBAL.read_only AS read_only"))
                    .get(1);
            if (readOnlyRows.stream().anyMatch(Row::isReadOnly)) {
                throw new SQLException("the server is read-only", "HY000", READ_ONLY);
            }
            return session.query(statement);
        });
    }
}
