package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Finds the replicas that were down at their last probe, and may since have returned and received the primary's last commits. */
final class ReturnedReplicas {

    /** A server that is still down refuses the connection at once. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private ReturnedReplicas() {}

    /** Returns the topology with new probes of those that answer. */
    static Topology probe(RecoveryContext context, Topology topology, InstanceKey failedPrimary) {
        Instant failedAt = topology.member(failedPrimary)
                .flatMap(primary -> primary.observation().failingSince())
                .orElseGet(context::startedAt);
        List<InstanceKey> outdated = topology.replicasOf(failedPrimary).stream()
                .filter(replica -> wasRefusedBefore(replica, failedAt))
                .map(Member::key)
                .toList();
        if (outdated.isEmpty()) {
            return topology;
        }
        Topology probed = context.probes().refresh(topology, outdated, PROBE_TIMEOUT);
        return probed.replicasOf(failedPrimary).stream()
                        .anyMatch(replica -> outdated.contains(replica.key()) && replica.isLastCheckValid())
                ? probed
                : topology;
    }

    private static boolean wasRefusedBefore(Member replica, Instant time) {
        return !replica.isLastCheckValid()
                && replica.observation().lastChecked().filter(time::isAfter).isPresent()
                && replica.observation()
                        .failure()
                        .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                        .isPresent();
    }
}
