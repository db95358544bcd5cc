package io.quorate.recovery.plan.relocation;

import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.recovery.plan.IncompleteData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The other replicas of a dead server's source that are fit to take its replicas, best first: those with the promotion
 * rule {@code must} or {@code prefer}, then those that have most replicas already, then by name.
 *
 * @param near in the dead server's data center
 * @param far elsewhere
 * @param unfit the others, each with the reason
 */
record Siblings(List<InstanceKey> near, List<InstanceKey> far, Map<InstanceKey, String> unfit) {

    static Siblings of(Stranded left) {
        Optional<Member> failed = left.topology().member(left.failed());
        List<Member> fit = new ArrayList<>();
        Map<InstanceKey, String> unfit = new TreeMap<>();
        for (Member sibling : siblings(left)) {
            reasonAgainst(sibling, failed, left)
                    .ifPresentOrElse(why -> unfit.put(sibling.key(), why), () -> fit.add(sibling));
        }
        fit.sort(bestFirst(left));
        String here = failed.map(m -> m.place().dataCenter()).orElse("");
        return new Siblings(
                keys(fit, m -> m.place().dataCenter().equals(here)),
                keys(fit, m -> !m.place().dataCenter().equals(here)),
                unfit);
    }

    private static List<Member> siblings(Stranded left) {
        return left
                .topology()
                .sourceOf(left.failed())
                .map(source -> left.topology().replicasOf(source.key()))
                .orElse(List.of())
                .stream()
                .filter(m -> !m.key().equals(left.failed()))
                .toList();
    }

    private static List<InstanceKey> keys(List<Member> members, Predicate<Member> wanted) {
        return members.stream().filter(wanted).map(Member::key).toList();
    }

    private static Comparator<Member> bestFirst(Stranded left) {
        return Comparator.comparing((Member m) -> m.promotionRule().compareTo(PromotionRule.PREFER) > 0)
                .thenComparing(m -> -left.topology().replicasOf(m.key()).size())
                .thenComparing(Member::key);
    }

    private static Optional<String> reasonAgainst(Member sibling, Optional<Member> failed, Stranded left) {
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
        if (left.policy().mayNotLead().test(sibling.key())) {
            return Optional.of("it matches PromotionIgnoreHostnameFilters");
        }
        if (sibling.isSetAsideAt(left.now()) || sibling.annotations().isInMaintenanceAt(left.now())) {
            return Optional.of("it is downtimed or in maintenance");
        }
        return reasonAgainst(sibling, instance.get(), failed.flatMap(Member::instance), left)
                .or(() -> flaw(sibling, failed, left));
    }

    /** Replicas inherit the errant transactions and the missing rows of their new source. */
    private static Optional<String> flaw(Member sibling, Optional<Member> failed, Stranded left) {
        if (left.lastResort().isPrevented()
                && sibling.instance()
                        .flatMap(server -> server.gtid().errant())
                        .filter(errant -> !errant.isEmpty())
                        .isPresent()) {
            return Optional.of("it has errant transactions (PreventLastResortPromotion)");
        }
        return left.topology()
                .sourceOf(left.failed())
                .filter(source -> !left.lastResort().allowsFiltered())
                .filter(source -> failed.flatMap(old -> IncompleteData.of(old, source, left.topology()))
                        .isEmpty())
                .flatMap(source -> IncompleteData.of(sibling, source, left.topology()));
    }

    private static Optional<String> reasonAgainst(
            Member sibling, Instance instance, Optional<Instance> failed, Stranded left) {
        if (!instance.binaryLog().canFeedReplicas()) {
            return Optional.of("it does not log replicated transactions");
        }
        if (!sibling.isReplicating()) {
            return Optional.of("it does not replicate");
        }
        if (!instance.hindrances().appliersWaitFor().isEmpty()) {
            return Optional.of(Blockage.APPLIER_WAITING.describe());
        }
        if (!sibling.lagsAtMost(left.policy().thresholds().maintenanceLag())) {
            return Optional.of("its lag is too high or unknown (ReasonableMaintenanceReplicationLagSeconds)");
        }
        boolean isOfTheSameKind = failed.map(
                        f -> f.isBinlogServer() == instance.isBinlogServer() && isFiltered(f) == isFiltered(instance))
                .orElse(true);
        return isOfTheSameKind ? Optional.empty() : Optional.of("its replication filters or server type differ");
    }

    private static boolean isFiltered(Instance instance) {
        return instance.channels().stream().anyMatch(c -> c.isFiltered());
    }

    String unfitInWords() {
        return unfit.isEmpty()
                ? ""
                : unfit.entrySet().stream()
                        .map(e -> e.getKey() + ": " + e.getValue())
                        .collect(Collectors.joining("; ", " (", ")"));
    }
}
