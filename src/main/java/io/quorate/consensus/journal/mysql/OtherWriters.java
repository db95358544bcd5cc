package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.store.ElectionRow;
import io.quorate.consensus.journal.store.JournalInUseException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.SQLException;
import java.util.Optional;

/** Detects other programs that write to the same schema but do not take part in this node's leader election. */
public final class OtherWriters {

    /** A node of a shared backend is active for this long after its last heartbeat. */
    public static final int NODE_ACTIVE_SECONDS = 5;

    private OtherWriters() {}

    /** Why this node must not lead the shared backend, and the remedy; empty if no other program uses the schema. */
    public static Optional<String> conflict(Session session, StoreSettings.Mysql settings) throws SQLException {
        String lockName = MysqlOwnership.lockName(session.connection().getCatalog());
        String holderConnectionId = session.queryText("SELECT COALESCE(IS_USED_LOCK(" + lockName + "), 0)");
        if (!holderConnectionId.equals("0")) {
            return Optional.of("a Quorate node with another LogMode or an older version has locked the backend schema;"
                    + " stop that node, or run KILL " + holderConnectionId + " on the backend if its host is down");
        }
        return settings.checkElectionRow()
                ? activeOrchestratorNode(session).map(ElectionRow::conflictMessage)
                : Optional.empty();
    }

    /** Throws if another program uses the schema. Called by a node that needs exclusive access to it. */
    static void requireNone(String storeName, Session session, StoreSettings.Mysql settings) throws SQLException {
        Optional<String> otherWriter = settings.checkElectionRow() ? activeOrchestratorNode(session) : Optional.empty();
        if (otherWriter.isEmpty() && MysqlTables.exists(session, "journal_node")) {
            otherWriter = session
                    .query(
                            "SELECT name FROM journal_node WHERE seen_at >= UNIX_TIMESTAMP() - " + NODE_ACTIVE_SECONDS,
                            row -> "node " + row.getString(1) + " with LogMode shared")
                    .stream()
                    .findFirst();
        }
        if (otherWriter.isPresent()) {
            throw JournalInUseException.heldBy(storeName, otherWriter.get());
        }
    }

    /** The orchestrator or ham4db node that is active on this schema. */
    public static Optional<String> activeOrchestratorNode(Session session) throws SQLException {
        for (ElectionRow row : ElectionRow.values()) {
            if (MysqlTables.exists(session, row.table())) {
                Optional<String> holder =
                        row.holder(session, column -> "UNIX_TIMESTAMP() - UNIX_TIMESTAMP(" + column + ")");
                if (holder.isPresent()) {
                    return holder;
                }
            }
        }
        return Optional.empty();
    }
}
