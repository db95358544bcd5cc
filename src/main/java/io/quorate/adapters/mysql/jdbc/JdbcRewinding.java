package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.binlog.BinlogTail;
import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.rewind.UndoTransaction;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import io.quorate.model.rewind.RewindRequirements;
import io.quorate.model.rewind.RewindTarget;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** @param disconnect closes the connection, which drops the session's settings and locks */
record JdbcRewinding(
        SessionRunner calls,
        ReplicationCommands commands,
        RelayLogDrain.StatusSource status,
        BinaryLogs logs,
        Runnable disconnect)
        implements Rewinding.Writer {

    /** The errant transactions, and the GTIDs of all others. */
    private record Division(BinlogTail tail, GtidSet retained) {}

    @Override
    public Reversibility assess(GtidSet executed, GtidSet elsewhere, Optional<BinlogCoordinates> hint)
            throws ServerException {
        try {
            ServerVersion version = calls.call(commands::version);
            requireSuitableServer(version);
            List<BinaryLogFile> files = logs.list();
            Optional<Division> shortcut =
                    hint.isPresent() ? divideFrom(hint.get(), executed, elsewhere) : Optional.empty();
            Division division = shortcut.isPresent() ? shortcut.get() : divide(files, executed, elsewhere);
            BinlogTail tail = division.tail();
            GtidSet retained = division.retained();
            if (retained.isEmpty()) {
                throw new IrreversibleException(Code.SERVER, "it has no transaction in common with its source");
            }
            long resetFile = fileNumber(files.get(files.size() - 1)) + 1;
            return calls.call(session -> {
                try {
                    UndoTransaction undo = new UndoTransaction(session, tail, version.isMariaDb());
                    UndoTransaction.Checked rows = undo.check();
                    RewindTarget target = new RewindTarget(retained, resetFile, rows.keylessBalance());
                    return new Reversal(executed, tail.start(), target, undo.effects(), rows.isUndone());
                } catch (IrreversibleException e) {
                    return e.obstacle();
                }
            });
        } catch (IrreversibleException e) {
            return e.obstacle();
        }
    }

    /** Reads from the start of the file that has the first errant transaction. */
    private Division divide(List<BinaryLogFile> files, GtidSet executed, GtidSet elsewhere)
            throws ServerException, IrreversibleException {
        int first = files.size();
        GtidSet previous;
        do {
            if (--first < 0) {
                throw new IrreversibleException(Code.NOT_IN_LOG, "the errant transactions are not in its binary logs");
            }
            previous = logs.previousGtids(files.get(first).name()).orElse(executed);
        } while (!UnreplicatedTransactions.of(previous, elsewhere).isEmpty());
        BinlogTail tail = readTail(
                BinlogCoordinates.binary(files.get(first).name(), BinlogCopy.FIRST_EVENT_POSITION),
                executed,
                elsewhere);
        return new Division(
                tail,
                executed instanceof MariaDbGtidSet
                        ? previous.union(tail.passed()).union(replicatedPart(elsewhere))
                        : UnreplicatedTransactions.commonPart(executed, elsewhere));
    }

    /** Empty unless the events from the position on provably include all errant transactions. */
    private Optional<Division> divideFrom(BinlogCoordinates position, GtidSet executed, GtidSet elsewhere)
            throws ServerException {
        try {
            return Optional.of(readTail(position, executed, elsewhere))
                    .filter(BinlogTail::followsWithoutGap)
                    .map(tail -> new Division(tail, UnreplicatedTransactions.commonPart(executed, elsewhere)));
        } catch (IrreversibleException e) {
            return Optional.empty();
        } catch (ServerException e) {
            if (e.failure().isUnreachable()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void requireSuitableServer(ServerVersion version) throws ServerException, IrreversibleException {
        if (!RewindRequirements.isSupported(version)) {
            throw new IrreversibleException(
                    Code.SERVER, "a rewind needs MySQL 8.0 or MariaDB 10.2, and the server runs " + version);
        }
        List<String> grants = logs.grants();
        // The account could not see a foreign key from such a schema.
        if (grants.stream().anyMatch(grant -> grant.matches("(?s)REVOKE .*\\bSELECT\\b.* ON .*"))) {
            throw new IrreversibleException(Code.PRIVILEGE, "the topology account's SELECT is revoked on a schema");
        }
        List<ServerGrant.Privilege> missing = RewindRequirements.missingPrivileges(grants, version);
        if (!missing.isEmpty()) {
            throw new IrreversibleException(
                    Code.PRIVILEGE,
                    "the topology account lacks " + String.join(" and ", ServerGrant.Privilege.clauses(missing)));
        }
        List<Row> triggerMode =
                calls.call(session -> session.query("SHOW GLOBAL VARIABLES LIKE 'slave_run_triggers_for_rbr'"));
        if (triggerMode.stream().anyMatch(row -> !row.textOrEmpty("value").equals("NO"))) {
            throw new IrreversibleException(
                    Code.SERVER, "slave_run_triggers_for_rbr would make the undo fire triggers");
        }
    }

    /** A server that was restored from a backup has a position that its binary log does not show. */
    private GtidSet replicatedPart(GtidSet elsewhere) throws ServerException {
        MariaDbGtidSet position = calls.call(session -> readGtids(session, "gtid_slave_pos"));
        return MariaDbGtidSet.of(position.lastGtids().stream()
                .filter(gtid -> UnreplicatedTransactions.of(MariaDbGtidSet.of(List.of(gtid)), elsewhere)
                        .isEmpty())
                .toList());
    }

    private static MariaDbGtidSet readGtids(Session session, String variable) throws SQLException {
        return MariaDbPosition.parse(
                Row.firstOf(session.query("SELECT @@global." + variable)).orElse(""));
    }

    private BinlogTail readTail(BinlogCoordinates from, GtidSet executed, GtidSet elsewhere)
            throws ServerException, IrreversibleException {
        BinlogCoordinates end = calls.call(commands::readBinlogEnd).orElse(BinlogCoordinates.NONE);
        BinlogTail tail = new BinlogTail(elsewhere);
        logs.replay(from, tail);
        tail.requireComplete(UnreplicatedTransactions.of(executed, elsewhere), end);
        return tail;
    }

    private static long fileNumber(BinaryLogFile file) {
        return BinlogCoordinates.binary(file.name(), 0).fileNumber();
    }

    /** Only {@code read_only} stays on during the transaction, because {@code super_read_only} would refuse it. */
    @Override
    public Optional<Irreversible> undo(Reversal reversal, SuperReadOnlyPermit permit) throws ServerException {
        BinlogTail tail;
        try {
            tail = readTail(
                    reversal.start(), reversal.executed(), reversal.target().gtids());
        } catch (IrreversibleException e) {
            return Optional.of(e.obstacle());
        }
        boolean isSuperReadOnly = calls.call(status::read).isSuperReadOnly();
        boolean isMariaDb = calls.call(commands::isMariaDb);
        try {
            return calls.call(session -> {
                try {

                    UndoTransaction transaction = new UndoTransaction(session, tail, isMariaDb);
                    if (isSuperReadOnly) {
                        SuperReadOnly.clear(session, permit, isMariaDb);
                    }
                    transaction.run(reversal.target().keylessBalance(), same -> isUnchanged(same, reversal));
                    return Optional.empty();
                } catch (IrreversibleException e) {
                    return Optional.of(e.obstacle());
                }
            });
        } finally {
            disconnect.run();
            if (isSuperReadOnly) {
                calls.call(session -> session.query(SuperReadOnly.restoreStatement(isMariaDb)));
            }
        }
    }

    private boolean isUnchanged(Session session, Reversal reversal) throws SQLException {
        return status.read(session).executed().equals(Optional.of(reversal.executed()));
    }

    @Override
    public void resetBinaryLogs(Reversal reversal) throws ServerException {
        try {
            calls.call(session -> {
                session.queryAll(
                        List.of("SET SESSION lock_wait_timeout = 5", "FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK"));
                if (!isUnchanged(session, reversal)) {
                    throw new SQLException("it has executed a transaction since it was checked");
                }
                return session.query(commands.dialect(session).resetBinaryLogs() + " TO "
                        + reversal.target().resetFileNumber());
            });
        } finally {
            disconnect.run();
        }
    }

    @Override
    public boolean restoreGtids(RewindTarget target) throws ServerException {
        List<BinaryLogFile> files = logs.list();
        boolean isReset = !files.isEmpty() && fileNumber(files.get(0)) == target.resetFileNumber();
        return calls.call(session -> {
            if (isReset && readLoggedGtids(session).isEmpty()) {
                for (String statement : restoreStatements(target.gtids())) {
                    session.query(statement);
                }
            }
            session.query("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
            return readLoggedGtids(session).equals(target.gtids());
        });
    }

    /** The last statement completes the state, so that an interruption before it is noticed. */
    private static List<String> restoreStatements(GtidSet gtids) {
        return gtids.fold(
                set -> List.of(Statements.setGtidPurged(set.toLine())),
                state -> List.of(
                        Statements.setReplicaPosition(state.position().toLine()),
                        "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS",
                        "SET GLOBAL gtid_binlog_state = " + SqlText.quote(state.toLine())));
    }

    private GtidSet readLoggedGtids(Session session) throws SQLException {
        return commands.isMariaDb(session)
                ? readGtids(session, "gtid_binlog_state")
                : status.read(session).executed().orElseThrow(() -> new SQLException("gtid_executed is unknown"));
    }
}
