package io.quorate.prepare;

import io.quorate.prepare.Server.Channel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The named servers, and who replicates from whom among them. */
record Fleet(List<Server> servers) {

    /** Empty if the channel's source was not named. */
    Optional<Server> sourceOf(Server replica, Channel channel) {
        List<Server> others = servers.stream()
                .filter(server -> !server.key().equals(replica.key()))
                .toList();
        return others.stream()
                .filter(server -> channel.source().equals(server.key())
                        || channel.source().equals(server.publicKey()))
                .findFirst()
                // The replica may know its source by another name.
                .or(() -> others.stream()
                        .filter(server -> server.replicaCount() > 0
                                && server.value("server_id").equals(Long.toString(channel.sourceId())))
                        .findFirst());
    }

    Optional<Server> sourceOf(Server replica) {
        return replica.channels().stream()
                .flatMap(channel -> sourceOf(replica, channel).stream())
                .findFirst();
    }

    /** The server, its source, and so on. In a ring, the list ends before it would repeat. */
    private List<Server> ancestry(Server server) {
        List<Server> ancestry = new ArrayList<>();
        for (Optional<Server> next = Optional.of(server);
                next.isPresent() && !ancestry.contains(next.get());
                next = sourceOf(next.get())) {
            ancestry.add(next.get());
        }
        return ancestry;
    }

    /** The top of the server's replication tree. In a ring, that is the first writable member. */
    Server rootOf(Server server) {
        List<Server> ancestry = ancestry(server);
        Server top = ancestry.get(ancestry.size() - 1);
        List<Server> ring = ancestry(top);
        return servers.stream()
                .filter(ring::contains)
                .min(Comparator.comparing(member -> !member.isWritable()))
                .orElse(top);
    }

    boolean isInRing(Server server) {
        return sourceOf(server)
                .filter(source -> ancestry(source).contains(server))
                .isPresent();
    }

    /** Each cluster begins with its root, and lists a source before its replicas. */
    List<List<Server>> clusters() {
        return servers.stream()
                .map(this::rootOf)
                .distinct()
                .map(root -> servers.stream()
                        .filter(server -> rootOf(server).equals(root))
                        .sorted(Comparator.comparing(server -> ancestry(server).indexOf(root)))
                        .toList())
                .toList();
    }

    List<Server> replicasOf(Server source) {
        return servers.stream()
                .filter(server -> sourceOf(server).equals(Optional.of(source)))
                .toList();
    }

    /** Whether a client reads the server's binary log that is not one of the named servers. */
    boolean hasUnnamedReplicas(Server source) {
        return source.replicaCount() > replicasOf(source).size();
    }

    boolean isInUse(Server server) {
        return server.isInUse() || !replicasOf(server).isEmpty();
    }
}
