package io.quorate.recovery.plan.relocation;

import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The siblings of a dead server that can become the source of its replicas. They are ordered by promotion rule
 * ({@code must} and {@code prefer} first), then by number of replicas (highest first), then by name.
 *
 * @param local in the dead server's data center
 * @param remote in other data centers
 * @param ineligible the other siblings, each with the reason
 */
record SiblingTargets(List<InstanceKey> local, List<InstanceKey> remote, Map<InstanceKey, String> ineligible) {

    static SiblingTargets of(RelocationState state) {
        Optional<Member> failedServer = state.topology().member(state.failed());
        List<Member> eligible = new ArrayList<>();
        Map<InstanceKey, String> ineligible = new TreeMap<>();
        for (Member sibling : siblings(state)) {
            ineligibilityReason(sibling, failedServer, state)
                    .ifPresentOrElse(reason -> ineligible.put(sibling.key(), reason), () -> eligible.add(sibling));
        }
        eligible.sort(bestFirst(state));
        String failedDataCenter =
                failedServer.map(m -> m.location().dataCenter()).orElse("");
        return new SiblingTargets(
                keys(eligible, m -> m.location().dataCenter().equals(failedDataCenter)),
                keys(eligible, m -> !m.location().dataCenter().equals(failedDataCenter)),
                ineligible);
    }

    private static List<Member> siblings(RelocationState state) {
        return state
                .topology()
                .sourceOf(state.failed())
                .map(source -> state.topology().replicasOf(source.key()))
                .orElse(List.of())
                .stream()
                .filter(m -> !m.key().equals(state.failed()))
                .toList();
    }

    private static List<InstanceKey> keys(List<Member> members, Predicate<Member> filter) {
        return members.stream().filter(filter).map(Member::key).toList();
    }

    private static Comparator<Member> bestFirst(RelocationState state) {
        return Comparator.comparing((Member m) -> m.promotionRule().compareTo(PromotionRule.PREFER) > 0)
                .thenComparing(m -> -state.topology().replicasOf(m.key()).size())
                .thenComparing(Member::key);
    }

    private static Optional<String> ineligibilityReason(
            Member sibling, Optional<Member> failedServer, RelocationState state) {
        Optional<Instance> instance = sibling.instance().filter(i -> sibling.isLastCheckValid());
        if (instance.isEmpty()) {
            return Optional.of("it is unreachable");
        }
        if (ClusterScope.isMultiSource(instance.get())) {
            return Optional.of("it is a multi-source replica, and would pass on the transactions of its other sources");
        }
        if (sibling.promotionRule() == PromotionRule.MUST_NOT) {
            return Optional.of("its promotion rule is must_not");
        }
        if (state.policy().isExcludedFromPromotion().test(sibling.key())) {
            return Optional.of("it matches PromotionIgnoreHostnameFilters");
        }
        if (sibling.hasOwnDowntimeAt(state.now()) || sibling.annotations().isInMaintenanceAt(state.now())) {
            return Optional.of("it is downtimed or in maintenance");
        }
        return ineligibilityReason(sibling, instance.get(), failedServer.flatMap(Member::instance), state)
                .or(() -> dataProblem(sibling, failedServer, state));
    }

    /**
     * Why the sibling's data makes it unfit as a source. Replicas would inherit its errant transactions and would lack
     * the rows that it lacks.
     */
    private static Optional<String> dataProblem(Member sibling, Optional<Member> failedServer, RelocationState state) {
        if (state.lastResort().isPromotionPrevented()
                && sibling.instance()
                        .flatMap(server -> server.gtid().errant())
                        .filter(errant -> !errant.isEmpty())
                        .isPresent()) {
            return Optional.of("it has errant transactions (PreventLastResortPromotion)");
        }
        return state.topology()
                .sourceOf(state.failed())
                .filter(source -> !state.lastResort().allowsFilteredReplicas())
                .filter(source -> failedServer
                        .flatMap(failedMember ->
                                IncompleteData.describeMissingRows(failedMember, source, state.topology()))
                        .isEmpty())
                .flatMap(source -> IncompleteData.describeMissingRows(sibling, source, state.topology()));
    }

    private static Optional<String> ineligibilityReason(
            Member sibling, Instance instance, Optional<Instance> failedServer, RelocationState state) {
        if (!instance.binaryLog().canBeIntermediateSource()) {
            return Optional.of("it does not log replicated transactions");
        }
        if (!sibling.isReplicating()) {
            return Optional.of("it does not replicate");
        }
        if (!instance.impairments().applierWaitState().isEmpty()) {
            return Optional.of(Blockage.APPLIER_WAITING.describe());
        }
        if (!sibling.isLagWithin(state.policy().thresholds().maintenanceLag())) {
            return Optional.of("its lag is too high or unknown (ReasonableMaintenanceReplicationLagSeconds)");
        }
        boolean matchesFailedServer = failedServer
                .map(failedInstance -> failedInstance.isBinlogServer() == instance.isBinlogServer()
                        && isFiltered(failedInstance) == isFiltered(instance))
                .orElse(true);
        return matchesFailedServer
                ? Optional.empty()
                : Optional.of("its replication filters or server type differ from the failed server's");
    }

    private static boolean isFiltered(Instance instance) {
        return instance.channels().stream().anyMatch(c -> c.isFiltered());
    }

    String describeIneligible() {
        return ineligible.isEmpty()
                ? ""
                : ineligible.entrySet().stream()
                        .map(e -> e.getKey() + ": " + e.getValue())
                        .collect(Collectors.joining("; ", " (", ")"));
    }
}
