package io.quorate.control.route.proxy.proxysql;

import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.control.route.proxy.proxysql.ServerTables.Snapshot;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A writer hostgroup and an optional reader hostgroup of one ProxySQL. A hold sets the writer {@code OFFLINE_SOFT}:
 * ProxySQL then lets open transactions finish, and makes other queries wait until the hostgroup has a server again.
 */
final class ProxySql implements Proxy {

    private final AdminConnection admin;
    private final ServerTables tables;
    private final int writer;
    private final OptionalInt reader;
    private final boolean addsServers;

    /** Whether a route without a primary may be applied, although it cannot show whose hostgroups these are. */
    private boolean isKnownToServeCluster;

    /**
     * @param isClusterNamed false if the definition matches every cluster, as the keys of ProxySQL's fork do
     * @param addsServers whether new replicas also get rows in the reader hostgroup
     */
    ProxySql(AdminConnection admin, int writer, OptionalInt reader, boolean isClusterNamed, boolean addsServers) {
        this.addsServers = addsServers;
        this.admin = admin;
        this.tables = new ServerTables(admin, writer, reader);
        this.writer = writer;
        this.reader = reader;
        this.isKnownToServeCluster = isClusterNamed;
    }

    @Override
    public ProxyState read() throws ProxyException {
        Snapshot snapshot = tables.read();
        Hostgroups runtime = snapshot.runtime();
        Stream<ServerRow> writers = Stream.concat(
                runtime.writers().filter(row -> row.isEnabled() || row.isHeld()),
                snapshot.memory().writers().filter(ServerRow::isHeld));
        return new ProxyState(
                servers(writers),
                servers(runtime.readers().filter(ServerRow::isEnabled)),
                snapshot.memory().isHeld() || runtime.isHeld());
    }

    private static List<InstanceKey> servers(Stream<ServerRow> rows) {
        return rows.filter(row -> row.weight() > 0)
                .map(ServerRow::server)
                .distinct()
                .toList();
    }

    @Override
    public boolean canWriteTo(InstanceKey server) throws ProxyException {
        return tables.read().memory().lists(server);
    }

    @Override
    public boolean reaches(InstanceKey server) {
        return tables.lastRead()
                .filter(snapshot -> snapshot.memory().lists(server))
                .filter(snapshot -> snapshot.runtime()
                        .writers()
                        .noneMatch(row -> row.server().equals(server) && row.status() == ServerRow.Status.SHUNNED))
                .isPresent();
    }

    /** The next {@link #route} loads and saves the rows. */
    @Override
    public void register(ClusterServers servers, Guard guard) throws ProxyException {
        Hostgroups memory = tables.lastRead().orElseThrow().memory();
        if (addsServers && servers.members().stream().anyMatch(memory::lists)) {
            for (Hostgroups.NewRow row : memory.missingRows(servers)) {
                execute(ServerTables.insert(row), guard);
            }
        }
    }

    @Override
    public String writerComment() {
        return "/* hostgroup=" + writer + " */ ";
    }

    @Override
    public void route(ProxyRoute route, Guard guard) throws ProxyException {
        Snapshot snapshot = tables.read();
        requireOwnHostgroups(snapshot.memory(), route);
        List<Hostgroups.NewRow> missingRows = snapshot.memory().missingRows(route);
        for (Hostgroups.NewRow row : missingRows) {
            execute(ServerTables.insert(row), guard);
        }
        if (!missingRows.isEmpty()) {
            snapshot = tables.read();
        }
        Hostgroups memory = snapshot.memory();
        List<InstanceKey> closingReaders =
                memory.readers().anyMatch(row -> row.status() == ServerRow.Status.OFFLINE_HARD)
                        ? tables.closingServers(memory.reader().orElseThrow())
                        : List.of();
        apply(snapshot, memory.following(route, closingReaders), guard);
    }

    @Override
    public boolean followsReadOnly() {
        return tables.isMonitored();
    }

    @Override
    public List<String> risks() throws ProxyException {
        return tables.pinsSessionsAfterInserts()
                ? List.of(
                        "a session that has just inserted an auto-increment row ignores the hold, and can get an error; set mysql-auto_increment_delay_multiplex to 0")
                : List.of();
    }

    /**
     * Keeps a wrong hostgroup number, or another spelling of the host names, from redirecting an application. The
     * readers prove nothing, because a route may have taken them from the proxy.
     */
    private void requireOwnHostgroups(Hostgroups memory, ProxyRoute route) throws ProxyException {
        if (route.primary().map(memory::lists).orElse(isKnownToServeCluster)) {
            isKnownToServeCluster = true;
            return;
        }
        throw new ProxyException("mysql_servers does not list "
                + route.primary().map(primary -> "the primary " + primary).orElse("a known primary") + " in "
                + String.join(" or ", parts())
                + "; check the hostgroup numbers, and list the servers under the names that Quorate shows");
    }

    @Override
    public void hold(Guard guard) throws ProxyException {
        Snapshot snapshot = tables.read();
        apply(snapshot, snapshot.memory().held(), guard);
    }

    @Override
    public int openWriterConnections() throws ProxyException {
        return tables.usedConnections(writer, Optional.empty());
    }

    @Override
    public void closeWriterConnections(Guard guard) throws ProxyException {
        Snapshot snapshot = tables.read();
        apply(snapshot, snapshot.memory().withHeldWritersClosed(), guard);
    }

    @Override
    public void release(Guard guard) throws ProxyException {
        Snapshot snapshot = tables.read();
        if (snapshot.memory().isHeld() || snapshot.runtime().isHeld()) {
            apply(snapshot, snapshot.memory().released(), guard);
        }
    }

    @Override
    public int openReaderConnections(InstanceKey server) throws ProxyException {
        OptionalInt hostgroup = tables.read().memory().reader();
        return hostgroup.isEmpty() ? 0 : tables.usedConnections(hostgroup.getAsInt(), Optional.of(server));
    }

    @Override
    public void closeReaderConnections(InstanceKey server, Guard guard) throws ProxyException {
        Snapshot snapshot = tables.read();
        apply(snapshot, snapshot.memory().withReaderClosed(server), guard);
    }

    /**
     * Corrects each of the three tables that differs, which also finishes a change that another node began. A hold is
     * not saved, so that a restart of ProxySQL ends it.
     */
    private void apply(Snapshot current, Hostgroups wanted, Guard guard) throws ProxyException {
        List<ServerRow> changedRows = wanted.rows().stream()
                .filter(row -> !current.memory().rows().contains(row))
                .toList();
        if (!changedRows.isEmpty()) {
            execute(ServerTables.update(changedRows), guard);
        }
        if (!wanted.routesLike(current.runtime())) {
            execute(ServerTables.LOAD, guard);
            if (!wanted.routesLike(tables.read().runtime())) {
                throw new ProxyException("runtime_mysql_servers differs from mysql_servers right after a load; check"
                        + " whether ProxySQL's monitor or another program moves the servers");
            }
        }
        boolean isSaved = wanted.routesLike(current.disk())
                && wanted.rows().size() == current.disk().rows().size();
        if (!isSaved && !wanted.isHeld()) {
            execute(ServerTables.SAVE, guard);
        }
    }

    private void execute(String sql, Guard guard) throws ProxyException {
        guard.check();
        admin.execute(sql);
    }

    @Override
    public List<String> parts() {
        return IntStream.concat(IntStream.of(writer), reader.stream())
                .mapToObj(hostgroup -> "hostgroup " + hostgroup)
                .toList();
    }

    @Override
    public void close() {
        admin.close();
    }
}
