package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.Gtid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Commits a replica's errant GTIDs as empty transactions on the primary, so that they are no longer errant. The data
 * that they changed remains only on the replica.
 *
 * @param limit the request is refused if there are more errant transactions than this
 */
public record InjectErrant(InstanceKey key, int limit) implements SingleServerOperation {

    public static final int DEFAULT_LIMIT = 1000;

    /** MySQL 8.3 introduced tagged GTIDs. */
    private static final int[] FIRST_VERSION_WITH_TAGS = {8, 3, 0};

    @Override
    public String name() {
        return "gtid-errant-inject-empty";
    }

    @Override
    public String describe() {
        return "commit the errant transactions of " + key + " as empty transactions on its primary";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> primary =
                knownTopology.primary().map(Member::key).stream().toList();
        return OperationScope.changing(primary).alsoProbing(ErrantTransactions.serversToProbe(knownTopology, key));
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return ErrantTransactions.of(planContext, key)
                .check(this::checkWithinLimit)
                .then(errantTransactions ->
                        primary(planContext).map(primary -> new Injection(errantTransactions, primary)))
                .check(Injection::checkPrimary)
                .plan(Injection::plan);
    }

    private Optional<Refusal> checkWithinLimit(ErrantTransactions errantTransactions) {
        long count = errantTransactions.errant().count();
        return count <= limit
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.BAD_ARGUMENT,
                        key + " has " + count + " errant transactions, more than " + limit + ": "
                                + errantTransactions.errant().toLine(),
                        "raise the limit with ?limit=" + count + " if that is what you want"));
    }

    private Checked<Instance> primary(PlanContext planContext) {
        return planContext
                .topology()
                .primary()
                .map(member -> planContext.requireReachable(member.key()))
                .orElseGet(() -> Checked.refused(Refusal.of(
                                RefusalCode.NO_SUITABLE_SERVER,
                                "The cluster of " + key + " has no primary to inject empty transactions on")
                        .because(Cause.NO_WRITABLE_PRIMARY.of())));
    }

    private record Injection(ErrantTransactions errantTransactions, Instance primary) {
        Optional<Refusal> checkPrimary() {
            if (primary.isReadOnly()) {
                return Optional.of(Refusal.of(
                                RefusalCode.WRONG_STATE, primary.key() + ", the primary of the cluster, is read-only")
                        .because(Cause.NO_WRITABLE_PRIMARY.of()));
            }
            if (!primary.gtid().mode().equals("ON") && !primary.gtid().mode().equals("ON_PERMISSIVE")) {
                return Optional.of(Refusal.of(
                                RefusalCode.NO_GTID,
                                primary.key() + " does not accept GTIDs: its gtid_mode is '"
                                        + primary.gtid().mode() + "'")
                        .because(Cause.NO_MYSQL_GTID.of(primary.key())));
            }
            boolean hasTags = errantTransactions.errant().sources().stream().anyMatch(s -> s.isTagged());
            return hasTags
                            && !primary.version()
                                    .isAtLeast(
                                            FIRST_VERSION_WITH_TAGS[0],
                                            FIRST_VERSION_WITH_TAGS[1],
                                            FIRST_VERSION_WITH_TAGS[2])
                    ? Optional.of(Refusal.of(
                            RefusalCode.NO_GTID,
                            primary.key() + " is too old for the tagged GTIDs in "
                                    + errantTransactions.errant().toLine()))
                    : Optional.empty();
        }

        PlanningResult plan() {
            List<Gtid> gtids = errantTransactions
                    .errant()
                    .toGtidList((int) errantTransactions.errant().count())
                    .orElse(List.of());
            List<Step> steps = new ArrayList<>();
            gtids.forEach(gtid -> steps.add(new BinlogStep.InjectEmpty(primary.key(), gtid)));
            PlanningResult.Ready ready = SingleServerPlans.ready(
                    "Commit " + gtids.size() + " empty transactions on " + primary.key(),
                    primary.key(),
                    steps,
                    List.of());
            return new PlanningResult.Ready(
                    ready.plan(),
                    ready.prediction()
                            .withRisks(List.of("The changes made by the errant transactions remain only on "
                                    + errantTransactions.key())));
        }
    }
}
