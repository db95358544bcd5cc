package io.quorate.control.act.recovery.run.failover;

import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Set;

/**
 * Computes how long a failover waits in case the primary's data center is isolated. The wait gives a Quorate node in
 * that data center time to set the old primary read-only ({@code FenceIsolatedPrimary}).
 */
final class IsolationWait {
    /**
     * The time that an isolated node needs to fence the primary: two pings of a second each, the fencing itself, and a
     * margin.
     */
    private static final Duration FENCING_TIME = Duration.ofSeconds(5);

    private IsolationWait() {}

    /**
     * How long to wait, counted from the start of the recovery, because any isolation began before then. Zero if
     * {@code FenceIsolatedPrimary} is off or the data center is not isolated.
     *
     * @param respondingReplicas replicas that answered during the recovery; an answer from the primary's data center
     *     shows that the data center is not isolated
     */
    static Duration of(Values settings, Topology topology, InstanceKey primary, Set<InstanceKey> respondingReplicas) {
        String dataCenter = dataCenter(topology, primary);
        if (!settings.get(RecoveryKeys.FENCE_ISOLATED_PRIMARY)
                || (!dataCenter.isEmpty()
                        && respondingReplicas.stream()
                                .anyMatch(
                                        replica -> dataCenter(topology, replica).equals(dataCenter)))) {
            return Duration.ZERO;
        }
        // A node notices the loss of quorum within two election timeouts.
        return settings.duration(RaftKeys.RAFT_ELECTION_TIMEOUT_MILLIS)
                .multipliedBy(2)
                .plus(FENCING_TIME);
    }

    private static String dataCenter(Topology topology, InstanceKey server) {
        return topology.member(server)
                .map(member -> member.location().dataCenter())
                .orElse("");
    }
}
