package io.quorate.control.observe.readmodel;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects the few replicas whose lag an online schema change should monitor: the intermediate sources with most
 * replicas and some of those replicas, third-level replicas, and leaves directly below the primary. The selection
 * matches orchestrator's.
 */
public final class ControlReplicas {

    private static final int MAX_PER_CATEGORY = 2;

    private final Topology topology;
    private final Predicate<InstanceKey> isExcluded;
    private final Comparator<Member> mostReplicasFirst;

    /**
     * Selects from the given topology.
     *
     * @param isExcluded matches servers that must not be selected
     */
    public ControlReplicas(Topology topology, Predicate<InstanceKey> isExcluded) {
        this.topology = topology;
        this.isExcluded = isExcluded;
        this.mostReplicasFirst =
                Comparator.comparingInt((Member m) -> -replicas(m).size()).thenComparing(Member::key);
    }

    /**
     * At most two from each category, in this order: intermediate sources, their replicas, third-level replicas,
     * first-level leaves.
     */
    public List<Member> selectedReplicas() {
        List<Member> intermediateSources = eligibleWithMostReplicas(
                membersAtDepth(1, member -> !replicas(member).isEmpty()), MAX_PER_CATEGORY);
        List<Member> selectedReplicas = new ArrayList<>(intermediateSources);
        int replicasPerSource = intermediateSources.size() == 1 ? MAX_PER_CATEGORY : 1;
        intermediateSources.forEach(
                source -> selectedReplicas.addAll(eligibleWithMostReplicas(replicas(source), replicasPerSource)));
        selectedReplicas.addAll(eligibleWithMostReplicas(membersAtDepth(3, member -> true), MAX_PER_CATEGORY));
        selectedReplicas.addAll(eligibleWithMostReplicas(
                membersAtDepth(1, member -> replicas(member).isEmpty()), MAX_PER_CATEGORY));
        return selectedReplicas.stream().distinct().toList();
    }

    /** Replicas from which an online schema change tool can read row events, those with the fewest replicas first. */
    public List<Member> rowLoggingReplicas() {
        return topology.members().stream()
                .filter(member -> member.depth() > 0 && isEligible(member))
                .filter(member ->
                        member.instance().map(ControlReplicas::logsRows).orElse(false))
                .sorted(Comparator.comparingInt((Member m) -> replicas(m).size())
                        .thenComparing(Member::key))
                .toList();
    }

    private static boolean logsRows(Instance instance) {
        return instance.binaryLog().canBeIntermediateSource()
                && instance.binaryLog().format().equals("ROW");
    }

    private List<Member> replicas(Member member) {
        return topology.replicasOf(member.key());
    }

    private List<Member> membersAtDepth(int depth, Predicate<Member> filter) {
        return topology.members().stream()
                .filter(member -> member.depth() == depth)
                .filter(filter)
                .toList();
    }

    private List<Member> eligibleWithMostReplicas(List<Member> members, int limit) {
        return members.stream()
                .filter(this::isEligible)
                .sorted(mostReplicasFirst)
                .limit(limit)
                .toList();
    }

    private boolean isEligible(Member member) {
        return member.isLastCheckValid()
                && !member.instance().map(Instance::isBinlogServer).orElse(true)
                && !isExcluded.test(member.key());
    }
}
