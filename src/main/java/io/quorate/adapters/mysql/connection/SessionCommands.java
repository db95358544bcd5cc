package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.WriterSessions.Mark;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Marks a session with one of a few named locks, whose holders any account can list. A session takes only one lock, because
 * before MySQL 5.7 a second would release the first.
 *
 * <p>A strict Galera node has no named locks. There the only mark is a default schema, which the process list shows, so
 * ending the sessions of one {@link Mark} also ends those of the other. A binlog server has neither, so its sessions stay unmarked.
 */
public final class SessionCommands implements WriterSessions.Commands<SQLException> {

    private static final int LOCK_COUNT = 16;
    private static final Locks WRITER_LOCKS = Locks.named("quorate.writer.");
    private static final Locks ISOLATION_LOCKS = Locks.named("quorate.isolation.");

    /** Every account may use this schema, and Quorate's other sessions have no default schema. */
    private static final String MARK_SCHEMA = "information_schema";

    /** Not information_schema.processlist, which MySQL 8 builds on a volume that may have stalled. */
    private static final String LIST_PROCESSES = "SHOW PROCESSLIST";

    /** The handshake has room for only 32 bits of MariaDB's longer IDs. */
    private static final long ID_MASK = 0xFFFF_FFFFL;

    /** "Unknown command" or "database", "unknown error", with which Percona XtraDB Cluster refuses, and "not supported". */
    private static final Set<Integer> UNSUPPORTED_ERRORS = Set.of(1047, 1049, 1105, 1235);

    /** The session has ended, or belongs to an account whose sessions this one may not kill. */
    private static final Set<Integer> NOT_KILLED_ERRORS = Set.of(1094, 1095);

    private static final Pattern INTERRUPTIBLE =
            Pattern.compile("\\s*(SELECT|SHOW|STOP|SET (GLOBAL (super_)?read_only|SESSION lock_wait_timeout))\\b");

    private final Session session;
    private Map<Long, Row> processes = Map.of();

    public SessionCommands(Session session) {
        this.session = session;
    }

    /** The queries that take one of the locks, and that list their holders. */
    private record Locks(String take, String list) {

        static Locks named(String prefix) {
            String holders = forEachLock(prefix, "IS_USED_LOCK('%s')", ", ");
            return new Locks(
                    "SELECT CASE " + forEachLock(prefix, "WHEN GET_LOCK('%s', 0) THEN 1", " ") + " ELSE 0 END",
                    // The second column fails on a server that refuses GET_LOCK, which may still answer IS_USED_LOCK.
                    "SELECT CONCAT_WS(',', " + holders + "), CASE WHEN CONNECTION_ID() IN (" + holders
                            + ") THEN 1 WHEN GET_LOCK('quorate.check', 0) THEN RELEASE_LOCK('quorate.check') END");
        }

        static Locks of(Mark mark) {
            return mark == Mark.WRITER ? WRITER_LOCKS : ISOLATION_LOCKS;
        }

        private static String forEachLock(String prefix, String format, String separator) {
            return IntStream.range(0, LOCK_COUNT)
                    .mapToObj(number -> format.replace("%s", prefix + number))
                    .collect(Collectors.joining(separator));
        }
    }

    @Override
    public long sessionId() {
        return session.id() & ID_MASK;
    }

    @Override
    public boolean mark(Mark mark) throws SQLException {
        Optional<List<Row>> result = queryIfSupported(Locks.of(mark).take());
        if (result.isEmpty()) {
            var _ = queryIfSupported("USE " + MARK_SCHEMA);
        }
        return !result.flatMap(Row::firstOf).orElse("").equals("0");
    }

    @Override
    public Set<Long> listMarked(Mark mark) throws SQLException {
        List<Row> holders = queryIfSupported(Locks.of(mark).list()).orElse(null);
        if (holders == null) {
            return listMarkedBySchema();
        }
        return Stream.of(Row.firstOf(holders).orElse("").split(","))
                .filter(id -> id.matches("\\d{1,18}"))
                .map(id -> Long.parseLong(id) & ID_MASK)
                .collect(Collectors.toSet());
    }

    private Set<Long> listMarkedBySchema() throws SQLException {
        Map<Long, Row> all = byId(queryIfSupported(LIST_PROCESSES).orElse(List.of()));
        Optional<String> account = Optional.ofNullable(all.get(sessionId())).flatMap(own -> own.text("user"));
        return all.entrySet().stream()
                .filter(process -> account.isPresent()
                        && process.getValue().text("user").equals(account)
                        && process.getValue().textOrEmpty("db").equals(MARK_SCHEMA))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Optional<List<Row>> queryIfSupported(String sql) throws SQLException {
        try {
            return Optional.of(session.query(sql));
        } catch (SQLException e) {
            if (SqlErrors.isUnknownToServer(e) || UNSUPPORTED_ERRORS.contains(e.getErrorCode())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Map<Long, Row> byId(List<Row> processes) {
        return processes.stream()
                .collect(Collectors.toMap(row -> row.numberOrZero("id") & ID_MASK, row -> row, (_, second) -> second));
    }

    /** Returns nothing if the server does not list this session, as behind a proxy with IDs of its own. */
    @Override
    public Map<Long, SessionActivity> readActivities(Set<Long> sessionIds) throws SQLException {
        processes = byId(session.query(LIST_PROCESSES));
        return processes.containsKey(sessionId())
                ? sessionIds.stream().collect(Collectors.toMap(id -> id, id -> activityOf(processes.get(id & ID_MASK))))
                : Map.of();
    }

    private static SessionActivity activityOf(@Nullable Row process) {
        if (process == null) {
            return SessionActivity.GONE;
        }
        String command = process.textOrEmpty("command");
        if (command.equals("Sleep")) {
            return SessionActivity.IDLE;
        }
        return !command.equals("Killed")
                        && INTERRUPTIBLE.matcher(process.textOrEmpty("info")).lookingAt()
                ? SessionActivity.INTERRUPTIBLE
                : SessionActivity.UNINTERRUPTIBLE;
    }

    /** The session must be one that {@link #readActivities} has found. */
    @Override
    public void kill(long sessionId) throws SQLException {
        try {
            session.query(
                    "KILL " + Objects.requireNonNull(processes.get(sessionId)).numberOrZero("id"));
        } catch (SQLException e) {
            if (!NOT_KILLED_ERRORS.contains(e.getErrorCode())) {
                throw e;
            }
        }
    }

    @Override
    public Duration pause(Duration time) throws SQLException {
        long startedAt = System.nanoTime();
        session.query("SELECT SLEEP(" + time.toMillis() / 1000.0 + ")");
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    @Override
    public SQLException refusal(String reason) {
        return SqlErrors.notAdmitted(reason);
    }
}
