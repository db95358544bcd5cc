package io.quorate.control.act.recovery.plan;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord.Loss;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The successor of a failed primary, and the steps of the failover. If {@code catchUp}, {@code promotion} or
 * {@code makeWritable} fails, no server counts as promoted.
 *
 * @param catchUp lets the successor execute all transactions that it can get; until the catch-up ends, the failover can
 *     be abandoned by restarting the stopped replicas
 * @param promotion disconnects the successor from its source permanently
 * @param makeWritable empty if the policy leaves that step to hooks or other tools
 * @param repointing points the other replicas at the successor
 * @param fencing fences the failed primary, best effort: before {@code makeWritable} if that server is reachable,
 *     otherwise in the background
 * @param lostReplicas replicas that cannot be repointed, each with the reason
 * @param lossByReplica describes the transactions that the successor does not get from each reachable replica
 * @param loss the transactions that only the failed primary has; empty if none are known
 * @param method orchestrator's name for the way replicas were compared and repointed, such as
 *     {@code MasterRecoveryGTID}
 * @param semiSyncRoles empty unless the durability policy manages semi-sync
 * @param acceptedRisk why a lossless cluster may lose acknowledged commits, which an operator has accepted in the
 *     policy or by naming the successor
 */
public record RecoveryPlan(
        InstanceKey failed,
        InstanceKey successor,
        Plan catchUp,
        Plan promotion,
        Plan makeWritable,
        Plan repointing,
        Plan fencing,
        SortedMap<InstanceKey, String> lostReplicas,
        Map<InstanceKey, String> lossByReplica,
        Optional<Loss> loss,
        List<CandidateVerdict> verdicts,
        String method,
        Optional<SemiSyncRoles> semiSyncRoles,
        Optional<CommitRisk> acceptedRisk)
        implements PlanResult {

    public RecoveryPlan {
        lostReplicas = Collections.unmodifiableSortedMap(new TreeMap<>(lostReplicas));
        lossByReplica = Collections.unmodifiableMap(new LinkedHashMap<>(lossByReplica));
        verdicts = List.copyOf(verdicts);
    }

    /** All steps until the successor takes writes. */
    public Plan stepsUntilWritable() {
        return catchUp.then(promotion).then(makeWritable);
    }

    public List<InstanceKey> replicasAhead() {
        return List.copyOf(lossByReplica.keySet());
    }

    public boolean leavesTransactionsBehind() {
        return !lossByReplica.isEmpty();
    }

    public List<String> lossDescriptions() {
        return Stream.concat(lossByReplica.values().stream(), loss.map(lost -> lost.describe(failed)).stream())
                .toList();
    }

    /** This plan, once the successor has got more from the {@link #replicasAhead} than planned. */
    public RecoveryPlan withLossByReplica(Map<InstanceKey, String> remaining) {
        SortedMap<InstanceKey, String> unmoved = new TreeMap<>(lostReplicas);
        replicasAhead()
                .forEach(key -> unmoved.replace(key, "it was ahead of " + successor + " when the moves were planned"));
        return new RecoveryPlan(
                failed,
                successor,
                catchUp,
                promotion,
                makeWritable,
                repointing,
                fencing,
                unmoved,
                remaining,
                loss,
                verdicts,
                method,
                semiSyncRoles,
                acceptedRisk);
    }

    /** Whether the successor has replication filters, which the policy tolerates as a last resort. */
    public boolean promotesFilteredReplica() {
        return verdicts.stream()
                .anyMatch(verdict -> verdict.isChosen() && verdict.drawbacks().contains(Drawback.FILTERED));
    }

    /** The first catch-up step that waits; empty if the successor already has all transactions. */
    public Optional<Step> firstWaitStep() {
        return catchUp.stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(serverSteps -> serverSteps.steps().stream())
                .filter(step -> step instanceof Step.AwaitRelayLogsApplied
                        || step instanceof Step.AwaitExecuted
                        || step instanceof Step.RunUntil)
                .findFirst();
    }

    @Override
    public <T> T fold(Function<RecoveryPlan, T> plan, Function<Refusal, T> refusal) {
        return plan.apply(this);
    }

    /** Describes the whole plan, for a dry run. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        verdicts.forEach(v -> text.append(v.describe()).append('\n'));
        text.append(stepsUntilWritable().then(repointing));
        lostReplicas.forEach((key, reason) ->
                text.append("lost: ").append(key).append(": ").append(reason).append('\n'));
        lossDescriptions().forEach(description -> text.append(description).append('\n'));
        return text.toString();
    }
}
