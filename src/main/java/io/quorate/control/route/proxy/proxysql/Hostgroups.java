package io.quorate.control.route.proxy.proxysql;

import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.proxysql.ServerRow.Status;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster's rows in one of ProxySQL's copies of {@code mysql_servers}, and the changes that Quorate makes to them.
 * No change deletes a row, so a server keeps its settings when it returns to a role.
 */
record Hostgroups(int writer, OptionalInt reader, List<ServerRow> rows) {

    /** A row to insert as {@code OFFLINE_HARD}, with the settings of the template. */
    record NewRow(int hostgroup, InstanceKey server, ServerRow template) {}

    Hostgroups {
        rows = List.copyOf(rows);
    }

    Stream<ServerRow> writers() {
        return rows.stream().filter(this::isWriter);
    }

    Stream<ServerRow> readers() {
        return rows.stream().filter(row -> !isWriter(row));
    }

    boolean isHeld() {
        return writers().anyMatch(ServerRow::isHeld);
    }

    boolean lists(InstanceKey server) {
        return rows.stream().anyMatch(row -> row.server().equals(server));
    }

    /**
     * The rows that the route needs. The primary gets a row in both hostgroups. An unlisted replica gets a row in the
     * writer hostgroup only: it serves no reads, but shows after a failover that the hostgroup belongs to its cluster.
     * There must be at least one row to copy.
     */
    List<NewRow> missingRows(ProxyRoute route) {
        List<NewRow> missing = new ArrayList<>();
        Stream.concat(route.primary().stream(), route.readers().stream().filter(server -> !lists(server)))
                .distinct()
                .forEach(server -> newRow(writer, server).ifPresent(missing::add));
        reader.ifPresent(hostgroup -> Stream.concat(
                        route.primary().stream(),
                        writers().filter(ServerRow::isEnabled).map(ServerRow::server))
                .distinct()
                .forEach(server -> newRow(hostgroup, server).ifPresent(missing::add)));
        return missing;
    }

    /** The rows with which every member can get writes and reads. */
    List<NewRow> missingRows(ClusterServers servers) {
        List<NewRow> missing = new ArrayList<>();
        servers.members().stream()
                .filter(server -> !lists(server))
                .forEach(server -> newRow(writer, server).ifPresent(missing::add));
        reader.ifPresent(hostgroup ->
                servers.members().forEach(server -> newRow(hostgroup, server).ifPresent(missing::add)));
        return missing;
    }

    private Optional<NewRow> newRow(int hostgroup, InstanceKey server) {
        if (rows.stream()
                .anyMatch(row -> row.hostgroup() == hostgroup && row.server().equals(server))) {
            return Optional.empty();
        }
        return rows.stream()
                .max(Comparator.comparing((ServerRow row) -> row.server().equals(server))
                        .thenComparing(this::isWriter)
                        .thenComparing(ServerRow::isEnabled))
                .map(template -> new NewRow(hostgroup, server, template));
    }

    /**
     * A server that is neither the primary nor a reader ends up offline in both hostgroups. ProxySQL's monitor skips
     * such a server, so {@code mysql_replication_hostgroups} cannot make a returning primary a second writer.
     *
     * @param closingReaders the readers that stay {@code OFFLINE_HARD}. The others return to {@code OFFLINE_SOFT},
     *     because ProxySQL Cluster and older monitors delete rows that are {@code OFFLINE_HARD}
     */
    Hostgroups following(ProxyRoute route, List<InstanceKey> closingReaders) {
        boolean isHeld = isHeld();
        boolean hasListedReader = readers().anyMatch(row -> route.readers().contains(row.server()));
        List<InstanceKey> readers = hasListedReader || route.readers().isEmpty()
                ? route.readers()
                : route.primary().stream().toList();
        return map(row -> {
            if (!isWriter(row)) {
                Status offline =
                        row.isEnabled() || !closingReaders.contains(row.server()) ? Status.OFFLINE_SOFT : row.status();
                return row.with(readers.contains(row.server()) ? Status.ONLINE : offline, false);
            }
            if (!route.primary().equals(Optional.of(row.server()))) {
                return row.with(Status.OFFLINE_HARD, false);
            }
            return row.isHeld()
                    ? row.withUsableWeight()
                    : row.withUsableWeight().with(isHeld ? Status.OFFLINE_SOFT : Status.ONLINE, isHeld);
        });
    }

    Hostgroups held() {
        return map(row -> isWriter(row) && row.isEnabled() ? row.with(Status.OFFLINE_SOFT, true) : row);
    }

    Hostgroups withHeldWritersClosed() {
        return map(row -> isWriter(row) && row.isHeld() ? row.with(Status.OFFLINE_HARD, true) : row);
    }

    Hostgroups released() {
        return map(row -> isWriter(row) && row.isHeld() ? row.with(Status.ONLINE, false) : row);
    }

    Hostgroups withReaderClosed(InstanceKey server) {
        return map(row -> !isWriter(row) && row.server().equals(server) ? row.with(Status.OFFLINE_HARD, false) : row);
    }

    /** Whether both tables send queries to the same servers and let the same connections live. */
    boolean routesLike(Hostgroups other) {
        return effectiveRows().equals(other.effectiveRows());
    }

    /** ProxySQL drops {@code OFFLINE_HARD} rows from its runtime table. Weights are the operator's business. */
    private Set<ServerRow> effectiveRows() {
        return rows.stream()
                .filter(row -> row.status() != Status.OFFLINE_HARD)
                .map(row -> new ServerRow(
                        row.hostgroup(),
                        row.server(),
                        row.isEnabled() ? Status.ONLINE : row.status(),
                        isWriter(row) ? Math.min(1, row.weight()) : 1,
                        isWriter(row) && row.isHeld()))
                .collect(Collectors.toSet());
    }

    private boolean isWriter(ServerRow row) {
        return row.hostgroup() == writer;
    }

    private Hostgroups map(UnaryOperator<ServerRow> change) {
        return new Hostgroups(writer, reader, rows.stream().map(change).toList());
    }
}
