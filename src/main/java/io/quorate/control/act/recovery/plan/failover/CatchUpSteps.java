package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the steps after which a candidate has executed all transactions that it can get. */
final class CatchUpSteps {

    /** Short, because the wait only verifies transactions that are already reported as applied. */
    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryPolicy policy;
    private final Duration timeout;

    CatchUpSteps(RecoveryPolicy policy) {
        this.policy = policy;
        this.timeout = policy.catchUpTimeout();
    }

    Plan plan(Candidate successor, CatchUp catchUp) {
        List<Stage> stages = new ArrayList<>();
        for (Candidate donor : catchUp.donors()) {
            PositioningMethod positioningMethod =
                    PositioningMethod.forCatchUp(successor, donor, policy).orElseThrow();
            stages.addAll(
                    positioningMethod == PositioningMethod.GTID
                            ? gtidStages(successor, donor, stages.isEmpty())
                            : coordinateStages(successor, donor, positioningMethod));
        }
        List<Step> applySteps = stages.isEmpty() ? relayLogApplySteps(successor) : List.of();
        if (!applySteps.isEmpty()) {
            stages.add(PromotionSteps.requiredStage(
                    "Apply the relay logs on " + successor.key(), successor.key(), applySteps));
        }
        return new Plan(stages);
    }

    /**
     * MariaDB refuses a replica that is ahead of its binary log with error 1236, so a donor that is still applying its
     * relay logs first has to reach the candidate's position.
     */
    private List<Stage> gtidStages(Candidate successor, Candidate donor, boolean isFirstDonor) {
        Optional<GtidSet> awaitedGtids = successor
                .receivedGtidsWithoutErrant()
                .filter(gtids -> donor.instance().version().isMariaDb()
                        && donor.copyableGtids().orElseThrow().contains(gtids)
                        && !donor.executed().orElseThrow().contains(gtids));
        if (awaitedGtids.isEmpty()) {
            return List.of(gtidStage(successor, donor, isFirstDonor));
        }
        List<Step> donorSteps = new ArrayList<>();
        if (!donor.channel().sqlThread().isRunning()) {
            donorSteps.add(
                    new Step.StartReplication(donor.key(), donor.channel().name(), Step.Threads.SQL));
        }
        donorSteps.add(new Step.AwaitExecuted(donor.key(), awaitedGtids.get(), timeout));
        return List.of(
                Stage.of(
                        "Let " + donor.key() + " reach the position of " + successor.key(),
                        new ServerSteps(donor.key(), FailurePolicy.REPORT_ONLY, donorSteps)),
                gtidStage(successor, donor, isFirstDonor));
    }

    /**
     * The catch-up from one donor by GTID. Before the first donor, the candidate applies its own relay logs, because
     * changing the source discards them.
     */
    private Stage gtidStage(Candidate successor, Candidate donor, boolean isFirstDonor) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Step> steps = new ArrayList<>(isFirstDonor ? relayLogApplySteps(successor) : List.of());
        // If an operator has started the candidate since it was read, the change of source fails and so reveals that.
        boolean isStopped = isFirstDonor && successor.wasStoppedByOperator();
        steps.add(new Step.StopReplication(key, channel, isStopped ? Step.Threads.SQL : Step.Threads.BOTH));
        steps.addAll(PositioningMethod.GTID.changeSourceSteps(successor, donor.instance(), policy));
        steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
        steps.add(new Step.AwaitExecuted(key, donor.copyableGtids().orElseThrow(), timeout));
        List<ServerSteps> serverSteps = new ArrayList<>();
        serverSteps.add(new ServerSteps(key, FailurePolicy.ABORT, steps));
        if (!donor.areRelayLogsApplied()
                && !donor.leavesRelayLogsUnapplied()
                && !donor.channel().sqlThread().isRunning()) {
            serverSteps.add(ServerSteps.of(
                    donor.key(),
                    FailurePolicy.REPORT_ONLY,
                    new Step.StartReplication(donor.key(), donor.channel().name(), Step.Threads.SQL)));
        }
        return new Stage("Let " + key + " catch up from " + donor.key(), serverSteps);
    }

    /**
     * The catch-up from one donor by binlog coordinates. The donor applies its relay logs, and the candidate replicates
     * up to the end of the donor's binary log. The candidate need not apply its own relay logs first, because the
     * donor's log holds those transactions too.
     */
    private List<Stage> coordinateStages(Candidate successor, Candidate donor, PositioningMethod positioningMethod) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Stage> stages = new ArrayList<>();
        Position endPosition = new Position.Fixed(donor.channel().readCoordinates());
        if (positioningMethod != PositioningMethod.SAME_LOG) {
            endPosition = new Position.EndOfLog(donor.key());
            List<Step> donorSteps = new ArrayList<>(relayLogApplySteps(donor));
            donorSteps.add(new Step.ReadLogEnd(donor.key()));
            stages.add(Stage.of(
                    "Read the binlog coordinates of " + donor.key(),
                    new ServerSteps(donor.key(), FailurePolicy.REPORT_ONLY, donorSteps)));
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
        steps.add(new Step.ReadPositions(key));
        steps.addAll(positioningMethod.changeSourceSteps(successor, donor.instance(), policy));
        steps.add(new Step.RunUntil(key, channel, endPosition, timeout));
        stages.add(PromotionSteps.requiredStage("Let " + key + " catch up from " + donor.key(), key, steps));
        return stages;
    }

    /**
     * The steps that let the replica apply its relay logs. The executed GTIDs are verified afterwards, because empty
     * relay logs do not prove that their transactions were executed.
     */
    List<Step> relayLogApplySteps(Candidate replica) {
        List<Step> steps = new ArrayList<>();
        if (replica.areRelayLogsApplied()) {
            return steps;
        }
        String channel = replica.channel().name();
        if (!replica.channel().sqlThread().isRunning()) {
            steps.add(new Step.StartReplication(replica.key(), channel, Step.Threads.SQL));
        }
        steps.add(new Step.AwaitRelayLogsApplied(replica.key(), channel, timeout));
        replica.receivedGtidsWithoutErrant()
                .ifPresent(expectedGtids ->
                        steps.add(new Step.AwaitExecuted(replica.key(), expectedGtids, VERIFY_TIMEOUT)));
        return steps;
    }
}
