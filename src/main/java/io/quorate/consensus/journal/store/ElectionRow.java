package io.quorate.consensus.journal.store;

import java.sql.SQLException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The row by which orchestrator or ham4db elects its active node when it runs without Raft. */
public enum ElectionRow {
    ORCHESTRATOR("orchestrator", "active_node", "last_seen_active"),
    HAM4DB("ham4db", "ham_node_active", "last_seen_active_timestamp");

    /**
     * The row's holder counts as active for this long after it renewed the row. This is twice orchestrator's lease, so
     * that a change of orchestrator's active node is not mistaken for a shutdown.
     */
    public static final int ACTIVE_SECONDS = 10;

    private final String program;
    private final String table;
    private final String renewedAtColumn;

    ElectionRow(String program, String table, String renewedAtColumn) {
        this.program = program;
        this.table = table;
        this.renewedAtColumn = renewedAtColumn;
    }

    public String table() {
        return table;
    }

    /**
     * The program and host that hold the row now. The table must exist.
     *
     * @param ageExpression gives the SQL expression for the age of a timestamp column, in seconds
     */
    public Optional<String> holder(Session session, UnaryOperator<String> ageExpression) throws SQLException {
        return session
                .query(
                        "SELECT hostname FROM " + table + " WHERE hostname <> '' AND "
                                + ageExpression.apply(renewedAtColumn) + " <= " + ACTIVE_SECONDS,
                        row -> program + " on " + row.getString(1))
                .stream()
                .findFirst();
    }

    /** Explains why Quorate does not lead while this holder is active, with the remedy. */
    public static String conflictMessage(String holder) {
        return holder
                + " holds the election row in the backend database; stop all its nodes to let Quorate lead, or set ObserveOnly";
    }
}
