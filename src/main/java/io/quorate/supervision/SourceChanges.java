package io.quorate.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.statemachine.ReplicatedState;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Handles servers whose source changed between two probes. Servers are probed independently, so after a manual
 * switchover the topology mixes old and new sources for up to a poll interval. Use only on the supervisors' thread.
 */
final class SourceChanges {

    /** Read-only replicas whose source has become their replica since they were last probed. */
    private final Set<InstanceKey> reversed = new HashSet<>();

    /**
     * Returns the servers to probe at once. If this server's source has changed, that is the whole cluster, unless
     * Quorate itself is moving the server and will probe the cluster afterwards.
     *
     * @param known the latest observation of each server before {@code observation}
     */
    Set<InstanceKey> accept(Observation seen, Map<InstanceKey, Observation> known, ReplicatedState state) {
        InstanceKey key = seen.key();
        Observation before = known.get(key);
        if (!seen.isLastCheckValid()) {
            return Set.of();
        }
        reversed.remove(key);
        if (before == null || before.instance().isEmpty() || before.upstream().equals(seen.upstream())) {
            return Set.of();
        }
        seen.upstream()
                .map(known::get)
                .flatMap(Observation::instance)
                .filter(source -> source.isReadOnly() && source.upstream().equals(Optional.of(key)))
                .filter(source -> seen.instance().orElseThrow().isReadOnly())
                .ifPresent(source -> reversed.add(source.key()));
        Set<InstanceKey> related = new HashSet<>();
        state.clusters().of(key.toString()).ifPresent(entry -> related.addAll(entry.members()));
        before.upstream().ifPresent(related::add);
        seen.upstream().ifPresent(related::add);
        related.removeIf(other -> other.equals(key) || !known.containsKey(other));
        boolean isOwnChange = state.notes().maintenances().containsKey(key)
                || state.recoveries().running().stream()
                        .anyMatch(
                                recovery -> related.contains(recovery.failure().key()));
        return isOwnChange ? Set.of() : related;
    }

    /**
     * Whether an unreachable server's last probe still shows a source that has since become its replica. The two
     * servers would wrongly look like co-primaries.
     */
    boolean isOutdated(Observation seen) {
        return reversed.contains(seen.key())
                && !seen.isLastCheckValid()
                && seen.upstream().isPresent();
    }

    /** The observation without its source if that source is outdated; otherwise the observation unchanged. */
    Observation corrected(Observation seen) {
        return isOutdated(seen)
                ? seen.withInstance(Promotions.withoutSource(seen.instance().orElseThrow()))
                : seen;
    }
}
