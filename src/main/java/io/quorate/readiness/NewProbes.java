package io.quorate.readiness;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Selects the servers that were probed since the previous round, so that each probe is examined once. Not thread-safe. */
final class NewProbes {

    private Map<InstanceKey, Optional<Instant>> examined = Map.of();

    /**
     * Call with all clusters, once per round. A MariaDB replica is also selected after a probe of its source, because its
     * position can move past a gap before its own next probe.
     */
    Set<Member> select(Collection<Topology> clusters) {
        Map<InstanceKey, Optional<Instant>> current = new HashMap<>(2 * examined.size());
        Set<Member> selected = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Topology topology : clusters) {
            for (Member member : topology.members()) {
                current.put(member.key(), member.observation().lastSeen());
                if (isNew(member)
                        || (isMariaDb(member)
                                && topology.sourceOf(member.key())
                                        .filter(this::isNew)
                                        .isPresent())) {
                    selected.add(member);
                }
            }
        }
        examined = current;
        return selected;
    }

    private boolean isNew(Member member) {
        return !member.observation().lastSeen().equals(examined.get(member.key()));
    }

    private static boolean isMariaDb(Member member) {
        return member.instance().filter(server -> server.version().isMariaDb()).isPresent();
    }
}
