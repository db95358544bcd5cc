package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a failover must know about the takeovers that ended after the failed primary's last probe.
 *
 * @param demotedPrimaries that probe lacks their last commits, which must not be taken for errant transactions
 * @param unmovedReplicas replicas that still wait for their move below the failed primary, and so have acknowledged
 *     none of its commits
 */
public record RecentTakeovers(Set<InstanceKey> demotedPrimaries, Set<InstanceKey> unmovedReplicas) {

    static final RecentTakeovers NONE = new RecentTakeovers(Set.of(), Set.of());

    static RecentTakeovers of(
            Topology topology,
            Member failed,
            List<RecoveryRecord> recoveries,
            Map<InstanceKey, ServerStatus> statuses) {
        Instant probedAt = failed.observation().lastSeen().orElse(Instant.MIN);
        Set<InstanceKey> demoted = recoveries.stream()
                .filter(recovery -> recovery.isPlanned()
                        && recovery.intent().isPresent()
                        && recovery.ended().filter(probedAt::isBefore).isPresent())
                .filter(takeover -> topology.member(takeover.failure().key())
                        .or(() -> takeover.successor().flatMap(topology::member))
                        .isPresent())
                .map(takeover -> takeover.failure().key())
                .filter(key -> !key.equals(failed.key()))
                .collect(Collectors.toUnmodifiableSet());
        Instant failedAt = failed.observation().failingSince().orElse(Instant.MAX);
        Set<InstanceKey> unmoved = topology.members().stream()
                .filter(replica -> replica.isLastCheckValid()
                        && replica.observation()
                                .lastSeen()
                                .filter(failedAt::isBefore)
                                .isPresent())
                .filter(replica -> Optional.ofNullable(statuses.get(replica.key()))
                        .filter(status -> status.state() == ServerStatus.State.REPOINT_PENDING
                                && demoted.contains(status.failed())
                                && replica.observation().upstream().equals(Optional.of(status.failed())))
                        .isPresent())
                .map(Member::key)
                .collect(Collectors.toUnmodifiableSet());
        return new RecentTakeovers(demoted, unmoved);
    }
}
