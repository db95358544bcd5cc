package io.quorate.control.route.proxy.proxysql;

import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** The SQL for one pair of hostgroups. The admin interface runs it on SQLite, and has no transactions. */
final class ServerTables {

    static final String LOAD = "LOAD MYSQL SERVERS TO RUNTIME";
    static final String SAVE = "SAVE MYSQL SERVERS TO DISK";

    /** Starts the comment of a held writer. It tells a hold apart from a server that an operator set offline. */
    private static final String HOLD_MARK = "[held by Quorate]";

    private static final String UNMARKED_COMMENT = "REPLACE(comment, '" + HOLD_MARK + "', '')";
    private static final String REPLICATION_HOSTGROUPS = "mysql_replication_hostgroups";

    /** ProxySQL's three copies: the one that can be edited, the one in force, and the one that a restart loads. */
    record Snapshot(Hostgroups memory, Hostgroups runtime, Hostgroups disk) {}

    private final AdminConnection admin;
    private final int writer;
    private final OptionalInt configuredReader;
    private boolean isMonitored;
    private Optional<Snapshot> lastRead = Optional.empty();

    ServerTables(AdminConnection admin, int writer, OptionalInt configuredReader) {
        this.admin = admin;
        this.writer = writer;
        this.configuredReader = configuredReader;
    }

    Snapshot read() throws ProxyException {
        OptionalInt reader = reader();
        String select = "SELECT '%1$s', hostgroup_id, hostname, port, status, weight, comment FROM %1$s"
                + " WHERE hostgroup_id IN (" + writer + ", " + reader.orElse(writer) + ")";
        List<String> tables = List.of("main.mysql_servers", "runtime_mysql_servers", "disk.mysql_servers");
        List<List<String>> rows = admin.query(String.join(
                        " UNION ALL ", tables.stream().map(select::formatted).toList())
                + " ORDER BY 2, 3, 4");
        try {
            List<Hostgroups> copies = tables.stream()
                    .map(table -> new Hostgroups(
                            writer,
                            reader,
                            rows.stream()
                                    .filter(row -> row.get(0).equals(table))
                                    .map(ServerTables::serverRow)
                                    .toList()))
                    .toList();
            lastRead = Optional.of(new Snapshot(copies.get(0), copies.get(1), copies.get(2)));
            return lastRead.get();
        } catch (IllegalArgumentException e) {
            throw new ProxyException("mysql_servers has a value that Quorate cannot read: " + e.getMessage(), e);
        }
    }

    Optional<Snapshot> lastRead() {
        return lastRead;
    }

    private static ServerRow serverRow(List<String> row) {
        return new ServerRow(
                Integer.parseInt(row.get(1)),
                new InstanceKey(row.get(2), Integer.parseInt(row.get(3))),
                ServerRow.Status.valueOf(row.get(4).toUpperCase(Locale.ROOT)),
                Long.parseLong(row.get(5)),
                row.get(6).startsWith(HOLD_MARK));
    }

    /**
     * The reader hostgroup. If ProxySQL pairs one with the writer hostgroup, Quorate must manage it, because ProxySQL
     * copies every writable server from there into the writer hostgroup.
     */
    private OptionalInt reader() throws ProxyException {
        String select = "SELECT '%1$s', writer_hostgroup, reader_hostgroup FROM %1$s WHERE (writer_hostgroup IN %2$s"
                + " OR reader_hostgroup IN %2$s)";
        String ours = "(" + writer + ", " + configuredReader.orElse(writer) + ")";
        OptionalInt reader = configuredReader;
        isMonitored = false;
        for (List<String> pair : admin.query(String.join(
                " UNION ALL ",
                select.formatted(REPLICATION_HOSTGROUPS, ours),
                select.formatted("mysql_group_replication_hostgroups", ours) + " AND active = 1",
                select.formatted("mysql_galera_hostgroups", ours) + " AND active = 1"))) {
            if (!pair.get(0).equals(REPLICATION_HOSTGROUPS)) {
                throw new ProxyException("ProxySQL manages hostgroups %s and %s itself through %s; remove this proxy"
                                .formatted(pair.get(1), pair.get(2), pair.get(0))
                        + " from Quorate's configuration");
            }
            int paired = number(pair.get(2));
            if (number(pair.get(1)) != writer || configuredReader.orElse(paired) != paired) {
                throw new ProxyException("%s pairs writer hostgroup %s with reader hostgroup %d; give Quorate the same"
                                .formatted(REPLICATION_HOSTGROUPS, pair.get(1), paired)
                        + " pair");
            }
            reader = OptionalInt.of(paired);
            isMonitored = true;
        }
        return reader;
    }

