package io.quorate.control.act.operations.plan.server;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ranks a primary's replicas for semi-sync, and decides on which replicas to enable or disable it, so that the primary
 * has as many semi-sync replicas as it waits for.
 *
 * @param eligible the replicas with a semi-sync priority above 0, ordered by descending priority, then promotion rule,
 *     then name
 * @param asynchronous the replicas with priority 0, which should never acknowledge
 */
public record SemiSyncBalance(List<RankedReplica> eligible, List<RankedReplica> asynchronous) {

    /**
     * A running replica.
     *
     * @param isSemiSyncEnabled whether replica-side semi-sync is enabled
     */
    public record RankedReplica(InstanceKey key, boolean isSemiSyncEnabled, int priority, PromotionRule rule) {}

    /** Enables or disables replica-side semi-sync on one server. */
    public record SemiSyncChange(InstanceKey key, boolean enable) {}

    private static final Comparator<RankedReplica> BEST_FIRST = Comparator.comparingInt(
                    (RankedReplica c) -> -c.priority())
            .thenComparing(RankedReplica::rule)
            .thenComparing(c -> c.key().toString());

    public SemiSyncBalance {
        eligible = List.copyOf(eligible);
        asynchronous = List.copyOf(asynchronous);
    }

    /** Whether a replica acknowledges if the number of semi-sync replicas is not limited. */
    public static boolean shouldAcknowledge(SemiSync replica, PromotionRule rule) {
        return replica.isAvailable() && replica.priority() > 0 && rule != PromotionRule.MUST_NOT;
    }

    /** The candidates may be in any order. */
    public static SemiSyncBalance of(Collection<RankedReplica> candidates) {
        List<RankedReplica> sorted = candidates.stream().sorted(BEST_FIRST).toList();
        return new SemiSyncBalance(
                sorted.stream().filter(c -> c.priority() > 0).toList(),
                sorted.stream().filter(c -> c.priority() <= 0).toList());
    }

    /**
     * Ignores replicas that are unreachable or not replicating, because they cannot acknowledge.
     *
     * @param startingReplica a replica that is about to start and therefore counts as replicating
     */
    public static SemiSyncBalance of(Collection<Member> replicas, InstanceKey startingReplica) {
        return of(replicas.stream()
                .filter(Member::isLastCheckValid)
                .filter(member -> member.key().equals(startingReplica) || member.isReplicating())
                .flatMap(member -> candidate(member).stream())
                .toList());
    }

    private static Optional<RankedReplica> candidate(Member member) {
        return member.instance()
                .map(Instance::semiSync)
                .map(semiSync -> new RankedReplica(
                        member.key(), semiSync.replicaEnabled(), semiSync.priority(), member.promotionRule()));
    }

    /**
     * Returns the changes that enable semi-sync on the best {@code requiredReplicas} replicas and disable it on all
     * others. Changes that enable it come first. If too few replicas are eligible, replicas without a priority keep
     * their setting as far as commits need them.
     */
    public List<SemiSyncChange> changesToEnableExactly(int requiredReplicas) {
        List<RankedReplica> wanted = Stream.concat(
                        eligible.stream(), asynchronous.stream().filter(RankedReplica::isSemiSyncEnabled))
                .limit(requiredReplicas)
                .toList();
        return Stream.concat(eligible.stream(), asynchronous.stream())
                .filter(candidate -> candidate.isSemiSyncEnabled() != wanted.contains(candidate))
                .sorted(Comparator.comparing(RankedReplica::isSemiSyncEnabled))
                .map(candidate -> new SemiSyncChange(candidate.key(), !candidate.isSemiSyncEnabled()))
                .toList();
    }

    /**
     * Returns how many semi-sync replicas the primary has. The primary keeps counting a replica for some time after
     * that replica has died. If commits are waiting for an acknowledgement, the result is therefore capped at the
     * number of semi-sync replicas that probes found running.
     */
    public int countSemiSyncReplicas(SemiSync primary) {
        if (primary.waitingCommits() == 0) {
            return primary.sourceClients();
        }
        long probedCount = Stream.concat(eligible.stream(), asynchronous.stream())
                .filter(RankedReplica::isSemiSyncEnabled)
                .count();
        return (int) Math.min(primary.sourceClients(), probedCount);
    }

    /** Returns the changes that enable semi-sync on enough additional replicas to reach {@code requiredReplicas}. */
    public List<SemiSyncChange> changesToEnableAtLeast(int requiredReplicas, int connectedReplicas) {
        int missing = Math.max(0, requiredReplicas - connectedReplicas);
        return eligible.stream()
                .filter(candidate -> !candidate.isSemiSyncEnabled())
                .limit(missing)
                .map(candidate -> new SemiSyncChange(candidate.key(), true))
                .toList();
    }
}
