package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One backend, as HAProxy reports it.
 *
 * @param connections the open connections of each server, by name
 * @param assignments empty if the script has not reported any list, so that Quorate cannot assign addresses
 */
record Backend(
        String name,
        List<BackendServer> servers,
        Map<String, Integer> connections,
        Optional<List<Assignment>> assignments) {

    static final Backend NONE = new Backend("", List.of(), Map.of(), Optional.empty());

    /** Takes the replies to {@code show servers state}, {@code show stat} and {@code show quorate}. */
    static Backend parse(String name, String states, String statistics, String scriptReply) throws ProxyException {
        Optional<List<Assignment>> assignments = scriptReply
                .lines()
                .filter(line -> line.startsWith(name + " +"))
                .findFirst()
                .map(Assignment::parse);
        Map<String, Integer> connections = new HashMap<>();
        for (Table.Row row : Table.parseSection(statistics, name)) {
            connections.put(row.text("svname"), row.number("scur"));
        }
        return new Backend(
                name, BackendServer.parse(states, name, assignments.orElse(List.of())), connections, assignments);
    }

    /** The servers that lead to this MySQL server. */
    List<BackendServer> find(InstanceKey key) {
        return servers.stream()
                .filter(server -> server.key().equals(key) && server.hasAddress())
                .toList();
    }

    List<InstanceKey> serving() {
        return servers.stream()
                .filter(BackendServer::isServing)
                .map(BackendServer::key)
                .distinct()
                .toList();
    }

    int connectionsOf(List<BackendServer> selectedServers) {
        return selectedServers.stream()
                .mapToInt(server -> connections.getOrDefault(server.name(), 0))
                .sum();
    }

    boolean hasSpares() {
        return servers.stream().anyMatch(BackendServer::isSpare);
    }
}
