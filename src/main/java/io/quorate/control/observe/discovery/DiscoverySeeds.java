package io.quorate.control.observe.discovery;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.model.InstanceKey;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * Adds the configured seeds to the known servers.
 *
 * @param retryExecutor runs a retry after a pause
 */
public record DiscoverySeeds(Set<InstanceKey> seeds, ReplicatedLog log, Executor retryExecutor) {

    /**
     * Proposes the seeds that are not known yet. A failed proposal is retried while the leadership epoch is unchanged;
     * the next leader proposes the seeds itself.
     */
    public void propose(long epoch) {
        NavigableSet<InstanceKey> unknownSeeds = new TreeSet<>(seeds);
        unknownSeeds.removeAll(log.state().fleet().known());
        if (unknownSeeds.isEmpty() || log.leadership().epoch() != epoch) {
            return;
        }
        log.propose(new FleetChange.Discover(unknownSeeds)).whenComplete((outcome, failure) -> {
            if (failure != null) {
                retryExecutor.execute(() -> propose(epoch));
            }
        });
    }
}
