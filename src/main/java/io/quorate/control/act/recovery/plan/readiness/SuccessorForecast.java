package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.InFlightRisk;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.relocation.GroupMemberPlanner;
import io.quorate.control.act.recovery.plan.relocation.IntermediatePlanner;
import io.quorate.control.act.recovery.plan.relocation.RelocationPlanner;
import io.quorate.control.act.recovery.plan.relocation.RelocationState;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which server would replace a failed server, and how.
 *
 * @param check whether any server can take over ({@link Gate#SUCCESSOR})
 * @param successor the new primary, or the new source of most replicas; empty if there is none
 * @param candidates the verdict on each replica, best first; empty if the recovery promotes no server
 * @param losses descriptions of the transactions that are known to be lost, one sentence each
 * @param lostReplicas replicas that could not be repointed, each with the reason
 * @param preview the steps; empty if there would be none
 * @param inFlightRisk how the outcome could differ depending on which replica receives the last transactions;
 *     {@code NONE} once the primary has really failed
 */
public record SuccessorForecast(
        Check check,
        Optional<InstanceKey> successor,
        List<CandidateVerdict> candidates,
        List<String> losses,
        Map<InstanceKey, String> lostReplicas,
        Optional<RecoveryPreview> preview,
        InFlightRisk inFlightRisk) {

    public SuccessorForecast {
        candidates = List.copyOf(candidates);
        losses = List.copyOf(losses);
        lostReplicas = new TreeMap<>(lostReplicas);
    }

    /**
     * Runs the planner for the given kind of recovery.
     *
     * @param failure must hold the topology from which the diagnosis was made
     * @param recoveries the whole recovery history
     */
    static SuccessorForecast of(
            RecoveryKind kind,
            PrimaryFailure failure,
            RecoveryPolicy policy,
            List<RecoveryRecord> recoveries,
            Instant now) {
        return switch (kind) {
            case PRIMARY -> ofPrimary(failure, policy);
            case CO_PRIMARY -> ofPrimary(failure.asCoPrimaryFailure(policy, recoveries), policy);
            case INTERMEDIATE_SOURCE -> ofSource(failure, new IntermediatePlanner(), policy, now);
            case GROUP_MEMBER -> ofSource(failure, new GroupMemberPlanner(), policy, now);
            case SEMI_SYNC, WRITABILITY, TAKEOVER -> none("this kind of recovery replaces no server");
        };
    }

    static SuccessorForecast none(String reason) {
        return new SuccessorForecast(
                Check.notReached(Gate.SUCCESSOR, reason),
                Optional.empty(),
                List.of(),
                List.of(),
                Map.of(),
                Optional.empty(),
                InFlightRisk.NONE);
    }

    private static SuccessorForecast ofPrimary(PrimaryFailure failure, RecoveryPolicy policy) {
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(policy);
        return planner.preview(failure)
                .fold(plan -> ofPlan(plan, failure, policy), refusal -> ofRefusal(refusal, failure, policy));
    }

    private static SuccessorForecast ofPlan(RecoveryPlan plan, PrimaryFailure failure, RecoveryPolicy policy) {
        boolean isSimulated = failure.reprobedPositions().isEmpty();
        InFlightRisk inFlightRisk = isSimulated ? InFlightRisk.of(failure, policy) : InFlightRisk.NONE;
        return new SuccessorForecast(
                isSimulated
                        ? SuccessorCheck.forSimulatedFailure(plan, inFlightRisk, failure.topology(), policy)
                        : SuccessorCheck.passed(plan),
                Optional.of(plan.successor()),
                plan.verdicts(),
                plan.lossDescriptions(),
                plan.lostReplicas(),
                Optional.of(RecoveryPreview.of(failure, plan, new DeadPrimaryPlanner(policy), Plan.EMPTY)),
                inFlightRisk);
    }

    private static SuccessorForecast ofRefusal(Refusal refusal, PrimaryFailure failure, RecoveryPolicy policy) {
        return new SuccessorForecast(
                SuccessorCheck.refused(refusal, failure, policy),
                Optional.empty(),
                refusal.verdicts(),
                List.of(),
                Map.of(),
                Optional.empty(),
                InFlightRisk.NONE);
    }

    private static SuccessorForecast ofSource(
            PrimaryFailure failure, RelocationPlanner planner, RecoveryPolicy policy, Instant now) {
        RelocationState relocationState = new RelocationState(
                failure.topology(),
                failure.failed(),
                Set.of(),
                policy.otherFailures().operationPolicy(),
                policy.lostServers(),
                policy.constraints().lastResort(),
                now);
        RecoveryPreview preview = RecoveryPreview.of(relocationState, planner);
        Map<InstanceKey, String> lostReplicas = preview.prediction().skipped();
        Optional<InstanceKey> firstTarget =
                planner.next(relocationState, List.of()).map(round -> round.target());
        return new SuccessorForecast(
                firstTarget
                        .map(key -> Check.pass(
                                Gate.SUCCESSOR, key + " can become the new source of the failed server's replicas", ""))
                        .orElseGet(() -> Check.fail(
                                Gate.SUCCESSOR,
                                "no replica of " + failure.failed() + " can be moved",
                                "",
                                "fix the problem that is listed for each replica")),
                firstTarget,
                List.of(),
                List.of(),
                lostReplicas,
                Optional.of(preview).filter(s -> !s.plan().isEmpty()),
                InFlightRisk.NONE);
    }
}
