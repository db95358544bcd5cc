package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LoginObstacles;
import io.quorate.model.LoginVerdict;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Finds the logins that a failover needs, and that would fail although the open connections work. */
final class LoginDefects {

    private LoginDefects() {}

    /** A recovery opens its own connections, and so does a node that has restarted. */
    static Optional<Defect> ofNodes(Topology topology, Instant now) {
        return topology.members().stream()
                .filter(member -> member.isLastCheckValid() && !member.isDowntimedAt(now))
                .flatMap(member -> member.instance().stream())
                .flatMap(server -> server.impairments().loginObstacles().map(LoginObstacles::forNode).stream())
                .filter(verdict -> verdict.state() == LoginVerdict.State.FAILS)
                .findFirst()
                .map(verdict -> new Defect(
                        "only open connections work, and a failover needs new ones: " + verdict.reason(),
                        "correct the account or the certificate; do not restart a node before that"));
    }

    static Optional<Defect> ofReplicas(InstanceKey successor, Topology topology) {
        Optional<Instance> server = topology.instance(successor);
        LoginObstacles obstacles = server.flatMap(
                        instance -> instance.impairments().loginObstacles())
                .orElse(null);
        ReplicationChannel own = server.flatMap(Instance::channel).orElse(null);
        if (obstacles == null || own == null) {
            return Optional.empty();
        }
        List<ReplicationChannel> followers = topology.members().stream()
                .filter(member -> !member.key().equals(successor))
                .flatMap(member -> member.channel().stream())
                .filter(channel -> channel.source().equals(own.source()))
                .toList();
        String effect = successor + " would be promoted, but the other replicas could not log in to it: ";
        if (obstacles.lacksTls()
                && followers.stream().anyMatch(channel -> channel.security().tls())) {
            return Optional.of(new Defect(effect + "they require TLS", "give it a certificate with quorate prepare"));
        }
        return obstacles
                .forReplicas()
                .filter(_ ->
                        followers.stream().anyMatch(channel -> channel.user().equals(own.user())))
                .map(reason -> new Defect(effect + reason, "correct the replication account on the primary"));
    }
}
