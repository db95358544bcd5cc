package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

public class JdbcTransactionHistory implements TransactionHistory.Writer {

    /** Finds the GTID in an error message such as "Duplicate entry in transaction '…:5', …". */
    private static final Pattern GTID_IN_ERROR_MESSAGE = Pattern.compile("transaction '([0-9a-fA-F-]{36}:[^']+)'");
    /** Finds the GTID in the text of an event such as "SET @@SESSION.GTID_NEXT= '…:5'". */
    private static final Pattern GTID_IN_EVENT = Pattern.compile("GTID_NEXT\\s*=\\s*'([0-9a-fA-F-]{36}:[^']+)'");

    private static final int READ_ONLY = 1290;

    private final SessionRunner sessionRunner;
    private final ReplicationCommands commands;
    private final RelayLogDrain.StatusSource statusSource;

    /** @param statusSource reads the current replication status */
    public JdbcTransactionHistory(
            SessionRunner sessionRunner, ReplicationCommands commands, RelayLogDrain.StatusSource statusSource) {
        this.sessionRunner = sessionRunner;
        this.commands = commands;
        this.statusSource = statusSource;
    }

    @Override
    public Optional<FailingTransaction> failingTransaction(String channel) throws ServerException {
        return sessionRunner.call(session -> findFailingTransaction(session, channel));
    }

    private Optional<FailingTransaction> findFailingTransaction(Session session, String channel) throws SQLException {
        Optional<ReplicationChannel> stoppedChannel = statusSource
                .read(session)
                .channel(channel)
                .filter(c -> !c.sqlThread().isRunning() && c.sqlError().isPresent());
        if (stoppedChannel.isEmpty()) {
            return Optional.empty();
        }
        ReplicationError error = stoppedChannel.get().sqlError();
        Optional<Gtid> gtid = failingGtid(session, stoppedChannel.get());
        return Optional.of(new FailingTransaction(gtid, error.number(), error.message()));
    }

    /**
     * Finds the GTID of the failed transaction. The first place to check is the worker status table, which is empty if
     * the performance schema is off. The second is the error message. The last is the next event in the relay log,
     * because a single-threaded applier stops just before the failed transaction.
     */
    private Optional<Gtid> failingGtid(Session session, ReplicationChannel stoppedChannel) throws SQLException {
        if (commands.isMariaDb(session)) {
            return Optional.empty();
        }
        Optional<Gtid> reportedGtid = commands.failingTransactions(session, stoppedChannel.name()).stream()
                .flatMap(row -> parseGtid(row.textOrEmpty("gtid")).stream())
                .findFirst();
        if (reportedGtid.isPresent()) {
            return reportedGtid;
        }
        Matcher messageMatcher =
                GTID_IN_ERROR_MESSAGE.matcher(stoppedChannel.sqlError().message());
        return messageMatcher.find() ? parseGtid(messageMatcher.group(1)) : nextGtidInRelayLog(session, stoppedChannel);
    }