    /** Whether {@code mysql_replication_hostgroups} listed the hostgroups at the latest {@link #read}. */
    boolean isMonitored() {
        return isMonitored;
    }

    /** The offline servers of the hostgroup on which ProxySQL has not yet closed every connection. */
    List<InstanceKey> closingServers(int hostgroup) throws ProxyException {
        List<InstanceKey> servers = new ArrayList<>();
        for (List<String> row :
                admin.query("SELECT srv_host, srv_port FROM stats_mysql_connection_pool WHERE hostgroup = " + hostgroup
                        + " AND status = 'OFFLINE_HARD' AND ConnUsed + 0 > 0")) {
            servers.add(new InstanceKey(row.get(0), number(row.get(1))));
        }
        return servers;
    }

    /** Whether ProxySQL ties a session to its server after each insert that generates an ID. */
    boolean pinsSessionsAfterInserts() throws ProxyException {
        return admin
                .query(
                        "SELECT variable_value FROM runtime_global_variables WHERE variable_name = 'mysql-auto_increment_delay_multiplex'")
                .stream()
                .anyMatch(row -> !row.get(0).equals("0"));
    }

    /** The backend connections that clients are using. Idle ones in ProxySQL's pool do not count. */
    int usedConnections(int hostgroup, Optional<InstanceKey> server) throws ProxyException {
        String sql = "SELECT COALESCE(SUM(ConnUsed), 0) FROM stats_mysql_connection_pool WHERE hostgroup = " + hostgroup
                + " AND status <> 'OFFLINE_HARD'";
        if (server.isPresent()) {
            sql += " AND srv_host = " + AdminConnection.quote(server.get().host()) + " AND srv_port = "
                    + server.get().port();
        }
        return number(admin.query(sql).get(0).get(0));
    }

    private static int number(String text) throws ProxyException {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new ProxyException("the admin interface returned '" + text + "' instead of a number", e);
        }
    }

    static String insert(Hostgroups.NewRow row) throws ProxyException {
        boolean isSameServer = row.server().equals(row.template().server());
        String settings = "weight, compression, max_connections, max_replication_lag, use_ssl, max_latency_ms";
        return ("INSERT OR IGNORE INTO mysql_servers (hostgroup_id, hostname, port, status, gtid_port, comment, %1$s)"
                        + " SELECT %2$s, %3$s, %4$s, 'OFFLINE_HARD', %5$s, %1$s FROM mysql_servers WHERE %6$s")
                .formatted(
                        settings,
                        row.hostgroup(),
                        AdminConnection.quote(row.server().host()),
                        row.server().port(),
                        isSameServer ? "gtid_port, " + UNMARKED_COMMENT : "0, ''",
                        matches(row.template()));
    }

    /** One statement for all rows, so that a load by anyone else never finds two writers. */
    static String update(List<ServerRow> rows) throws ProxyException {
        StringBuilder status = new StringBuilder();
        StringBuilder weight = new StringBuilder();
        StringBuilder mark = new StringBuilder();
        StringBuilder where = new StringBuilder();
        for (ServerRow row : rows) {
            String when = " WHEN " + matches(row) + " THEN ";
            status.append(when).append('\'').append(row.status()).append('\'');
            weight.append(when).append(row.weight());
            mark.append(when).append(row.isHeld() ? "'" + HOLD_MARK + "'" : "''");
            where.append(where.isEmpty() ? "" : " OR ").append(matches(row));
        }
        return "UPDATE mysql_servers SET status = CASE%s END, weight = CASE%s END, comment = CASE%s END || %s WHERE %s"
                .formatted(status, weight, mark, UNMARKED_COMMENT, where);
    }

    private static String matches(ServerRow row) throws ProxyException {
        return "(hostgroup_id = " + row.hostgroup() + " AND hostname = "
                + AdminConnection.quote(row.server().host()) + " AND port = "
                + row.server().port() + ")";
    }
}
