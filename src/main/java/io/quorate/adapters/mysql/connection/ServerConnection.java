package io.quorate.adapters.mysql.connection;

import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import io.quorate.adapters.connector.SessionSetup;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.binlog.BinlogDump;
import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.PasswordSql;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import java.io.IOException;
import java.net.SocketException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One open connection. Used by one thread at a time, except for {@link #abort()}.
 *
 * <p>The connection stays usable after an error reply from the server. Any other failure makes it unusable.
 */
public final class ServerConnection implements Session {

    private static final String SEPARATOR = "\n;\n";
    /** An error code that differs from those of server errors (positive) and of connection errors (0). */
    private static final int RESULT_COUNT_MISMATCH = -1;

    private static final Duration MAX_ROUND_TRIP = Duration.ofMillis(500);

    /** A firewall or a reboot can end a connection without notice, but not within this time of a reply. */
    private static final Duration TRUSTED_IDLE_TIME = Duration.ofSeconds(1);

    private static final Duration IDLE_PING_TIMEOUT = Duration.ofSeconds(2);

    /** Admits a session before its first change. */
    public interface Admitter {
        WriterSessions.Admission admit(SessionCommands session) throws SQLException;
    }

    private final Connection connection;

    private final SocketTransport transport;
    private final AbandonedStatements abandonedStatements;
    private final NativeSession driverSession;
    private final long connectionId;
    private final boolean usesAdminInterface;
    private final boolean isObserveOnly;
    private final boolean mayCarryPasswords;
    private final String sessionSetup;
    private final long openedAt = System.nanoTime();
    private int socketTimeoutMillis;
    private long lastReplyAt = System.nanoTime();
    private boolean tracksChanges;
    private boolean hasSentChange;
    private @Nullable Admitter admitter;
    private volatile WriterSessions.@Nullable Admission admission;
    private Duration readTimeout = Duration.ZERO;
    private Duration roundTrip = MAX_ROUND_TRIP;

    /** Sets up the session. The caller must call {@link #setReadTimeout} next. */
    ServerConnection(
            Connection connection,
            SocketTransport transport,
            AbandonedStatements abandonedStatements,
            boolean usesAdminInterface,
            boolean isObserveOnly,
            boolean mayCarryPasswords)
            throws SQLException {
        this.mayCarryPasswords = mayCarryPasswords;
        this.isObserveOnly = isObserveOnly;
        this.usesAdminInterface = usesAdminInterface;
        this.abandonedStatements = abandonedStatements;
        this.connection = connection;
        this.transport = transport;

        JdbcConnection driver = connection.unwrap(JdbcConnection.class);
        this.driverSession = (NativeSession) driver.getSession();
        this.connectionId = driver.getSession().getThreadId();
        String fullSetup = String.join(SEPARATOR, SessionSetup.statementsForMonitoredServer(connection, isObserveOnly));
        this.sessionSetup = setUp(fullSetup) ? fullSetup.intern() : SessionSetup.MINIMAL_SETUP_SQL;
        if (!sessionSetup.equals(fullSetup)) {
            setUp(sessionSetup);
            if (isObserveOnly) {
                setUp(ReadOnlySql.SESSION_SETUP);
            }
        }
        try {
            if (DriverVersion.IS_SHIPPED) {
                DriverMemory.shrink(driver);
            }
        } catch (IOException e) {
            throw new SQLException(e);
        }
    }

    /**
     * Runs the statements that set up the session. Returns false if the server rejects them, as a binlog server may. A
     * temporary error, such as an exhausted limit, is thrown instead, because the connection would otherwise stay in
     * use with the server's defaults.
     */
    private boolean setUp(String sql) throws SQLException {
        long startedAt = System.nanoTime();
        try {
            TextProtocol.run(driverSession, sql);
            return true;
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e) || SqlErrors.isTemporary(e)) {
                throw e;
            }
            return false;
        } finally {
            recordRoundTrip(startedAt);
        }
    }

    /** Rolls back a transaction that a configured query left open. Sends nothing if no transaction is open. */
    void endTransaction() throws SQLException {
        if (driverSession.getServerSession().inTransactionOnServer()) {
            setUp("ROLLBACK AND NO CHAIN" + SEPARATOR + sessionSetup);
        }
    }

    @Override
    public long id() {
        return connectionId;
    }

    public void requireAdmissionBy(Admitter newAdmitter) {
        admitter = newAdmitter;
    }

    /** Does nothing if the session is admitted already, or needs no admission. */
    public void admit() throws SQLException {
        Admitter required = admitter;
        if (required != null && admission == null) {
            admission = untracked(session -> required.admit(new SessionCommands(session)));
        }
    }

    /** Runs statements that need no admission and may be sent twice, such as those of a sweep. */
    public <T> T untracked(SessionRunner.SessionCallback<T> statements) throws SQLException {
        boolean wasTracking = tracksChanges;
        tracksChanges = false;
        try {
            return statements.run(this);
        } finally {
            tracksChanges = wasTracking;
        }
    }

    private void withAdmission(Consumer<WriterSessions.Admission> action) {
        Optional.ofNullable(admission).ifPresent(action);
    }

    void setReadTimeout(Duration timeout) {
        readTimeout = timeout;
    }

    /** @param mayChangeServer false if the call's statements need not be classified */
    void beginCall(boolean mayChangeServer) {
        tracksChanges = mayChangeServer;
        hasSentChange = false;
    }

    /** Whether the current call has sent, or begun to send, a statement that may change the server. */
    boolean hasSentChange() {
        return hasSentChange;
    }

    /** Finds a stale connection while the call can still be repeated. A connection in steady use needs no round trip. */
    private void requireAlive() throws SQLException {
        if (transport.hasEnded()) {
            throw staleError("the connection was closed while it was idle");
        }
        if (System.nanoTime() - lastReplyAt > TRUSTED_IDLE_TIME.toNanos()) {
            try {
                ping(CallDeadline.shorter(readTimeout, IDLE_PING_TIMEOUT).plus(roundTrip));
            } catch (SQLException e) {
                throw staleError("the idle connection did not answer a ping");
            }
        }
    }

    /** Never a timeout, because only a new connection shows whether the server itself is unresponsive. */
    private static SQLException staleError(String reason) {
        return new SQLException(reason, "08S01", new SocketException(reason));
    }

    private void recordRoundTrip(long startedAt) {
        lastReplyAt = System.nanoTime();
        roundTrip = CallDeadline.shorter(roundTrip, Duration.ofNanos(lastReplyAt - startedAt));
    }

    /** The fastest exchange on this connection: an estimate of the network's round-trip time. */
    Duration roundTrip() {
        return roundTrip;
    }

    void onDisconnect(Runnable listener) {
        transport.watch(listener);
    }

    PendingIo pendingIo() {
        return new PendingIo(this::abort, transport::replyWaitTime);
    }

    @Override
    public List<String> blockedStatements() throws SQLException {
        return abandonedStatements.stillRunning(this);
    }

    /** Changes only the local socket; nothing is sent to the server. */
    private void setSocketTimeout(Duration timeout) throws SQLException {
        int millis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, timeout.toMillis()));
        if (millis != socketTimeoutMillis) {
            connection.setNetworkTimeout(Runnable::run, millis);
            socketTimeoutMillis = millis;
        }
    }

    /**
     * Sends {@code COM_PING}. The timeout is set on the socket instead of being passed to the driver. After a failed
     * ping, the driver would try to restore the previous timeout on the closed socket, and that error would hide the
     * real cause.
     */
    public void ping(Duration timeout) throws SQLException {
        setSocketTimeout(timeout);
        long startedAt = System.nanoTime();
        connection.unwrap(JdbcConnection.class).pingInternal(true, 0);
        recordRoundTrip(startedAt);
    }

    @Override
    public List<Row> query(String sql) throws SQLException {
        List<List<Row>> results = executeBatch(List.of(sql));
        return results.isEmpty() ? List.of() : results.get(0);
    }

    @Override
    public List<List<Row>> queryAll(List<String> statements) throws SQLException {
        List<List<Row>> results = executeBatch(statements);
        if (results.size() != statements.size()) {
            String message =
                    "the server returned %d results for %d statements".formatted(results.size(), statements.size());
            throw new SQLException(message, "HY000", RESULT_COUNT_MISMATCH);
        }
        return results;
    }

    @Override
    public List<List<Row>> queryAll(List<String> statements, Duration timeout) throws SQLException {
        Duration usualTimeout = readTimeout;
        readTimeout = CallDeadline.shorter(usualTimeout, timeout);
        try {
            return queryAll(statements);
        } finally {
            readTimeout = usualTimeout;
        }
    }

    /** If the reader stops early, the connection is aborted and the next call reconnects. */
    @Override
    public void streamBinlogEvents(String file, long position, Predicate<RawEvent> reader) throws SQLException {
        setSocketTimeout(readTimeout);
        if (!BinlogDump.run(connection, file, position, reader)) {
            abort();
        }
    }

    private List<List<Row>> executeBatch(List<String> statements) throws SQLException {
        PasswordSql.check(this, statements);
        if (isObserveOnly) {
            ReadOnlySql.require(statements);
        }
        if (tracksChanges && !statements.stream().allMatch(ReadOnlySql::allows)) {
            if (!hasSentChange) {
                requireAlive();
                admit();
            }
            hasSentChange = true;
            withAdmission(session -> session.setChanging(true));
        }
        long startedAt = System.nanoTime();
        try {
            setSocketTimeout(readTimeout.plus(roundTrip));
            List<List<Row>> results = TextProtocol.run(driverSession, String.join(SEPARATOR, statements));
            recordRoundTrip(startedAt);
            return results;
        } catch (SQLException | RuntimeException e) {
            if (!(e instanceof SQLException sql && SqlErrors.leavesConnectionUsable(sql))) {
                abandonedStatements.add(connectionId, statements);
            }
            throw e;
        } finally {
            withAdmission(session -> session.setChanging(false));
        }
    }

    @Override
    public boolean usesAdminInterface() {
        return usesAdminInterface;
    }

    @Override
    public boolean mayCarryPasswords() {
        return mayCarryPasswords;
    }

    boolean isOlderThan(Duration age) {
        return System.nanoTime() - openedAt > age.toNanos();
    }

    /** Closes the socket at once, from any thread. A thread that is waiting on it gets an error. */
    void abort() {
        withAdmission(WriterSessions.Admission::abandon);
        transport.abort();
    }

    /** Sends {@code COM_QUIT} first, so that the server does not log an aborted connection. */
    public void close() {
        withAdmission(WriterSessions.Admission::release);
        try {
            connection.close();
        } catch (SQLException e) {
            // The socket must be closed even if COM_QUIT failed.
            transport.abort();
        }
        transport.abort();
    }
}
