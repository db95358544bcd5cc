package io.quorate.control.route.proxy.haproxy;

import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which MySQL server and which IP address each server of a backend should have. HAProxy resolves names only when it
 * starts, so Quorate supplies the addresses. It does not if HAProxy knows a server under another address than this node does,
 * because the two may then be in different networks.
 *
 * @param addresses this node's addresses of each server that the backend should have; an empty list if there is none
 */
record AddressPlan(Backend backend, Map<InstanceKey, List<InetAddress>> addresses, Predicate<InstanceKey> hasLeft) {

    List<Assignment> assignments() {
        List<Assignment> result = new ArrayList<>();
        boolean doAddressesAgree = true;
        for (BackendServer server : backend.servers()) {
            Optional<Assignment> current = assignmentOf(server);
            List<InetAddress> resolved = addresses.getOrDefault(server.key(), List.of());
            if (resolved.isEmpty()) {
                current.filter(entry -> !isUnused(server)).ifPresent(result::add);
                continue;
            }
            Optional<InetAddress> same =
                    resolved.stream().filter(server::hasAddress).findFirst();
            if (same.isPresent() || current.isPresent() || !server.hasAddress()) {
                result.add(assign(server, server.key(), same.orElse(resolved.get(0))));
            } else {
                doAddressesAgree = false;
            }
        }
        if (doAddressesAgree) {
            result.addAll(newAssignments());
        }
        result.sort(Comparator.comparing(Assignment::server));
        return result;
    }

    private List<Assignment> newAssignments() {
        List<BackendServer> free = backend.servers().stream()
                .filter(server -> server.isSpare() && assignmentOf(server).isEmpty() && isIdle(server))
                .toList();
        List<Assignment> added = new ArrayList<>();
        addresses.forEach((key, resolved) -> {
            boolean isListed =
                    backend.servers().stream().map(BackendServer::key).anyMatch(key::equals);
            if (!isListed && !resolved.isEmpty() && added.size() < free.size()) {
                added.add(assign(free.get(added.size()), key, resolved.get(0)));
            }
        });
        return added;
    }

    private Optional<Assignment> assignmentOf(BackendServer server) {
        return backend.assignments().orElse(List.of()).stream()
                .filter(entry -> entry.server().equals(server.name()))
                .findFirst();
    }

    private boolean isUnused(BackendServer server) {
        return hasLeft.test(server.key()) && isIdle(server);
    }

    private boolean isIdle(BackendServer server) {
        return server.isDisabled() && backend.connectionsOf(List.of(server)) == 0;
    }

    private static Assignment assign(BackendServer server, InstanceKey key, InetAddress address) {
        return new Assignment(server.name(), key, address.getHostAddress());
    }
}
