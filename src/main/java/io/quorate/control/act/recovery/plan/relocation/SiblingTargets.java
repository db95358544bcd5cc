package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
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
            mayTakeReplicas(sibling, failedServer, state)
                    .objection()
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
                .thenComparingInt(m -> -state.topology().replicasOf(m.key()).size())
                .thenComparing(Member::key);
    }

    private static Verdict mayTakeReplicas(Member sibling, Optional<Member> failedServer, RelocationState state) {
        Topology topology = state.topology();
        Member source = topology.sourceOf(state.failed()).orElseThrow();
        ServerVerdict verdict = ServerVerdict.of(sibling, topology, state.now())
                .withPrimary(source)
                .withIgnoredHosts(state.policy().isExcludedFromPromotion())
                .withMaxLag(state.policy().thresholds().maintenanceLag());
        // The replicas would lack the rows that the sibling lacks, but they may already lack rows.
        boolean toleratesFilters = state.lastResort().allowsFilteredReplicas()
                || failedServer
                        .flatMap(failed -> IncompleteData.describeMissingRows(failed, source, topology))
                        .isPresent();
        boolean toleratesGaps = toleratesFilters || IncompleteData.isIntermediateWithPermanentGap(source, topology);
        return Verdict.all(verdict.obstacles(Use.SOURCE).stream()
                        .filter(reason ->
                                !(toleratesFilters && reason.condition().isFilter()))
                        .filter(reason -> !(toleratesGaps && reason.condition() == Condition.GAP))
                        .map(reason -> Verdict.refused(reason.text())))
                .and(() -> failedServer
                        .flatMap(Member::instance)
                        .map(failed -> Verdict.refusedIf(
                                !isAlike(failed, sibling.instance().orElseThrow()),
                                "its replication filters or server type differ from the failed server's"))
                        .orElseGet(() -> Verdict.unknown(
                                "it cannot be compared with the failed server, which has never been probed")))
                .and(() -> Verdict.refusedIf(
                        state.lastResort().isPromotionPrevented() && verdict.has(Condition.ERRANT_TRANSACTIONS),
                        "it has errant transactions (PreventLastResortPromotion)"));
    }

    private static boolean isAlike(Instance failed, Instance sibling) {
        return failed.isBinlogServer() == sibling.isBinlogServer() && isFiltered(failed) == isFiltered(sibling);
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
