package io.quorate.service.api.v1;

import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Builds {@code AncestryUUID}: the server UUIDs from the primary down to the server. Clients of orchestrator use the
 * list to recognize descendants.
 */
final class AncestryUuids {

    private AncestryUuids() {}

    static String of(Topology topology, Member member) {
        Deque<String> uuids = new ArrayDeque<>();
        Set<InstanceKey> visited = new HashSet<>();
        Optional<Member> current = Optional.of(member);
        while (current.isPresent() && visited.add(current.get().key())) {
            uuid(current.get()).filter(uuid -> !uuid.isEmpty()).ifPresent(uuids::addFirst);
            boolean isTopCoPrimary = current.get().depth() == 0 && current.get().isCoPrimary();
            current = isTopCoPrimary
                    ? Optional.empty()
                    : topology.sourceOf(current.get().key());
        }
        groupName(member).ifPresent(uuids::addLast);
        return String.join(",", uuids);
    }

    private static Optional<String> uuid(Member member) {
        return member.instance().map(Instance::serverUuid);
    }

    private static Optional<String> groupName(Member member) {
        return member.instance().flatMap(Instance::group).map(GroupMembership::groupName);
    }
}
