package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Completes an {@link InterruptedTakeover}. The target stays the primary, the old primary is set read-only, and the old
 * primary and its replicas move below the target.
 */
public final class RollForward {

    private final InterruptedTakeover takeover;
    private final InstanceKey primary;
    private final InstanceKey target;
    private final Topology freshTopology;
    private final TakeoverPolicy policy;

    RollForward(InterruptedTakeover takeover, Topology freshTopology, TakeoverPolicy policy) {
        this.takeover = takeover;
        this.primary = takeover.primary();
        this.target = takeover.target();
        this.freshTopology = freshTopology;
        this.policy = policy;
    }

    /**
     * Whether the other servers can be placed below a target that no longer answers. The target's commits can then
     * complete if it still runs, and a failover can replace it if it has failed.
     */
    public boolean isPossibleWithoutTarget() {
        return positioning().isPresent();
    }

    public String recoveryMethodName() {
        return positioning().isPresent() ? "MasterRecoveryGTID" : "NotMasterRecovery";
    }

    private boolean isTargetUnreachable() {
        return takeover.state() == InterruptedTakeover.State.TARGET_UNREACHABLE;
    }

    private Optional<Instance> lastKnownTarget() {
        return freshTopology.member(target).flatMap(Member::instance);
    }

    /** The kind of GTID with which the two servers can replicate from each other; empty if there is none. */
    private Optional<Positioning> positioning() {
        Optional<Instance> oldPrimary = takeover.reachableInstance(primary);
        Optional<Instance> newPrimary = lastKnownTarget();
        if (oldPrimary.isEmpty() || newPrimary.isEmpty()) {
            return Optional.empty();
        }
        if (oldPrimary.get().version().isMariaDb()) {
            return newPrimary.get().version().isMariaDb() && allReplicasUseGtid()
                    ? Optional.of(Positioning.MARIADB_GTID)
                    : Optional.empty();
        }
        return oldPrimary.get().gtid().supportsOracleGtid()
                        && newPrimary.get().gtid().supportsOracleGtid()
                ? Optional.of(Positioning.ORACLE_GTID)
                : Optional.empty();
    }

    /**
     * Whether all replicas of the cluster replicate by GTID. MariaDB always has GTIDs, but its replicas may still use
     * binlog coordinates.
     */
    private boolean allReplicasUseGtid() {
        return freshTopology.members().stream()
                .flatMap(m -> m.instance().stream())
                .flatMap(i -> i.channel().stream())
                .allMatch(ReplicationChannel::usesGtid);
    }

    public Plan plan() {
        Plan plan = remainingSteps();
        return lastKnownTarget()
                .map(server -> TakeoverSteps.withStoppableStarts(plan, server))
                .orElse(plan);
    }

    private Plan remainingSteps() {
        Plan plan = InterruptedTakeover.singleStepPlan(
                "Set " + primary + " read-only",
                new Step.SetReadOnly(
                        primary, /* readOnly= */ true, /* superReadOnly= */ true, InterruptedTakeover.STEP_TIMEOUT));
        Optional<ReplicationChannel> targetChannel = takeover.reachableInstance(target)
                .flatMap(Instance::channel)
                .filter(c -> c.source().equals(primary));
        if (targetChannel.isPresent()) {
            plan = plan.then(catchUp(targetChannel.get()))
                    .then(InterruptedTakeover.singleStepPlan(
                            "Disconnect " + target + " from " + primary,
                            new Step.StopReplication(target, targetChannel.get().name(), Step.Threads.BOTH)))
                    .then(attachOldPrimary(Optional.of(targetChannel.get())))
                    .then(InterruptedTakeover.singleStepPlan(
                            "Reset replication on " + target,
                            new Step.ResetReplication(
                                    target, targetChannel.get().name())));
        } else if (!isOldPrimaryAttached()) {
            plan = plan.then(attachOldPrimary(Optional.empty()));
        }
        List<InstanceKey> remainingReplicas = freshTopology.replicasOf(primary).stream()
                .map(Member::key)
                .filter(key -> !key.equals(target))
                .toList();
        return plan.then(
                        isTargetUnreachable()
                                ? moveWithoutTarget(remainingReplicas)
                                : takeover.move(target, remainingReplicas, RollForward::asAfterSwitch))
                .then(takeover.enableEvents(target));
    }

