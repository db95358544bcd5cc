package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The writable primaries of one cluster. They can be spread over several topologies, because a former primary without a
 * source forms a topology of its own. Immutable.
 *
 * @param seenAt the start of each server's latest probe
 * @param since when this set of servers was first seen
 */
record WritablePrimaries(Map<InstanceKey, Instant> seenAt, Instant since) {

    static final WritablePrimaries NONE = new WritablePrimaries(Map.of(), Instant.MIN);

    /**
     * Adds the topology's observations.
     *
     * @param detachedMembers servers of the same cluster outside this topology
     */
    WritablePrimaries updatedWith(Topology topology, Collection<Member> detachedMembers) {
        Map<InstanceKey, Instant> updatedSeenAt = new TreeMap<>();
        for (Collection<Member> members : List.of(topology.members(), detachedMembers)) {
            for (Member member : members) {
                if (isWritablePrimary(member)) {
                    member.observation().lastSeen().ifPresent(at -> updatedSeenAt.put(member.key(), at));
                }
            }
        }
        return new WritablePrimaries(
                updatedSeenAt,
                updatedSeenAt.keySet().equals(seenAt.keySet())
                        ? since
                        : updatedSeenAt.values().stream()
                                .max(Comparator.naturalOrder())
                                .orElse(Instant.MIN));
    }

    private static boolean isWritablePrimary(Member member) {
        return member.isLastCheckValid()
                && (member.isCoPrimary() || member.observation().upstream().isEmpty())
                && member.instance()
                        .filter(server -> !server.isReadOnly()
                                && !server.isBinlogServer()
                                && server.group().isEmpty())
                        .isPresent();
    }

    List<InstanceKey> otherThan(InstanceKey key) {
        return seenAt.keySet().stream().filter(other -> !other.equals(key)).toList();
    }

    /**
     * Whether the server is one of several writable primaries. Each server must have been seen writable in two probes,
     * to avoid a false alarm during a takeover: the old primary's probe from before the takeover and the new primary's
     * probe from after it both show a writable server.
     */
    boolean isOneOfSeveralWritablePrimaries(InstanceKey key) {
        return seenAt.size() > 1
                && seenAt.containsKey(key)
                && seenAt.values().stream().allMatch(since::isBefore);
    }
}
