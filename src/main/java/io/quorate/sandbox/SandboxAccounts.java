package io.quorate.sandbox;

import java.util.ArrayList;
import java.util.List;

/**
 * The accounts of each sandbox server. They are part of the data directory template, so they appear in no binary log or
 * GTID set.
 *
 * <ul>
 *   <li>{@code root}, no password: for tests and for the sandbox itself.
 *   <li>{@code quorate}/{@code quorate}: for the nodes, with exactly the grants that the manual prescribes.
 *   <li>{@code repl}/{@code repl}: {@code REPLICATION SLAVE}, for replicas.
 * </ul>
 *
 * <p>All use the server's default authentication plugin.
 */
final class SandboxAccounts {

    static final String MONITOR = "quorate";
    static final String MONITOR_PASSWORD = "quorate";
    static final String REPLICATION = "repl";
    static final String DROP_ALL_BUT_ROOT = "DROP USER " + MONITOR + "@'%', " + REPLICATION + "@'%'";

    private SandboxAccounts() {}

    /** One statement per line, for {@code --init-file}. */
    static List<String> statements(Installation installation) {
        List<String> sqlStatements = new ArrayList<>();
        sqlStatements.add("CREATE USER root@'%' IDENTIFIED BY ''");
        sqlStatements.add("GRANT ALL PRIVILEGES ON *.* TO root@'%' WITH GRANT OPTION");
        sqlStatements.add("CREATE USER " + MONITOR + "@'%' IDENTIFIED BY '" + MONITOR_PASSWORD + "'");
        sqlStatements.addAll(monitorGrants(installation.isMariaDb(), installation.version()));
        sqlStatements.addAll(replicationAccount(REPLICATION));
        return sqlStatements;
    }

    /** Creates a replication account whose password equals its name. */
    static List<String> replicationAccount(String user) {
        return List.of(
                "CREATE USER '" + user + "'@'%' IDENTIFIED BY '" + user + "'",
                "GRANT REPLICATION SLAVE ON *.* TO '" + user + "'@'%'");
    }

    /** @param version as in version comments: 80031 for 8.0.31 */
    static List<String> monitorGrants(boolean isMariaDb, int version) {
        List<String> grants = new ArrayList<>();
        if (isMariaDb) {
            grants.add(
                    "PROCESS, RELOAD, BINLOG MONITOR, REPLICA MONITOR, REPLICATION MASTER ADMIN,"
                            + " REPLICATION SLAVE ADMIN, BINLOG ADMIN, READ_ONLY ADMIN, CONNECTION ADMIN, REPLICATION SLAVE ON *.*");
            grants.add("SET USER ON *.*");
        } else {
            grants.add("PROCESS, REPLICATION SLAVE, REPLICATION CLIENT, RELOAD ON *.*");
            grants.add("SELECT ON mysql.slave_master_info");
            grants.add(
                    version < 80_000
                            ? "SUPER ON *.*"
                            : "REPLICATION_SLAVE_ADMIN, SYSTEM_VARIABLES_ADMIN, BINLOG_ADMIN, CONNECTION_ADMIN ON *.*");
            if (version >= 80_000) {
                grants.add(version < 80_200 ? "SET_USER_ID ON *.*" : "SET_ANY_DEFINER ON *.*");
            }
            if (version >= 80_016) {
                grants.add("SYSTEM_USER ON *.*");
            }
            if (version >= 80_400) {
                grants.add("TRANSACTION_GTID_TAG ON *.*");
            }
        }
        grants.add("EVENT ON *.*");
        grants.add("SELECT ON performance_schema.*");
        return grants.stream()
                .map(privileges -> "GRANT " + privileges + " TO " + MONITOR + "@'%'")
                .toList();
    }
}
