package io.quorate.consensus.raft.actor.peer;

import akka.actor.typed.ActorSystem;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.quorate.consensus.raft.actor.AkkaSettings;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What Akka Cluster's gossip says about one node.
 *
 * @param status in lower case, such as {@code up}
 * @param reachable empty when the entry describes a process that is being removed
 */
public record AkkaMember(String status, Optional<String> dataCenter, Optional<Boolean> reachable) {

    /** The current members by {@code host:port}. */
    public static Map<String, AkkaMember> byAddress(ActorSystem<?> system) {
        CurrentClusterState state = Cluster.get(system).state();
        Map<String, AkkaMember> members = new HashMap<>();
        for (Member member : state.getMembers()) {
            members.put(
                    member.address().getHost().orElse("") + ":"
                            + member.address().getPort().orElse(0),
                    of(member, !state.getUnreachable().contains(member)));
        }
        return members;
    }

    private static AkkaMember of(Member member, boolean isReachable) {
        String status = member.status().toString().toLowerCase(Locale.ROOT);
        // Report only the status of a process that is being removed. The former process of a restarted node stays
        // listed until gossip converges, and gossip cannot converge while any member is dead.
        if (member.status().equals(MemberStatus.down()) || member.status().equals(MemberStatus.exiting())) {
            return new AkkaMember(status, Optional.empty(), Optional.empty());
        }
        Optional<String> dataCenter = member.getRoles().stream()
                .filter(role -> role.startsWith(AkkaSettings.DATA_CENTER_ROLE_PREFIX))
                .map(role -> role.substring(AkkaSettings.DATA_CENTER_ROLE_PREFIX.length()))
                .findFirst();
        return new AkkaMember(status, dataCenter, Optional.of(isReachable));
    }
}
