package io.quorate.control.diagnose.supervision;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Annotations;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the other members of a Group Replication group. Once the group has a new primary, they are in that primary's
 * topology, while the failed member and its asynchronous replicas form a separate topology.
 */
public final class GroupMembers {

    private GroupMembers() {}

    /** Returns the topology extended by the known members of the failed server's group. */
    public static Topology addTo(Topology topology, InstanceKey failedServer, FleetView view) {
        List<InstanceKey> groupMembers = topology.instance(failedServer)
                .flatMap(Instance::group)
                .map(GroupMembership::members)
                .orElse(List.of());
        Map<InstanceKey, Member> membersByKey = new HashMap<>();
        groupMembers.forEach(key -> view.member(key).ifPresent(member -> membersByKey.put(key, member)));
        topology.members().forEach(member -> membersByKey.put(member.key(), member));
        List<Observation> observations =
                membersByKey.values().stream().map(Member::observation).toList();
        return Topology.of(
                topology.name(),
                observations,
                key -> membersByKey.containsKey(key) ? membersByKey.get(key).annotations() : Annotations.NONE);
    }
}
