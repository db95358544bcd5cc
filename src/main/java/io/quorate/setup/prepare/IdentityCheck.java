package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.MySqlSettings.NameResolution.OwnNameSource;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses servers that replication or a node would take for one another. */
record IdentityCheck(Goal goal, Fleet fleet, PreparationPlan plan) {

    void check() {
        List<Server> servers = fleet.servers();
        for (int i = 0; i < servers.size(); i++) {
            Server server = servers.get(i);
            for (Server other : servers.subList(0, i)) {
                sharedIdentity(server, other)
                        .ifPresent(shared ->
                                plan.refusals.add(server.key() + " and " + other.key() + " have the same " + shared));
            }
        }
    }

    private Optional<String> sharedIdentity(Server server, Server other) {
        if (shares(server, other, "server_uuid")) {
            return Optional.of(
                    "server_uuid, as after copying a data directory; stop the copy, delete its auto.cnf, and start it again");
        }
        if (goal.ownName() == OwnNameSource.HOSTNAME
                && shares(server, other, "hostname")
                && server.key().port() == other.key().port()) {
            return Optional.of(
                    "hostname and port, by which Quorate identifies a server; rename a host, or set MySQLHostnameResolveMethod to report_host");
        }
        // Within a cluster, and for an unused server, the setting planner assigns another ID.
        if (shares(server, other, "server_id")
                && fleet.isInUse(server)
                && fleet.isInUse(other)
                && !fleet.rootOf(server).equals(fleet.rootOf(other))
                && areRelated(server, other)) {
            return Optional.of("server_id, and share a source or transactions; give one of them another server_id");
        }
        return addresses(server).stream()
                .filter(addresses(other)::contains)
                .findFirst()
                .map(address -> "address " + address
                        + "; set report_host and report_port to each server's own address, and restart it");
    }

    private static boolean shares(Server server, Server other, String variable) {
        return !server.value(variable).isEmpty() && server.value(variable).equalsIgnoreCase(other.value(variable));
    }

    /** The addresses under which a node can come to know the server, also once a missing report_host is set. */
    private List<String> addresses(Server server) {
        List<InstanceKey> keys = new ArrayList<>(List.of(server.key(), server.publicKey()));
        if (!server.value("report_host").isEmpty() || goal.ownName() == OwnNameSource.REPORT_HOST) {
            Row.parse(server.value("report_port"))
                    .ifPresent(
                            port -> keys.add(new InstanceKey(server.publicKey().host(), (int) port)));
        }
        return keys.stream().map(key -> key.toString().toLowerCase(Locale.ROOT)).toList();
    }

    /** Equal MariaDB GTIDs prove nothing, because they consist of the server ID and a counter. */
    private boolean areRelated(Server server, Server other) {
        return withSources(server).stream().anyMatch(withSources(other)::contains)
                || (server.probe().executedGtids().orElse(null) instanceof OracleGtidSet executed
                        && other.probe().executedGtids().orElse(null) instanceof OracleGtidSet otherExecuted
                        && !executed.intersect(otherExecuted).isEmpty());
    }

    private List<InstanceKey> withSources(Server server) {
        return Stream.concat(
                        Stream.of(server.key()),
                        server.channels().stream()
                                .map(channel -> fleet.sourceOf(server, channel)
                                        .map(Server::key)
                                        .orElse(channel.source())))
                .toList();
    }
}