    private Optional<Gtid> nextGtidInRelayLog(Session session, ReplicationChannel stoppedChannel) throws SQLException {
        try {
            List<Row> nextEvents = commands.run(
                    session, dialect -> dialect.events(stoppedChannel.relayCoordinates(), stoppedChannel.name(), 1));
            return nextEvents.stream()
                    .filter(row -> row.textOrEmpty("event_type").equalsIgnoreCase("Gtid"))
                    .map(row -> GTID_IN_EVENT.matcher(row.textOrEmpty("info")))
                    .filter(Matcher::find)
                    .flatMap(matcher -> parseGtid(matcher.group(1)).stream())
                    .findFirst();
        } catch (SQLException e) {
            if (SqlErrors.leavesConnectionUsable(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Empty for {@code ANONYMOUS} and for an empty string. */
    private static Optional<Gtid> parseGtid(String text) {
        return OracleGtidSet.tryParse(text)
                .filter(set -> set.count() == 1)
                .flatMap(set -> set.toGtidList(1))
                .map(list -> list.get(0));
    }

    @Override
    public void injectEmpty(Gtid gtid) throws ServerException {
        sessionRunner.call(session -> injectEmpty(session, gtid));
    }

    private static boolean injectEmpty(Session session, Gtid gtid) throws SQLException {
        session.query(Statements.setGtidNext(gtid.toString()));
        @Nullable SQLException failure = null;
        try {
            session.query("BEGIN");
            session.query("COMMIT");
        } catch (SQLException e) {
            failure = e;
        }
        restoreGtidNext(session, failure);
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    /**
     * Resets {@code GTID_NEXT} to {@code AUTOMATIC}. If that fails, the connection must not be used again, because its
     * next commit would get the fixed GTID. The exception therefore has no error number, which marks the connection as
     * unusable.
     */
    private static void restoreGtidNext(Session session, @Nullable SQLException earlierFailure) throws SQLException {
        try {
            if (earlierFailure != null) {
                session.query("ROLLBACK");
            }
            session.query(Statements.setGtidNext("AUTOMATIC"));
        } catch (SQLException e) {
            SQLException restoreFailure =
                    new SQLException("Failed to reset GTID_NEXT to AUTOMATIC: " + e.getMessage(), "08S01", e);
            if (earlierFailure != null) {
                restoreFailure.addSuppressed(earlierFailure);
            }
            throw restoreFailure;
        }
    }

    @Override
    public void advanceSequence(long domain) throws ServerException {
        sessionRunner.call(session -> {
            Row server = session.query("SELECT @@global.read_only AS read_only, @@session.gtid_domain_id AS domain")
                    .get(0);
            if (server.isReadOnly()) {
                throw new SQLException("the server is read-only", "HY000", READ_ONLY);
            }
            // Choosing the domain needs a further privilege.
            return session.query(
                    server.textOrEmpty("domain").equals(Long.toString(domain))
                            ? STATEMENT_WITHOUT_EFFECT
                            : "SET STATEMENT gtid_domain_id = " + domain + " FOR " + STATEMENT_WITHOUT_EFFECT);
        });
    }

    @Override
    public void skipNext(String channel) throws ServerException {
        sessionRunner.call(session -> {
            for (String statement : commands.dialect(session).skipNext(channel)) {
                session.query(statement);
            }
            return true;
        });
    }

    @Override
    public void reset() throws ServerException {
        sessionRunner.call(session -> commands.run(session, Dialect::resetBinaryLogs));
    }

    @Override
    public void setPurged(GtidSet set) throws ServerException {
        sessionRunner.call(session -> session.query(Statements.setGtidPurged(set.toLine())));
    }

    @Override
    public void mergeBinlogPosition() throws ServerException {
        sessionRunner.call(session -> {
            mariaDbPosition(session).mergeBinaryLog();
            return true;
        });
    }

    @Override
    public Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) throws ServerException {
        return sessionRunner.call(session -> {
            Optional<String> text = Row.firstOf(session.query("SELECT BINLOG_GTID_POS("
                    + SqlText.quote(coordinates.file()) + ", " + coordinates.position() + ")"));
            return text.isEmpty() ? Optional.empty() : Optional.of(MariaDbPosition.parse(text.get()));
        });
    }

    @Override
    public void setReplicaPosition(MariaDbGtidSet position) throws ServerException {
        sessionRunner.call(session -> {
            mariaDbPosition(session).setReplicaPosition(position);
            return true;
        });
    }

    @Override
    public void continueSequenceNumbers() throws ServerException {
        sessionRunner.call(session -> {
            if (commands.isMariaDb(session)) {
                mariaDbPosition(session).continueSequenceNumbers();
            }
            return true;
        });
    }

    private MariaDbPosition mariaDbPosition(Session session) throws SQLException {
        return new MariaDbPosition(session, commands.dialect(session), statusSource);
    }
}
