package io.quorate.control.act.recovery.plan.gate;

import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * Ends the block period of a failover once its cluster is whole and lossless again. It judges by stored records, so that the
 * answer is the same before and after the next failure, and on every node.
 *
 * @param perHour {@code DurabilityFailoversPerHour}
 * @param recoveries the recovery history of the cluster, or of the fleet
 */
public record FailoverAllowance(
        int perHour,
        Topology topology,
        List<RecoveryRecord> recoveries,
        Collection<ServerStatus> statuses,
        Instant now) {

    private static final Duration HOUR = Duration.ofHours(1);

    /** Whether the ended recovery no longer blocks the failover of this primary. */
    public boolean endsBlockOf(RecoveryRecord blocker, InstanceKey primary) {
        return perHour > 0
                && hasChangedServers(blocker)
                && topology.member(primary)
                        .filter(server -> hasServedSince(server, blocker) && isWholeAndLossless(server))
                        .isPresent()
                && recentFailovers(blocker) < perHour;
    }

    /** Otherwise a failover that keeps failing would be repeated at once. */
    private static boolean hasServedSince(Member primary, RecoveryRecord blocker) {
        return blocker.successor().filter(primary.key()::equals).isPresent()
                || blocker.ended()
                        .flatMap(end -> primary.observation().lastSeen().filter(end::isBefore))
                        .isPresent();
    }

    private boolean isWholeAndLossless(Member primary) {
        return Acknowledgers.of(primary).filter(Acknowledgers::isGuaranteed).isPresent()
                && statuses.stream()
                        .noneMatch(status ->
                                status.isUnresolved() && status.primary().equals(primary.key()));
    }

    /** A cluster is named after its primary, so its failovers are found by their servers and by its alias. */
    private long recentFailovers(RecoveryRecord blocker) {
        String alias = blocker.failure().clusterAlias();
        return recoveries.stream()
                .filter(recovery -> recovery.startedAt().isAfter(now.minus(HOUR)) && hasChangedServers(recovery))
                .filter(recovery -> topology.member(recovery.failure().key()).isPresent()
                        || (!alias.isEmpty()
                                && recovery.failure().clusterAlias().equals(alias)))
                .count();
    }

    /** Whether this is an ended failover that was more than an attempt. */
    private static boolean hasChangedServers(RecoveryRecord recovery) {
        return recovery.kind().replacesPrimary()
                && !recovery.isPlanned()
                && recovery.result()
                        .filter(result -> !result.hasChangedNothing())
                        .isPresent();
    }
}
