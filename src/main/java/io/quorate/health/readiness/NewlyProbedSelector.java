package io.quorate.health.readiness;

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

/**
 * Selects the servers that were probed since the previous call, so that each probe is examined once. Not thread-safe.
 */
final class NewlyProbedSelector {

    private Map<InstanceKey, Optional<Instant>> examinedProbeTimes = Map.of();

    /**
     * Each call must pass all clusters. A MariaDB replica is also selected after a probe of its source, because the
     * replica's GTID position can advance past skipped transactions before the replica is probed again.
     */
    Set<Member> selectNewlyProbed(Collection<Topology> clusters) {
        Map<InstanceKey, Optional<Instant>> currentProbeTimes = new HashMap<>(2 * examinedProbeTimes.size());
        Set<Member> selectedMembers = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Topology topology : clusters) {
            for (Member member : topology.members()) {
                currentProbeTimes.put(member.key(), member.observation().lastSeen());
                if (hasNewProbe(member)
                        || (isMariaDb(member)
                                && topology.sourceOf(member.key())
                                        .filter(this::hasNewProbe)
                                        .isPresent())) {
                    selectedMembers.add(member);
                }
            }
        }
        examinedProbeTimes = currentProbeTimes;
        return selectedMembers;
    }

    private boolean hasNewProbe(Member member) {
        return !member.observation().lastSeen().equals(examinedProbeTimes.get(member.key()));
    }

    private static boolean isMariaDb(Member member) {
        return member.instance().filter(server -> server.version().isMariaDb()).isPresent();
    }
}
