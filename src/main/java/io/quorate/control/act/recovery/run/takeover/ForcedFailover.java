package io.quorate.control.act.recovery.run.takeover;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.PlanPreview;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.FencingSteps;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.control.act.recovery.plan.readiness.RecoveryPreview;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlanner;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks and previews a forced failover, and turns it into a request for the ordinary failover procedure. Also previews
 * {@code recover}. Contacts no server.
 */
final class ForcedFailover {

    private static final String RECOVER_COMMAND = "recover";
    private static final String TAKEOVER_COMMAND = "force-master-takeover";

    private final TakeoverCommand.Forced command;
    private final Topology topology;
    private final RecoveryPolicy policy;
    private final Checked<Member> primary;

    ForcedFailover(TakeoverCommand.Forced command, Topology topology, RecoveryPolicy policy) {
        this.command = command;
        this.topology = topology;
        this.policy = policy;
        this.primary = TakeoverPlanner.primaryOf(topology)
                .check(member -> TakeoverPlanner.refuseIfGroupMember(member, topology))
                .check(this::refuseIfReadOnly)
                .check(this::refuseIfTargetIsNotDirectReplica);
    }

    private Optional<Refusal> refuseIfReadOnly(Member member) {
        boolean isReadOnly = member.instance().map(Instance::isReadOnly).orElse(false);
        return command.command().equals(TAKEOVER_COMMAND) && isReadOnly
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                "Cannot deduce cluster master: " + member.key() + " is read-only",
                                "use force-master-failover")
                        .because(Cause.NO_SINGLE_PRIMARY.of(topology.name())))
                : Optional.empty();
    }

    private Optional<Refusal> refuseIfTargetIsNotDirectReplica(Member member) {
        return command.designated()
                .filter(target -> topology.replicasOf(member.key()).stream()
                        .noneMatch(replica -> replica.key().equals(target)))
                .map(target -> new Refusal(
                                RefusalCode.BAD_ARGUMENT,
                                "Invalid designated instance: " + target + " must be directly replicating from "
                                        + member.key(),
                                "name one of its replicas")
                        .because(Cause.FORCED_TARGET_NOT_DIRECT_REPLICA.of(member.key())));
    }

    /** Why the failover is refused. The other methods may be called only if this is empty. */
    Optional<Refusal> refusal() {
        return primary.refusal();
    }

    InstanceKey primary() {
        return primary.value().orElseThrow().key();
    }

    /**
     * Whether the failover could register. Running recoveries do not count, because it cancels or awaits them, and dry
     * runs work with {@code ObserveOnly}.
     */
    Verdict checkGates(RecoveryHistory history, Instant now) {
        RecoveryGate.GateState state = new RecoveryGate.GateState(
                history.areRecoveriesDisabled(),
                List.of(),
                history.serverStatuses().byKey());
        RecoveryKindRule rule = RecoveryKindRule.of(RecoveryKind.PRIMARY, policy);
        List<Check> checks = RecoveryGate.checks(summary(), rule, topology, state, /* isForced= */ true, now).stream()
                .filter(check -> !check.equals(RecoveryGate.OBSERVE_ONLY))
                .toList();
        return Check.firstFailed(checks)
                .map(check -> Verdict.refused(check.describeWithRemedy()))
                .orElseGet(Verdict::allowed);
    }

    /** The preview, or a refusal if no replica can be promoted. */
    RecoveryOutcome dryRun(ReplicatedState state) {
        RecoveryHistory history = state.recoveries();
        PrimaryFailure failure = new PrimaryFailure(topology, primary(), command.designated())
                .withReprobedPositionsFromTopology()
                .withRequired(state.clusterIntents().requiredOf(primary()))
                .withRecentTakeovers(
                        history.recoveries(), history.serverStatuses().byKey());
        return new DeadPrimaryPlanner(policy)
                .preview(failure)
                .fold(
                        plan -> new RecoveryOutcome.Previewed(preview(plan, failure)),
                        refusal -> new RecoveryOutcome.Refused(refusal.reasons().stream()
                                .map(reason -> new Refusal(
                                        RefusalCode.NO_SUITABLE_SERVER,
                                        reason,
                                        refusal.remedy().orElse("")))
                                .toList()));
    }

    private Preview preview(RecoveryPlan plan, PrimaryFailure failure) {
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(policy);
        Plan preparation = command.command().equals(RECOVER_COMMAND)
                ? Plan.EMPTY
                : new FencingSteps(policy, failure).setReadOnly();
        RecoveryPreview recoveryPreview = RecoveryPreview.of(failure, plan, planner, preparation);
        List<String> verdicts =
                plan.verdicts().stream().map(CandidateVerdict::describe).toList();
        return PlanPreview.of(
                        command.command() + " of " + primary() + " would promote " + plan.successor(),
                        recoveryPreview.plan(),
                        topology,
                        recoveryPreview.prediction(),
                        Stream.concat(rehearsalNote().stream(), recoveryPreview.notes().stream())
                                .filter(note -> !verdicts.contains(note))
                                .toList())
                .withReasons(verdicts);
    }

    /** Scripts use this dry run to rehearse the failover of a healthy primary, so it is not refused. */
    private Optional<String> rehearsalNote() {
        return primary.value()
                .filter(member -> command.command().equals(RECOVER_COMMAND) && member.isLastCheckValid())
                .map(member -> member.key() + " is reachable: recover is refused unless it has a failure diagnosis");
    }

    RecoveryRequest request(String uid) {
        return RecoveryRequest.forced(
                uid, summary(), RecoveryKind.PRIMARY, topology, command.designated(), /* skipsHooks= */ false);
    }

    private FailureSummary summary() {
        return command.summary(primary(), topology, "an operator requested the failover of " + primary(), List.of());
    }
}
