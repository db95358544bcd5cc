package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Finds the replicas that were down or elsewhere at their last probe, and may since have received the primary's last commits. */
final class ReturnedReplicas {

    /** A server that is still down refuses the connection at once. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** The end of a recovery requests a probe of each server, which takes less than this. */
    private static final Duration PROBE_DELAY = Duration.ofSeconds(10);

    private ReturnedReplicas() {}

    /** Returns the topology with new probes of those that answer. */
    static Topology probe(RecoveryContext context, Topology topology, InstanceKey failedPrimary) {
        Topology probed = StalledAcknowledgers.probeHidden(context, topology, failedPrimary);
        return withMoved(context, withRestarted(context, probed, failedPrimary), failedPrimary);
    }

    /** The diagnosis of a new primary can come before the first probe of a replica that its promotion has moved. */
    private static Topology withMoved(RecoveryContext context, Topology topology, InstanceKey failedPrimary) {
        List<InstanceKey> unseen = context.state().recoveries().involving(failedPrimary).stream()
                .filter(promotion -> promotion.kind().replacesPrimary()
                        && promotion.successor().equals(Optional.of(failedPrimary)))
                .filter(promotion -> promotion
                        .ended()
                        .filter(context.startedAt().minus(PROBE_DELAY)::isBefore)
                        .isPresent())
                .flatMap(promotion -> promotion.intent().stream())
                .flatMap(intent -> intent.stoppedReplicas().stream())
                .filter(key ->
                        !key.equals(failedPrimary) && topology.member(key).isEmpty())
                .distinct()
                .toList();
        if (unseen.isEmpty()) {
            return topology;
        }
        List<InstanceKey> moved = context.probes().probeAll(unseen, PROBE_TIMEOUT).values().stream()
                .filter(server -> server.upstream().equals(Optional.of(failedPrimary)))
                .map(Instance::key)
                .toList();
        return moved.isEmpty() ? topology : context.probes().refreshWith(topology, moved, PROBE_TIMEOUT);
    }

    private static Topology withRestarted(RecoveryContext context, Topology topology, InstanceKey failedPrimary) {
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
