package io.quorate.setup.prepare;

import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.setup.prepare.Server.Channel;
import java.time.Instant;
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
        if (!channel.sourceUuid().isEmpty()) {
            Optional<Server> identified = others.stream()
                    .filter(server -> server.value("server_uuid").equals(channel.sourceUuid()))
                    .findFirst();
            if (identified.isPresent() || channel.isRunning()) {
                return identified;
            }
        }
        // The replica may know its source by another name.
        List<Server> withSourceId = others.stream()
                .filter(server -> server.replicaCount() > 0
                        && server.value("server_id").equals(Long.toString(channel.sourceId())))
                .toList();
        return others.stream()
                .filter(server -> channel.source().equals(server.key())
                        || channel.source().equals(server.publicKey()))
                .findFirst()
                .or(() -> withSourceId.size() == 1 && channel.sourceUuid().isEmpty()
                        ? Optional.of(withSourceId.get(0))
                        : Optional.empty());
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
                        .sorted(Comparator.comparingInt(
                                server -> ancestry(server).indexOf(root)))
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
        return source.replicaCount()
                > servers.stream()
                        .flatMap(server -> server.channels().stream()
                                .filter(channel -> sourceOf(server, channel).equals(Optional.of(source))))
                        .count();
    }

    boolean isInUse(Server server) {
        return server.isInUse() || !replicasOf(server).isEmpty();
    }

    Server server(InstanceKey key) {
        return servers.stream()
                .filter(server -> server.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    /** The servers as the checks of a node expect them. */
    Topology topology() {
        return Topology.of(
                "prepare",
                servers.stream()
                        .map(server -> Observation.unprobed(server.key())
                                .succeeded(instanceOf(server), Instant.EPOCH, Instant.EPOCH))
                        .toList(),
                key -> Annotations.NONE);
    }

    private Instance instanceOf(Server server) {
        Instance instance = server.probe()
                .withChannels(server.probe().channels().stream()
                        .map(channel -> withNamedSource(server, channel))
                        .toList());
        return errantGtids(server)
                .map(errant -> instance.withGtid(instance.gtid().withErrant(errant)))
                .orElse(instance);
    }

    private ReplicationChannel withNamedSource(Server server, ReplicationChannel probed) {
        return server.channels().stream()
                .filter(channel -> channel.name().equals(probed.name()))
                .findFirst()
                .flatMap(channel -> sourceOf(server, channel))
                .map(source -> probed.withSourceAndThreads(source.key(), probed.ioThread(), probed.sqlThread()))
                .orElse(probed);
    }

    /** Only the replica's own transactions count, because any others may be newer than the reading of its source. */
    private Optional<GtidSet> errantGtids(Server replica) {
        Instance probe = replica.probe();
        return sourceOf(replica)
                .filter(source -> !isInRing(replica))
                .flatMap(source -> source.probe().executedGtids())
                .flatMap(known -> probe.executedGtids().map(executed -> UnreplicatedTransactions.of(executed, known)))
                .map(unknown -> UnreplicatedTransactions.writtenBy(unknown, probe.serverUuid(), probe.serverId()));
    }

    /** Why applications may depend on writing to this replica; empty if it only follows a writable server. */
    Optional<String> signOfPromotion(Server replica) {
        if (errantGtids(replica).filter(GtidSet::isEmpty).isEmpty()) {
            return Optional.of("it has transactions of its own");
        }
        for (Server server : ancestry(replica)) {
            if (!server.equals(replica) && server.acceptsWrites()) {
                return Optional.empty();
            }
            if (!server.channels().stream().allMatch(Channel::isRunning)) {
                return Optional.of(server.key() + " does not replicate");
            }
        }
        return Optional.of("no source above it accepts writes");
    }
}
