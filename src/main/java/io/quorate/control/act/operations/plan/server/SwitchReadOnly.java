package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes a server read-only or writable. On a server with a semi-sync priority, source-side semi-sync is enabled before
 * the server becomes writable and disabled after it becomes read-only, so that every write is replicated
 * semi-synchronously. When a restarted primary is made writable, its earlier settings are restored
 * ({@link RoleRestoration}).
 */
public record SwitchReadOnly(InstanceKey key, boolean readOnly) implements SingleServerOperation {

    @Override
    public String name() {
        return "read-only";
    }

    @Override
    public String describe() {
        return "make " + key + (readOnly ? " read-only" : " writable");
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public boolean isOrderToMakeWritable() {
        return !readOnly;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        // Group Replication keeps its secondaries read-only. A writable secondary could get rows that no other member
        // has.
        return planContext
                .requireReachable(key)
                .check(instance -> readOnly ? Optional.empty() : Replica.checkNotGroupSecondary(instance))
                .plan(instance -> change(instance, planContext));
    }

    private PlanningResult change(Instance instance, PlanContext planContext) {
        Step change = new Step.SetReadOnly(
                key, readOnly, readOnly && planContext.policy().useSuperReadOnly(), Step.STATEMENT_TIMEOUT);
        RoleRestoration restoration = readOnly ? RoleRestoration.NONE : RoleRestoration.of(instance, planContext);
        List<Step> steps = new ArrayList<>(restoration.semiSyncSteps());
        steps.add(change);
        if (restoration.semiSyncSteps().isEmpty()
                && planContext.member(key).flatMap(Acknowledgers::of).isEmpty()
                && instance.semiSync().isAvailable()
                && instance.semiSync().priority() > 0) {
            Step semiSync = new Step.SetSemiSync(key, Side.SOURCE, !readOnly);
            steps.add(readOnly ? 1 : 0, semiSync);
        }
        PlanningResult.Ready ready =
                SingleServerPlans.ready("Make " + key + (readOnly ? " read-only" : " writable"), key, steps, List.of());
        List<Stage> stages = new ArrayList<>(ready.plan().stages());
        stages.addAll(restoration.scheduledEventsPlan().stages());
        List<String> risks = new ArrayList<>(
                readOnly ? risksOfReadOnly(instance, planContext) : risksOfWritable(instance, planContext));
        if (!restoration.semiSyncSteps().isEmpty()) {
            risks.add(
                    "semi-sync is restored as it was before the restart, so commits wait for replicas; remove the tag "
                            + PrimaryRole.TAG + " first to prevent that");
        }
        return SingleServerPlans.withRisks(new PlanningResult.Ready(new Plan(stages), ready.prediction()), risks);
    }

    private List<String> risksOfReadOnly(Instance instance, PlanContext planContext) {
        return !instance.isReadOnly() && otherWritableServers(planContext).isEmpty()
                ? List.of("no other server of the cluster is writable: writes will be unavailable")
                : List.of();
    }

    private List<InstanceKey> otherWritableServers(PlanContext planContext) {
        return planContext.topology().members().stream()
                .filter(member -> !member.key().equals(key))
                .filter(member -> member.instance().map(i -> !i.isReadOnly()).orElse(false))
                .map(Member::key)
                .toList();
    }

    private List<String> risksOfWritable(Instance instance, PlanContext planContext) {
        List<String> risks = new ArrayList<>();
        instance.channel()
                .ifPresent(channel -> risks.add(
                        key + " replicates from " + channel.source() + ": writes to it become errant transactions"));
        otherWritableServers(planContext).forEach(other -> risks.add(other + " is writable too"));
        return risks;
    }
}
