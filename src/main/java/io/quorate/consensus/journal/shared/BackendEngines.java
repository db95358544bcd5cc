package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.store.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The storage engines of a backend. The SQL nodes of an NDB cluster share only the tables that use the NDB engine.
 *
 * @param isSqlNode whether the server is an SQL node of an NDB cluster
 * @param ndbTables the journal's tables that use the NDB engine; empty on other servers
 * @param localTables the journal's tables that exist only on this SQL node; empty on other servers
 */
record BackendEngines(boolean isSqlNode, List<String> ndbTables, List<String> localTables) {

    static final BackendEngines WITHOUT_NDB = new BackendEngines(false, List.of(), List.of());

    static final String NDB = "ndbcluster";

    private static final String REMEDY = "stop all Quorate nodes, and convert the tables on one SQL node with"
            + " ALTER TABLE ... ENGINE=NDBCLUSTER; see docs/reference/shared-backend.md#ndb-cluster";

    static BackendEngines read(Session session) throws SQLException {
        if (session.queryText("SELECT COUNT(*) FROM information_schema.engines WHERE engine = '" + NDB
                        + "' AND support IN ('YES', 'DEFAULT')")
                .equals("0")) {
            return WITHOUT_NDB;
        }
        List<Map.Entry<String, Boolean>> tables = session.query(
                "SELECT table_name, engine FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name"
                        + " REGEXP '^journal_(schema_version|stream|event|snapshot|snapshot_chunk|owner|lease|node|request)$'"
                        + " ORDER BY table_name",
                row -> Map.entry(row.getString(1), NDB.equalsIgnoreCase(row.getString(2))));
        return new BackendEngines(true, names(tables, /* isNdb= */ true), names(tables, /* isNdb= */ false));
    }

    private static List<String> names(List<Map.Entry<String, Boolean>> tables, boolean isNdb) {
        return tables.stream()
                .filter(table -> table.getValue() == isNdb)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the journal uses NDB, or will. A journal that began in InnoDB stays there. */
    boolean usesNdb() {
        return isSqlNode && localTables.isEmpty();
    }

    /** Why the tables cannot be used: nodes would share a lease but not its log, or the reverse. */
    Optional<String> mixture() {
        return ndbTables.isEmpty() || localTables.isEmpty()
                ? Optional.empty()
                : Optional.of("the tables " + String.join(", ", ndbTables) + " use the NDB engine, but "
                        + String.join(", ", localTables) + " do not; " + REMEDY);
    }

    /** Why nodes on other SQL nodes do not see this journal, and the remedy. */
    Optional<String> sharingProblem() {
        return localTables.isEmpty()
                ? Optional.empty()
                : Optional.of("the backend is an SQL node of an NDB cluster, but Quorate's tables do not use the NDB"
                        + " engine, so a node that reaches another SQL node can lead too; " + REMEDY);
    }
}
