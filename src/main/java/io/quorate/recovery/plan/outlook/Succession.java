package io.quorate.recovery.plan.outlook;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.plan.Plan;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.DeadPrimaryPlanner;
import io.quorate.recovery.plan.InFlightRisk;
import io.quorate.recovery.plan.PrimaryFailure;
import io.quorate.recovery.plan.RecoveryPlan;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.Refusal;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import io.quorate.recovery.plan.relocation.GroupMemberPlanner;
import io.quorate.recovery.plan.relocation.IntermediatePlanner;
import io.quorate.recovery.plan.relocation.RelocationPlanner;
import io.quorate.recovery.plan.relocation.Stranded;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Who takes the place of a server, and how.
 *
 * @param check whether anybody can
 * @param successor the new primary, or the new source of most replicas; empty when nobody can be
 * @param candidates what was thought of each replica, best first; empty where none is promoted
 * @param losses transactions that are known to stay behind, a sentence each
 * @param left replicas that could not follow, each with the reason
 * @param script what would be done; empty when nothing would
 * @param inFlight what transactions in flight could change; none once the primary has failed
 */
public record Succession(
        Check check,
        Optional<InstanceKey> successor,
        List<CandidateVerdict> candidates,
        List<String> losses,
        Map<InstanceKey, String> left,
        Optional<Script> script,
        InFlightRisk inFlight) {

    public Succession {
        candidates = List.copyOf(candidates);
        losses = List.copyOf(losses);
        left = new TreeMap<>(left);
    }

    /**
     * @param failure its topology is the one that the diagnosis was made from
     * @param recoveries all that are remembered
     */
    static Succession of(
            RecoveryKind kind,
            PrimaryFailure failure,
            RecoveryPolicy policy,
            List<RecoveryRecord> recoveries,
            Instant now) {
        return switch (kind) {
            case PRIMARY -> ofHead(failure, policy);
            case CO_PRIMARY -> ofHead(failure.ofCoPrimary(policy, recoveries), policy);
            case INTERMEDIATE_SOURCE -> ofSource(failure, new IntermediatePlanner(), policy, now);
            case GROUP_MEMBER -> ofSource(failure, new GroupMemberPlanner(), policy, now);
            case SEMI_SYNC, WRITABILITY, TAKEOVER -> nobody("it is not replaced");
        };
    }

    static Succession nobody(String why) {
        return new Succession(
                Check.notReached(Gate.SUCCESSOR, why),
                Optional.empty(),
                List.of(),
                List.of(),
                Map.of(),
                Optional.empty(),
                InFlightRisk.NONE);
    }

    private static Succession ofHead(PrimaryFailure failure, RecoveryPolicy policy) {
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(policy);
        return planner.preview(failure)
                .fold(plan -> promoting(plan, failure, policy), refusal -> refused(refusal, failure, policy));
    }

    private static Succession promoting(RecoveryPlan plan, PrimaryFailure failure, RecoveryPolicy policy) {
        boolean isSupposed = failure.seen().isEmpty();
        InFlightRisk inFlight = isSupposed ? InFlightRisk.of(failure, policy) : InFlightRisk.NONE;
        return new Succession(
                isSupposed
                        ? SuccessorCheck.predicted(plan, inFlight, failure.topology(), policy)
                        : SuccessorCheck.passed(plan),
                Optional.of(plan.successor()),
                plan.verdicts(),
                plan.lossNotes(),
                plan.lost(),
                Optional.of(Script.of(failure, plan, new DeadPrimaryPlanner(policy), Plan.NOTHING)),
                inFlight);
    }

    private static Succession refused(Refusal refusal, PrimaryFailure failure, RecoveryPolicy policy) {
        return new Succession(
                SuccessorCheck.refused(refusal, failure, policy),
                Optional.empty(),
                refusal.verdicts(),
                List.of(),
                Map.of(),
                Optional.empty(),
                InFlightRisk.NONE);
    }

    private static Succession ofSource(
            PrimaryFailure failure, RelocationPlanner planner, RecoveryPolicy policy, Instant now) {
        Stranded stranded = new Stranded(
                failure.topology(),
                failure.failed(),
                Set.of(),
                policy.others().moves(),
                policy.lost(),
                policy.constraints().lastResort(),
                now);
        Script script = Script.of(stranded, planner);
        Map<InstanceKey, String> left = script.prediction().left();
        Optional<InstanceKey> first = planner.next(stranded, List.of()).map(round -> round.below());
        return new Succession(
                first.map(key -> Check.pass(Gate.SUCCESSOR, key + " can take its replicas", ""))
                        .orElseGet(() -> Check.fail(
                                Gate.SUCCESSOR,
                                "no replica of " + failure.failed() + " can be moved",
                                "",
                                "resolve the reason given for each replica")),
                first,
                List.of(),
                List.of(),
                left,
                Optional.of(script).filter(s -> !s.plan().isEmpty()),
                InFlightRisk.NONE);
    }
}
