package io.quorate.journal.mysql;

import io.quorate.journal.store.JournalInUseException;
import io.quorate.journal.store.Session;
import java.sql.SQLException;
import java.util.Optional;

/** Finds programs that use the same schema under another election protocol. */
public final class OtherWriters {

    /** Twice orchestrator's lease, so that a change of its active node does not look like its end. */
    private static final int ORCHESTRATOR_SECONDS = 10;

    /** A node of a shared backend is active for this long after its last heartbeat. */
    public static final int NODE_SECONDS = 5;

    private OtherWriters() {}

    /** Why a node of a shared backend must not lead, with the remedy. */
    public static Optional<String> objection(Session session) throws SQLException {
        String lock = MysqlOwnership.lockName(session.connection().getCatalog());
        String connection = session.text("SELECT COALESCE(IS_USED_LOCK(" + lock + "), 0)");
        if (!connection.equals("0")) {
            return Optional.of("a Quorate node with another LogMode or an older version has locked the backend schema;"
                    + " stop that node, or run KILL " + connection + " on the backend if its host is gone");
        }
        return orchestrator(session)
                .map(
                        host -> "orchestrator on " + host
                                + " holds the election row (active_node) in the backend schema; stop all orchestrator nodes to let Quorate lead");
    }

    /** For a node that needs the schema to itself. */
    static void requireNone(String store, Session session) throws SQLException {
        Optional<String> other = orchestrator(session).map(host -> "orchestrator on " + host);
        if (other.isEmpty() && MysqlTables.exists(session, "journal_node")) {
            other = session
                    .query(
                            "SELECT name FROM journal_node WHERE seen_at >= UNIX_TIMESTAMP() - " + NODE_SECONDS,
                            row -> "node " + row.getString(1) + " with LogMode shared")
                    .stream()
                    .findFirst();
        }
        if (other.isPresent()) {
            throw JournalInUseException.heldBy(store, other.get());
        }
    }

    private static Optional<String> orchestrator(Session session) throws SQLException {
        if (!MysqlTables.exists(session, "active_node")) {
            return Optional.empty();
        }
        return session
                .query(
                        "SELECT hostname FROM active_node WHERE hostname <> ''"
                                + " AND UNIX_TIMESTAMP(last_seen_active) >= UNIX_TIMESTAMP() - " + ORCHESTRATOR_SECONDS,
                        row -> row.getString(1))
                .stream()
                .findFirst();
    }
}
