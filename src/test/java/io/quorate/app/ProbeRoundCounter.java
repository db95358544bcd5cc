package io.quorate.app;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Counts probe rounds. In a round, each server of a cluster is probed once, successfully or not. */
final class ProbeRoundCounter {

    private final Map<InstanceKey, Set<Instant>> probeTimes = new HashMap<>();

    void observe(ClusterView cluster) {
        for (Member member : cluster.topology().members()) {
            Set<Instant> times = probeTimes.computeIfAbsent(member.key(), key -> new HashSet<>());
            member.observation().lastChecked().ifPresent(times::add);
        }
    }

    /** The number of complete rounds since the first call of {@link #observe}. */
    int rounds() {
        return probeTimes.values().stream().mapToInt(Set::size).min().orElse(1) - 1;
    }
}
