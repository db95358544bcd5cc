package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.EnforcedSemiSync;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.RepointPlan.Move;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the steps that promote one replica and repoint the others to it. */
final class PromotionSteps {

    private final RecoveryPolicy policy;
    private final InstanceKey failedPrimary;
    private final PrimaryFailure failure;

    /** If empty, the successor inherits the semi-sync settings of the failed primary. */
    private final Optional<SemiSyncRoles> roles;

    PromotionSteps(RecoveryPolicy policy, PrimaryFailure failure) {
        this(policy, failure, Optional.empty());
    }

    PromotionSteps(RecoveryPolicy policy, PrimaryFailure failure, Optional<SemiSyncRoles> roles) {
        this.roles = roles;
        this.policy = policy;
        this.failure = failure;
        this.failedPrimary = failure.failed();
    }

    Plan promotion(Candidate successor, CatchUp catchUp, List<Move> moves) {
        List<Step> steps = failure.isOtherCoPrimary(successor.key())
                ? promoteCoPrimary(successor, catchUp, moves)
                : promoteReplica(successor, catchUp, moves);
        return Plan.of(requiredStage("Promote " + successor.key(), successor.key(), steps));
    }

    /**
     * The other co-primary keeps its source. When the dead server returns, circular replication resumes and delivers
     * the transactions that only that server had.
     */
    private List<Step> promoteCoPrimary(Candidate coPrimary, CatchUp catchUp, List<Move> moves) {
        InstanceKey key = coPrimary.key();
        String channel = coPrimary.channel().name();
        List<Step> steps = new ArrayList<>();
        if (coPrimary.binlogCoordinatesSource().isPresent()) {
            steps.add(new Step.ReadLogEnd(key));
        }
        if (!catchUp.donors().isEmpty()) {
            steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
            steps.add(repointToFailedPrimary(coPrimary, catchUp));
        }
        steps.addAll(inheritedSemiSyncSteps(coPrimary.instance(), startedReplicas(moves)));
        if (!coPrimary.wasStoppedByOperator()) {
            steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
        }
        return steps;
    }

    /**
     * Points the co-primary's channel back at the dead server, starting after the last transaction that the co-primary
     * got in the catch-up.
     */
    private Step repointToFailedPrimary(Candidate coPrimary, CatchUp catchUp) {
        String channel = coPrimary.channel().name();
        return catchUp.reachedProgress()
                .filter(ReplicationProgress.BinlogPosition.class::isInstance)
                .map(progress -> Step.ChangeSource.at(
                        coPrimary.key(),
                        channel,
                        failedPrimary,
                        new Position.Fixed(((ReplicationProgress.BinlogPosition) progress).coordinates())))
                .orElseGet(() -> Step.ChangeSource.byGtid(
                        coPrimary.key(),
                        channel,
                        failedPrimary,
                        coPrimary.gtidPositioning().orElseThrow()));
    }

    /** A resumed failover repeats these steps, because the interrupted one may have ended before them. */
    Plan inheritSemiSync(Instance successor, List<Instance> replicas) {
        List<Step> steps = roles.isEmpty() ? inheritedSemiSyncSteps(successor, replicas) : List.of();
        return steps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(requiredStage("Set up semi-sync on " + successor.key(), successor.key(), steps));
    }

    private List<Step> inheritedSemiSyncSteps(Instance successor, List<Instance> replicas) {
        return Stream.concat(
                        configureSemiSyncStep(successor, replicas).stream(),
                        enableSemiSyncSourceStep(successor, replicas).stream())
                .toList();
    }

    private Optional<Step> configureSemiSyncStep(Instance successor, List<Instance> replicas) {
        return PrimaryRole.withIntendedSemiSync(failure.failedMember())
                .filter(oldPrimary -> policy.promotion().appliesMySqlPromotion())
                .flatMap(oldPrimary -> SemiSyncSettings.forNewPrimary(
                        oldPrimary.semiSync(), successor.semiSync(), semiSyncReplicaCount(replicas)))
                .map(settings -> new SettingStep.ConfigureSemiSync(successor.key(), settings));
    }

    private Optional<Step> enableSemiSyncSourceStep(Instance successor, List<Instance> replicas) {
        boolean shouldEnable = successor.semiSync().priority() > 0 || inheritsSemiSyncSource(successor, replicas);
        return shouldEnable
                        && policy.promotion().appliesMySqlPromotion()
                        && successor.semiSync().isAvailable()
                ? Optional.of(new Step.SetSemiSync(successor.key(), Step.SetSemiSync.Side.SOURCE, true))
                : Optional.empty();
    }

    /**
     * Whether to enable the source side of semi-sync on the successor because the old primary had it enabled. The
     * setting may be off on the successor because that server was itself fenced in an earlier failover. The setting
     * stays off if too few of the repointed replicas use semi-sync, because the first write would then hang.
     */
    private boolean inheritsSemiSyncSource(Instance successor, List<Instance> replicas) {
        SemiSync successorSemiSync = successor.semiSync();
        return PrimaryRole.withIntendedSemiSync(failure.failedMember())
                        .filter(oldPrimary -> oldPrimary.semiSync().sourceEnabled())
                        .isPresent()
                && !successorSemiSync.sourceEnabled()
                && semiSyncReplicaCount(replicas) >= Math.max(1, successorSemiSync.waitForReplicas());
    }

    private static long semiSyncReplicaCount(List<Instance> replicas) {
        return replicas.stream()
                .filter(replica -> replica.semiSync().replicaEnabled())
                .count();
    }

