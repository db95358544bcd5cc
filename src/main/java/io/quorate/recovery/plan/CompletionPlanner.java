package io.quorate.recovery.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans what is left of the replacement of a dead primary when whoever began it is gone: the successor has given up its
 * source, so that nobody else may be promoted; it is made writable if it is not, and the replicas that still hang below
 * the dead primary are moved.
 *
 * <p>Pure: the same arguments give the same answer.
 */
public final class CompletionPlanner {

    private final RecoveryPolicy policy;

    public CompletionPlanner(RecoveryPolicy policy) {
        this.policy = policy;
    }

    /**
     * Whether the server has given up the dead primary and follows none of its replicas either; a co-primary, which keeps
     * its source, whether it takes writes.
     */
    public static boolean isPromoted(Instance successor, PrimaryFailure failure) {
        if (failure.isPartner(successor.key())) {
            return !successor.isReadOnly();
        }
        return successor
                .channel()
                .map(link -> !link.source().equals(failure.failed())
                        && failure.topology().member(link.source()).isEmpty())
                .orElse(true);
    }

    /**
     * The rest.
     *
     * @param successor as it is now
     * @param measurement of the replicas that are left
     * @param moved replicas that hang below the successor by now; those of them that stand still are started
     */
    public RecoveryPlan plan(
            PrimaryFailure failure, Instance successor, Measurement measurement, List<Instance> moved) {
        SortedMap<InstanceKey, String> silent = new TreeMap<>(measurement.failures());
        Orphans.unreachable(failure.topology(), failure.failed())
                .forEach(member -> silent.putIfAbsent(member.key(), "it is unreachable"));
        Contenders left = Contenders.of(failure, withoutFollowers(measurement.readings(), successor.key()));
        Optional<Reach> reached =
                left.areByLog() ? Optional.empty() : successor.gtid().executed().map(Reach.Transactions::new);
        Followers followers = new Followers(new Followers.Head(successor, reached, false), left.all(), silent, policy);
        PromotionSteps steps = new PromotionSteps(policy, failure);
        return new RecoveryPlan(
                successor.key(),
                Plan.NOTHING,
                Plan.NOTHING,
                successor.isReadOnly() ? steps.opening(successor.key()) : Plan.NOTHING,
                starting(successor.key(), moved).then(steps.following(successor, followers.movable())),
                policy.promotion().isApplied() ? steps.fencing() : Plan.NOTHING,
                followers.lost(),
                List.of(),
                left.all().stream()
                        .filter(followers::isAhead)
                        .map(Contender::key)
                        .toList(),
                Optional.empty(),
                List.of(),
                left.method());
    }

    /**
     * Who was moved already is not compared with the successor, which takes writes: it may have newer ones than that had
     * when it was asked.
     */
    private static Map<InstanceKey, Reading> withoutFollowers(
            Map<InstanceKey, Reading> readings, InstanceKey successor) {
        Map<InstanceKey, Reading> left = new TreeMap<>(readings);
        left.values()
                .removeIf(reading -> reading.channels().stream()
                        .anyMatch(channel -> channel.source().equals(successor)));
        return left;
    }

    private Plan starting(InstanceKey successor, List<Instance> moved) {
        List<Strand> strands = new ArrayList<>();
        for (Instance replica : moved) {
            replica.channel()
                    .filter(link ->
                            link.source().equals(successor) && !link.ioThread().isRunning())
                    .ifPresent(link -> strands.add(Strand.of(
                            replica.key(),
                            Strand.IfItFails.LOSE_IT,
                            Step.StartReplication.warily(replica.key(), link.name()),
                            new Step.AwaitReplicating(
                                    replica.key(), link.name(), policy.lost().followPatience()))));
        }
        return strands.isEmpty()
                ? Plan.NOTHING
                : Plan.of(new Stage("Start the replicas that were repointed and are still stopped", strands));
    }
}
