package io.quorate.control.act.operations.plan;

import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The configured rule for how many replicas acknowledge a primary's commits, unless a durability is declared. */
public enum SemiSyncRule {
    /** All replicas whose semi-sync priority is above 0. */
    ALL,
    /** Exactly as many replicas as the primary waits for ({@code EnforceExactSemiSyncReplicas}). */
    EXACT,
    /** At least as many replicas as the primary waits for ({@code RecoverLockedSemiSyncMaster}). */
    AT_LEAST;

    /** Whether a replica acknowledges under {@link #ALL}. */
    public static boolean shouldAcknowledge(SemiSync replica, PromotionRule rule) {
        return replica.isAvailable() && replica.priority() > 0 && rule != PromotionRule.MUST_NOT;
    }

    /**
     * The replicas that give the source its acknowledgements, best first. A replica without a priority is never added,
     * but keeps its setting as far as commits need it. Only {@link #EXACT} leaves out a semi-sync replica.
     *
     * @param running the source's direct replicas that replicate, or are about to
     */
    public List<InstanceKey> choose(List<Member> running, SemiSync source) {
        List<Member> ranked = running.stream()
                .filter(replica -> semiSync(replica).priority() > 0 || isEnabled(replica))
                .sorted(Comparator.comparingInt(
                                (Member replica) -> -semiSync(replica).priority())
                        .thenComparing(Member::promotionRule)
                        .thenComparing(replica -> replica.key().toString()))
                .toList();
        if (this == EXACT) {
            return ranked.stream()
                    .limit(source.waitForReplicas())
                    .map(Member::key)
                    .toList();
        }
        List<Member> enabled = ranked.stream().filter(SemiSyncRule::isEnabled).toList();
        // The source keeps counting a dead replica for some time, so waiting commits refute its count.
        int connected = source.waitingCommits() == 0
                ? source.sourceClients()
                : Math.min(source.sourceClients(), enabled.size());
        Stream<Member> added = ranked.stream()
                .filter(replica -> !isEnabled(replica))
                .limit(Math.max(0, source.waitForReplicas() - connected));
        return Stream.concat(enabled.stream(), added).map(Member::key).toList();
    }

    private static boolean isEnabled(Member replica) {
        return semiSync(replica).replicaEnabled();
    }
}
