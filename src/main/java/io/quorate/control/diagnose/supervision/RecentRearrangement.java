package io.quorate.control.diagnose.supervision;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Delays a recovery while the topology may be incomplete. Servers are probed independently, so if a primary dies just
 * after an operator has rearranged the cluster, some of its replicas still appear under their previous source and would
 * be left out of the failover. There is no delay if the topology has been stable, or if all replicas already appear
 * directly below the failed server. Use only
 * on one supervisor's thread.
 */
final class RecentRearrangement {

    private static final Duration MAX_DELAY = Duration.ofSeconds(2);

    private Map<InstanceKey, InstanceKey> sourceByReplica = Map.of();
    private Instant changedAt = Instant.MIN;

    void update(Topology topology, Instant now) {
        Map<InstanceKey, InstanceKey> currentSources = new HashMap<>();
        for (Member member : topology.members()) {
            InstanceKey source = member.observation().upstream().orElse(null);
            if (source != null) {
                currentSources.put(member.key(), source);
            }
        }
        if (currentSources.equals(sourceByReplica)) {
            return;
        }
        if (!sourceByReplica.entrySet().containsAll(currentSources.entrySet())) {
            changedAt = now;
        }
        sourceByReplica = currentSources;
    }

    /** The servers of the cluster that must be probed before the failed server is replaced. */
    Set<InstanceKey> serversToProbe(
            InstanceKey failedServer, Topology topology, FleetView view, Duration pollPeriod, Instant now) {
        Instant failedAt = topology.member(failedServer)
                .flatMap(member -> member.observation().failingSince())
                .orElse(Instant.MAX);
        boolean wasStable = changedAt.plus(pollPeriod).isBefore(failedAt);
        if (wasStable || now.minus(MAX_DELAY).isAfter(changedAt.isAfter(failedAt) ? changedAt : failedAt)) {
            return Set.of();
        }
        return view.state().clusters().findByNameOrMember(failedServer.toString()).stream()
                .flatMap(entry -> entry.members().stream())
                .filter(key -> !failedServer.equals(sourceByReplica.get(key))
                        && view.state().fleet().known().contains(key))
                // A server that is moving between two topologies is briefly in neither.
                .filter(key -> topology.member(key)
                        .or(() -> view.member(key))
                        .map(member -> isStale(member, failedAt))
                        .orElse(true))
                .collect(Collectors.toSet());
    }

    /** Whether the server is reachable, but was last probed before the given time. */
    static boolean isStale(Member member, Instant time) {
        return member.isLastCheckValid()
                && member.observation().lastSeen().filter(time::isAfter).isPresent();
    }
}