    private static List<Instance> startedReplicas(List<Move> moves) {
        return moves.stream()
                .map(Move::replica)
                .filter(replica -> !replica.wasStoppedByOperator())
                .map(Candidate::instance)
                .toList();
    }

    /** Includes the managed semi-sync settings, because a resumed failover repeats this plan but not the promotion. */
    Plan makeWritable(InstanceKey successor) {
        List<Step> steps =
                new ArrayList<>(roles.map(SemiSyncRoles::primarySteps).orElse(List.of()));
        steps.add(new Step.SetReadOnly(
                successor, /* readOnly= */ false, /* superReadOnly= */ false, Step.STATEMENT_TIMEOUT));
        return policy.promotion().appliesMySqlPromotion()
                ? Plan.of(requiredStage("Make " + successor + " writable", successor, steps))
                : Plan.EMPTY;
    }

    static Stage requiredStage(String purpose, InstanceKey successor, List<Step> steps) {
        return Stage.of(purpose, new ServerSteps(successor, FailurePolicy.ABORT, steps));
    }

    private List<Step> promoteReplica(Candidate successor, CatchUp catchUp, List<Move> moves) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Step> steps = new ArrayList<>();
        // If an operator has started the candidate since it was read, the reset fails and so reveals that.
        boolean isStopped = successor.wasStoppedByOperator()
                && catchUp.donors().isEmpty()
                && policy.promotion().appliesMySqlPromotion();
        steps.add(new Step.StopReplication(key, channel, isStopped ? Step.Threads.SQL : Step.Threads.BOTH));
        if (successor.binlogCoordinatesSource().isPresent()) {
            steps.add(new Step.ReadLogEnd(key));
        }
        if (policy.promotion().appliesMySqlPromotion()) {
            steps.add(new Step.ResetReplication(key, channel));
            if (roles.isEmpty()) {
                steps.addAll(inheritedSemiSyncSteps(successor.instance(), startedReplicas(moves)));
            }
        } else if (policy.promotion().detachesIfNotApplied()) {
            steps.add(new Step.DetachSource(key, channel, failedPrimary));
        }
        return steps;
    }

    Plan repoint(Instance successor, List<Move> moves) {
        List<ServerSteps> immediateSteps = new ArrayList<>();
        List<ServerSteps> postponedSteps = new ArrayList<>();
        long acknowledgerCount = semiSyncReplicaCount(startedReplicas(moves));
        for (Move move : moves) {
            boolean isPostponed =
                    policy.lostServers().isPostponed(move.replica().member());
            (isPostponed ? postponedSteps : immediateSteps).add(repoint(move, successor, acknowledgerCount));
        }
        List<Stage> stages = new ArrayList<>();
        if (!immediateSteps.isEmpty()) {
            stages.add(new Stage("Repoint the other replicas to " + successor.key(), immediateSteps));
        }
        if (!postponedSteps.isEmpty()) {
            stages.add(new Stage("Repoint the lagging or delayed replicas to " + successor.key(), postponedSteps));
        }
        return new Plan(stages);
    }

    /**
     * A replica that an operator had stopped is repointed but not started. Its I/O thread is not stopped again: if the operator
     * has started it since, the server refuses the change of source, and the convergence then keeps the replica running.
     */
    private ServerSteps repoint(Move move, Instance source, long acknowledgerCount) {
        Candidate replica = move.replica();
        InstanceKey key = replica.key();
        String channel = replica.channel().name();
        // Changing the source discards the relay logs, so a replica that cannot fetch their contents again applies them
        // first.
        List<Step> steps = new ArrayList<>(
                move.appliesRelayLogsFirst() ? new CatchUpSteps(policy).relayLogApplySteps(replica) : List.of());
        steps.add(new Step.StopReplication(
                key, channel, replica.wasStoppedByOperator() ? Step.Threads.SQL : Step.Threads.BOTH));
        if (move.positioningMethod() == PositioningMethod.PSEUDO_GTID) {
            steps.add(new Step.ReadPositions(key));
        }
        steps.addAll(move.positioningMethod().changeSourceSteps(replica, source, policy));
        // After the change of source, because the steps for a blocked replica begin there.
        roles.flatMap(assigned -> assigned.replicaStep(replica.instance())).ifPresent(steps::add);
        if (!replica.wasStoppedByOperator()) {
            EnforcedSemiSync.replicaStep(
                            policy,
                            source,
                            acknowledgerCount,
                            replica.instance(),
                            replica.member().promotionRule())
                    .ifPresent(steps::add);
            steps.add(Step.StartReplication.withShortNetTimeout(key, channel));
            steps.add(
                    new Step.AwaitReplicating(key, channel, policy.lostServers().repointTimeout()));
        }
        return new ServerSteps(key, FailurePolicy.MARK_LOST, steps);
    }

    Plan detach(List<Member> replicas) {
        List<ServerSteps> serverSteps = new ArrayList<>();
        for (Member replica : replicas) {
            replica.instance()
                    .flatMap(i -> i.channel())
                    .map(ReplicationChannel::name)
                    .ifPresent(channel -> serverSteps.add(ServerSteps.of(
                            replica.key(),
                            FailurePolicy.REPORT_ONLY,
                            new Step.StopReplication(replica.key(), channel, Step.Threads.BOTH),
                            new Step.DetachSource(replica.key(), channel, failedPrimary))));
        }
        return serverSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage("Detach lost replicas from " + failedPrimary, serverSteps));
    }
}
