package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.BinlogTail;
import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.RowStatements;
import io.quorate.adapters.mysql.sql.Cleanup;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner.SessionCallback;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal.TableEffect;
import io.quorate.model.rewind.RewindTarget;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Undoes the row changes of a binary log's tail on one session. */
public final class UndoTransaction {

    /** Leaves room for the packet's header. */
    private static final int PACKET_MARGIN = 1024;

    private static final int LOCK_WAIT_TIMEOUT = 1205;

    private final Session session;
    private final RowStatements builder;
    private final List<TableChanges> tables;

    /** Reads the definitions of the changed tables, and throws unless all can be rewound. */
    public UndoTransaction(Session session, BinlogTail tail, boolean isMariaDb)
            throws SQLException, IrreversibleException {
        this.session = session;
        this.builder = tail.statements(isMariaDb);
        this.tables = TableChanges.of(session, tail.changes());
    }

    /**
     * @param isUndone whether the rows provably have their earlier values already
     * @param keylessBalance see {@link RewindTarget}
     */
    public record Checked(boolean isUndone, long keylessBalance) {}

    /** Makes the checks that change nothing. */
    public Checked check() throws SQLException, IrreversibleException {
        long packetLimit = Row.parse(Row.firstOf(session.query("SELECT @@max_allowed_packet"))
                        .orElse(""))
                .orElse(0);
        for (TableChanges table : tables) {
            if (table.undoStatements(builder).stream().anyMatch(sql -> sql.length() + PACKET_MARGIN > packetLimit)
                    || table.longestDocument() > packetLimit / 2) {
                throw new IrreversibleException(
                        Code.TOO_LARGE, "a row of " + table.name() + " is too large for max_allowed_packet");
            }
        }
        session.query("SET @quorate_time_zone = @@session.time_zone");
        session.query("SET SESSION time_zone = '+00:00'");
        try (var _ = new Cleanup(session, "SET SESSION time_zone = @quorate_time_zone")) {
            RowState state = readMatchingRows();
            return new Checked(state.differenceFromAfter().isPresent(), state.balance());
        }
    }

    public List<TableEffect> effects() {
        return tables.stream()
                .map(RowText::effectOn)
                .filter(effect -> effect.rowCount() > 0)
                .toList();
    }

    /**
     * The caller must close the session afterwards, which also rolls back after an exception.
     *
     * @param keylessBalance from the check before the first attempt
     * @param isUnchanged whether the server still has the GTID set that was checked
     */
    public void run(long keylessBalance, SessionCallback<Boolean> isUnchanged)
            throws SQLException, IrreversibleException {
        session.query("SET SESSION sql_log_bin = 0, foreign_key_checks = 0, time_zone = '+00:00',"
                + " lock_wait_timeout = 5, innodb_lock_wait_timeout = 5");
        session.query(builder.setUp());
        if (!builder.isMariaDb()) {
            session.query("SET SESSION gtid_next = 'AUTOMATIC'");
        }
        // Locks the rows that are read. A locking clause would need a privilege to write.
        session.query("SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE");
        session.query("BEGIN");
        RowState state = readMatchingRows();
        if (needsUndo(state, keylessBalance)) {
            for (TableChanges table : tables) {
                undo(table);
            }
            Optional<String> difference = readRows().differenceFromUndoOf(state);
            if (difference.isPresent()) {
                throw new IrreversibleException(
                        Code.ROW_DIFFERS, "the undo was rolled back, because afterwards " + difference.get());
            }
        }
        if (!isUnchanged.run(session)) {
            throw new IrreversibleException(Code.CHANGED, "it has executed a transaction since it was checked");
        }
        session.query("COMMIT");
        // A commit without the binary log may not be on disk yet, and the GTIDs must never be removed before the rows.
        session.query("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
    }

    /** False if an earlier attempt has undone all rows. Equal rows in a table without a key can fit both states. */
    private static boolean needsUndo(RowState state, long keylessBalance) throws IrreversibleException {
        if (state.differenceFromAfter().isPresent()
                || state.differenceFromBefore().isPresent()) {
            return state.differenceFromAfter().isEmpty();
        }
        if (state.balance() != keylessBalance && state.balanceBeforeUndo() != keylessBalance) {
            throw new IrreversibleException(Code.ROW_DIFFERS, "a table without a key has changed since it was checked");
        }
        return state.balance() == keylessBalance;
    }

    /** Throws unless the rows fit the state after the errant transactions, or the state before them. */
    private RowState readMatchingRows() throws SQLException, IrreversibleException {
        RowState state = readRows();
        if (state.differenceFromAfter().isPresent()
                && state.differenceFromBefore().isPresent()) {
            throw new IrreversibleException(
                    Code.ROW_DIFFERS,
                    "its rows do not match its binary log: "
                            + state.differenceFromAfter().get());
        }
        return state;
    }

    private RowState readRows() throws SQLException, IrreversibleException {
        RowState state = RowState.NO_ROWS;
        for (TableChanges table : tables) {
            state = state.and(table.read(session));
        }
        return state;
    }

    /** The server's message is dropped, because it can quote a row. */
    private void undo(TableChanges table) throws SQLException, IrreversibleException {
        try {
            for (String statement : table.undoStatements(builder)) {
                session.query(statement);
            }
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)
                    || SqlErrors.isTemporary(e)
                    || e.getErrorCode() == LOCK_WAIT_TIMEOUT) {
                throw e;
            }
            throw new IrreversibleException(
                    Code.REJECTED,
                    "the undo was rolled back, because a change of " + table.name() + " failed with error "
                            + e.getErrorCode());
        }
    }
}