    /** The replicas that {@link #plan} leaves out and that can be moved by GTID later, each with the reason. */
    public Map<InstanceKey, String> unreachableReplicas() {
        Map<InstanceKey, String> reasons = new TreeMap<>();
        takeover.pausedReplicas().stream()
                .filter(key ->
                        allReplicasUseGtid() && takeover.reachableInstance(key).isEmpty())
                .forEach(key -> reasons.put(key, "it is unreachable"));
        return reasons;
    }

    /** The target may fail during the move. */
    private static ServerSteps asAfterSwitch(ServerSteps move) {
        boolean isByGtid = move.steps().stream()
                .anyMatch(step -> step instanceof Step.ChangeSource change
                        && change.position().isEmpty());
        return isByGtid ? SiblingMoves.afterSwitch(move) : move;
    }

    /** Attaching it again would discard its relay logs, which may hold the only copy of a commit that it acknowledged. */
    private boolean isOldPrimaryAttached() {
        return takeover.reachableInstance(primary)
                .filter(oldPrimary -> !oldPrimary.semiSync().sourceEnabled())
                .flatMap(Instance::channel)
                .filter(channel -> channel.source().equals(target) && channel.ioThread() != ThreadState.STOPPED)
                .isPresent();
    }

    /**
     * Moves the replicas that the takeover had planned to move. Each first applies the old primary's transactions,
     * because the target may never send them.
     */
    private Plan moveWithoutTarget(List<InstanceKey> replicas) {
        Optional<GtidSet> executed = takeover.reachableInstance(primary)
                .flatMap(oldPrimary -> oldPrimary.gtid().executed());
        List<ServerSteps> moves = replicas.stream()
                .filter(takeover.pausedReplicas()::contains)
                .flatMap(key -> takeover.reachableInstance(key).stream())
                .filter(replica ->
                        replica.channel().filter(ReplicationChannel::usesGtid).isPresent())
                .flatMap(replica -> executed.map(gtids -> moveWithoutTarget(replica, gtids)).stream())
                .toList();
        return moves.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage(
                        "Place the other replicas below " + target,
                        moves,
                        policy.operations().maxConcurrency()));
    }

    private ServerSteps moveWithoutTarget(Instance replica, GtidSet executedByOldPrimary) {
        InstanceKey key = replica.key();
        ReplicationChannel channel = replica.channel().orElseThrow();
        Step start = new Step.StartReplication(key, channel.name(), Step.Threads.BOTH);
        List<Step> steps = new ArrayList<>(
                List.of(start, new Step.AwaitExecuted(key, executedByOldPrimary, InterruptedTakeover.STEP_TIMEOUT)));
        if (policy.recovery().durability().isManaged()
                && replica.semiSync().replicaEnabled() != isRecordedAcknowledger(key)) {
            steps.add(new Step.SetSemiSync(key, Side.REPLICA, isRecordedAcknowledger(key)));
        }
        steps.add(new Step.StopReplication(key, channel.name(), Step.Threads.BOTH));
        steps.add(Step.ChangeSource.byGtid(key, channel.name(), target, channel.gtidMode()));
        steps.add(start);
        return new ServerSteps(key, FailurePolicy.REPORT_ONLY, steps, List.of(start));
    }

    /**
     * Whether {@link #plan} leaves the old primary without a source. That happens without GTIDs, because the
     * binlog coordinates at which the target began to take writes are no longer known.
     */
    public boolean leavesPrimaryDetached() {
        boolean usesBinlogCoordinates = positioning().isEmpty()
                || takeover.reachableInstance(target)
                        .flatMap(Instance::channel)
                        .filter(targetChannel -> targetChannel.source().equals(primary) && !targetChannel.usesGtid())
                        .isPresent();
        return usesBinlogCoordinates
                && takeover.reachableInstance(primary)
                        .filter(oldPrimary -> !oldPrimary.upstream().equals(Optional.of(target)))
                        .isPresent();
    }

    /**
     * Lets the target apply the old primary's remaining transactions. A writable target does not prove that the
     * catch-up has finished, because the target may have been writable before the takeover.
     */
    private Plan catchUp(ReplicationChannel targetChannel) {
        return takeover.reachableInstance(primary).isPresent() && targetChannel.usesGtid()
                ? Plan.of(Stage.of(
                        "Apply the remaining transactions on " + target,
                        ServerSteps.of(
                                primary,
                                FailurePolicy.REPORT_ONLY,
                                new Step.ReadPositions(primary),
                                new Step.AwaitSourceCatchUp(primary, target, InterruptedTakeover.STEP_TIMEOUT))))
                : Plan.EMPTY;
    }

    /**
     * Makes the old primary a replica of the target.
     *
     * @param targetChannel the target's channel, from which the replication account is copied; empty if the takeover
     *     has already copied the account and reset that channel
     */
    private Plan attachOldPrimary(Optional<ReplicationChannel> targetChannel) {
        Optional<Positioning> positioning = positioning();
        if (positioning.isEmpty()
                || targetChannel
                        .filter(sourceChannel -> !sourceChannel.usesGtid())
                        .isPresent()) {
            return Plan.EMPTY;
        }
        String channel = targetChannel
                .or(() -> takeover.reachableInstance(primary)
                        .flatMap(oldPrimary -> oldPrimary.channels().stream().findFirst()))
                .map(ReplicationChannel::name)
                .orElse("");
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(primary, channel, Step.Threads.BOTH));
        targetChannel
                .<Step>map(sourceChannel -> new Step.CopyAccount(primary, channel, target, sourceChannel.name()))
                .or(() -> copyAccountFromSibling(channel))
                .ifPresent(steps::add);
        if (positioning.get() == Positioning.MARIADB_GTID) {
            steps.add(new BinlogStep.SetSlavePosFromBinlog(primary));
        }
        steps.add(Step.ChangeSource.byGtid(primary, channel, target, positioning.get()));
        steps.addAll(semiSyncDemotionSteps());
        // Start replication only if the two servers are compatible. A takeover between incompatible servers was allowed
        // on condition that the old primary stays stopped.
        if (policy.recovery()
                .compatibility()
                .canReplicateFrom(
                        takeover.reachableInstance(primary).orElseThrow(),
                        lastKnownTarget().orElseThrow())) {
            steps.add(new Step.StartReplication(primary, channel, Step.Threads.BOTH));
            steps.add(new Step.AwaitReplicating(
                    primary, channel, policy.operations().replicaTimeout()));
        }
        return Plan.of(Stage.of(
                "Place " + primary + " below " + target, new ServerSteps(primary, FailurePolicy.REPORT_ONLY, steps)));
    }

    /** Empty unless the target has failed before its account was copied to the old primary. */
    private Optional<Step> copyAccountFromSibling(String channel) {
        boolean hasAccount = takeover.reachableInstance(primary).orElseThrow().channels().stream()
                .anyMatch(own -> !own.user().isEmpty());
        return takeover.siblings().stream()
                .filter(key -> isTargetUnreachable() && !hasAccount)
                .flatMap(key -> takeover.reachableInstance(key).stream())
                .filter(Instance::replicationCredentialsAvailable)
                .flatMap(
                        sibling -> sibling
                                .channel()
                                .<Step>map(own -> new Step.CopyAccount(primary, channel, sibling.key(), own.name()))
                                .stream())
                .findFirst();
    }

    private List<Step> semiSyncDemotionSteps() {
        Instance oldPrimary = takeover.reachableInstance(primary).orElseThrow();
        if (!policy.recovery().durability().isManaged()) {
            return TakeoverSteps.semiSyncDemotionSteps(
                    oldPrimary, lastKnownTarget().orElseThrow());
        }
        return TakeoverSteps.managedDemotionSteps(oldPrimary, isRecordedAcknowledger(primary));
    }

    /** With a managed durability, a server may acknowledge only if the target's record lists it. */
    private boolean isRecordedAcknowledger(InstanceKey server) {
        return freshTopology
                .member(target)
                .flatMap(Acknowledgers::of)
                .filter(record -> record.servers().contains(server))
                .isPresent();
    }
}
