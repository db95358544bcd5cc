package io.quorate.demo.sandbox;

import io.quorate.model.ServerGrant;
import io.quorate.model.ServerGrant.Feature;
import io.quorate.model.ServerGrant.Privilege;
import io.quorate.model.ServerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The accounts of each sandbox server. They are part of the data directory template, so they appear in no binary log or
 * GTID set.
 *
 * <ul>
 *   <li>{@code root}, no password: for tests and for the sandbox itself.
 *   <li>{@code quorate}/{@code quorate}: for the nodes, with exactly the {@link ServerGrant}s for failovers and scheduled events.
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
    static List<String> statements(ServerInstallation installation) {
        List<String> sqlStatements = new ArrayList<>();
        sqlStatements.add("CREATE USER root@'%' IDENTIFIED BY ''");
        sqlStatements.add("GRANT ALL PRIVILEGES ON *.* TO root@'%' WITH GRANT OPTION");
        sqlStatements.add("CREATE USER " + MONITOR + "@'%' IDENTIFIED BY '" + MONITOR_PASSWORD + "'");
        sqlStatements.addAll(monitorGrants(installation));
        sqlStatements.addAll(replicationAccount(REPLICATION));
        return sqlStatements;
    }

    /** Creates a replication account whose password equals its name. */
    static List<String> replicationAccount(String user) {
        return List.of(
                "CREATE USER '" + user + "'@'%' IDENTIFIED BY '" + user + "'",
                "GRANT REPLICATION SLAVE ON *.* TO '" + user + "'@'%'");
    }

    private static List<String> monitorGrants(ServerInstallation installation) {
        int number = installation.version();
        ServerVersion version = ServerVersion.parse(
                number / 10_000 + "." + number / 100 % 100 + "." + number % 100
                        + (installation.isMariaDb() ? "-MariaDB" : ""),
                "");
        List<Privilege> privileges = ServerGrant.of(Set.of(Feature.CORE, Feature.EVENTS)).stream()
                .flatMap(grant -> grant.privileges(version, grant.scope()).stream())
                .toList();
        return Privilege.clauses(privileges).stream()
                .map(clause -> "GRANT " + clause + " TO " + MONITOR + "@'%'")
                .toList();
    }
}
