package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.EnforcedSemiSync;
import io.quorate.control.act.recovery.plan.converge.NextAction.NeedsOperator;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.SemiSync;
import io.quorate.model.ThreadState;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.AcknowledgerChoice;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Moves a replica to its wanted source, without discarding the only copy of a transaction. */
final class SourceMove {

    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(5);

    private final ConvergenceInput input;
    private final ServerIntent entry;
    private final InstanceKey key;
    private final InstanceKey wanted;
    private final ReplicationChannel channel;
    private final ThreadStart threads;

    SourceMove(ConvergenceInput input) {
        this.input = input;
        this.entry = input.entry();
        this.key = input.key();
        this.wanted = input.wantedSource();
        this.channel = input.channel();
        this.threads = new ThreadStart(input);
    }

    NextAction next() {
        return entry.isRollback() ? moveBack() : moveOn();
    }

    /** A failover's candidate returns even to a dead primary, so that the next failover can choose it. */
    private NextAction moveBack() {
        if (!channel.usesGtid()) {
            return threads.before(new NeedsOperator("without GTIDs its position on " + wanted + " is not known"));
        }
        if (mayBeBelowNewPrimary()) {
            return threads.before(new Wait("it is not certain that " + wanted + " is the primary"));
        }
        if (input.blockage().filter(Blockage::preventsStop).isPresent()) {
            return threads.before(new Wait(input.blockage().get().describe()));
        }
        if (mayBeRejectedByIntermediateSource()) {
            return threads.before(new Wait("it may be ahead of " + wanted));
        }
        if (!input.mayDiscardRelayLogs()) {
            return threads.before(new Wait("no reachable server has the transactions in its relay logs"));
        }
        return threads.after(
                List.of(
                        stop(Step.Threads.BOTH),
                        Step.ChangeSource.byGtid(key, channel.name(), wanted, channel.gtidMode())),
                channel.name(),
                wanted);
    }

    /** MariaDB stops the I/O thread of a replica that is ahead of its source, as a candidate is after its catch-up. */
    private boolean mayBeRejectedByIntermediateSource() {
        return entry.isOfFailover()
                && input.server().version().isMariaDb()
                && !wanted.equals(input.intent().primary())
                && input.others()
                        .probe(wanted)
                        .filter(source ->
                                !source.isReplica() || extraTransactions(source).isEmpty())
                        .isEmpty();
    }

    private boolean mayBeBelowNewPrimary() {
        if (entry.kind() == RecoveryKind.TAKEOVER) {
            return input.isInRecovery() ? input.others().probe(wanted).isEmpty() : !input.isWritable(wanted);
        }
        return input.intent()
                        .server(channel.source())
                        .filter(source -> source.role() == Role.CANDIDATE)
                        .isPresent()
                && !input.others().isFenced(channel.source())
                && input.others()
                        .probe(channel.source())
                        .filter(Instance::isReplica)
                        .isEmpty()
                && !input.isWritable(wanted);
    }

    private NextAction moveOn() {
        Instance target = input.others().probe(wanted).orElse(null);
        if (target == null && input.isInRecovery() && entry.kind() == RecoveryKind.TAKEOVER) {
            return moveBelowUnreachableTarget();
        }
        NextAction action = target == null
                ? followUnreachableSuccessor()
                : findObstacle(target).orElseGet(() -> repoint(target));
        if (!entry.isOfFailover()) {
            return action instanceof Run || input.others().isFenced(channel.source()) ? action : threads.before(action);
        }
        // The comparison holds only if no further event arrives, and a fenced primary must get no acknowledgement.
        boolean mustStopReceiving = action instanceof Run
                || (input.server().semiSync().mayAcknowledge() && input.others().isFenced(channel.source()));
        return mustStopReceiving && channel.ioThread() != ThreadState.STOPPED
                ? Run.first(stop(Step.Threads.IO))
                : action;
    }

    /**
     * A successor that has failed just after its promotion can be replaced only by its own replicas. A later return is not
     * moved, because the successor may have taken writes for a long time.
     */
    private NextAction followUnreachableSuccessor() {
        boolean hasNothingToLose = input.intent()
                .required()
                .flatMap(required -> LostTransactions.receivedGtids(input.server())
                        .filter(required.set()::contains)
                        .flatMap(received ->
                                input.server().executedGtids().filter(executed -> executed.contains(received))))
                .isPresent();
        if (!input.isInRecovery()
                || !entry.isOfFailover()
                || !channel.usesGtid()
                || !hasNothingToLose
                || input.blockage().isPresent()) {
            return new Wait(wanted + " is unreachable");
        }
        List<Step> steps = new ArrayList<>(List.of(
                stop(Step.Threads.BOTH), Step.ChangeSource.byGtid(key, channel.name(), wanted, channel.gtidMode())));
        semiSyncStep().ifPresent(steps::add);
        return threads.after(steps, channel.name(), wanted);
    }

    /**
     * The target's commits can then complete if it still runs, and a failover can replace it if it has failed. The replica
     * first applies the old primary's transactions, because the target may never send them.
     */
    private NextAction moveBelowUnreachableTarget() {
        Optional<GtidSet> executed = input.others().probe(channel.source()).flatMap(Instance::executedGtids);
        if (executed.isEmpty() || !channel.usesGtid() || !entry.threads().equals(ServerIntent.Threads.BOTH)) {
            return threads.before(new Wait(wanted + " is unreachable"));
        }
        List<Step> steps = new ArrayList<>(List.of(
                new Step.StartReplication(key, channel.name(), Step.Threads.BOTH),
                new Step.AwaitExecuted(key, executed.get(), APPLY_TIMEOUT),
                stop(Step.Threads.BOTH),
                Step.ChangeSource.byGtid(key, channel.name(), wanted, channel.gtidMode())));
        semiSyncStep().ifPresent(steps::add);
        return threads.after(steps, channel.name(), wanted);
    }

    private Optional<NextAction> findObstacle(Instance target) {
        List<String> reasons = input.policy().compatibility().incompatibilities(input.server(), target);
        if (!reasons.isEmpty()) {
            return Optional.of(new NeedsOperator(String.join("; ", reasons)));
        }
        Optional<NextAction> purge = findPurge(target);
        if (purge.isPresent()) {
            return purge;
        }
        // A new primary will never get the replica's extra transactions. Any other new source may just be lagging.
        return findCycle(target)
                .or(() -> extraTransactions(target)
                        .or(this::writtenAfterRestartOfFencedSource)
                        .map(extra -> entry.kind().replacesPrimary()
                                ? new NeedsOperator(
                                        "it holds transactions that " + wanted + " lacks: " + extra.toLine())
                                : new Wait("it is ahead of " + wanted)));
    }

    /** Changing the source may discard the relay logs, so only executed transactions count. */
    private Optional<NextAction> findPurge(Instance target) {
        if (!channel.usesGtid()) {
            return Optional.empty();
        }
        Verdict verdict = PurgedGtidCheck.mayCatchUp(key, input.server().executedGtids(), target);
        if (!(verdict instanceof Verdict.Refused(String reason))) {
            return verdict.objection().map(Wait::new);
        }
        boolean closesGap = channel.sqlThread().isRunning()
                && !channel.isSqlThreadUpToDate()
                && PurgedGtidCheck.mayCatchUp(key, LostTransactions.receivedGtids(input.server()), target)
                        .isAllowed();
        return Optional.of(
                closesGap ? new Wait("it has to apply its relay logs first: " + reason) : new NeedsOperator(reason));
    }

    private Optional<NextAction> findCycle(Instance target) {
        Set<InstanceKey> visited = new HashSet<>(entry.previousSource().stream().toList());
        Optional<InstanceKey> next = target.channel().map(ReplicationChannel::source);
        while (next.isPresent() && !next.get().isDetached() && visited.add(next.get())) {
            if (next.get().equals(key)) {
                return Optional.of(new NeedsOperator(wanted + " now replicates from it"));
            }
            Optional<Instance> source = input.others().probe(next.get());
            if (source.isEmpty()) {
                return Optional.of(new Wait(next.get() + ", a source of " + wanted + ", is unreachable"));
            }
            next = source.flatMap(Instance::channel).map(ReplicationChannel::source);
        }
        return Optional.empty();
    }

    /** What the replica received and the target lacks. Errant transactions do not count. */
    private Optional<GtidSet> extraTransactions(Instance target) {
        Instance server = input.server();
        return LostTransactions.receivedGtids(server)
                .flatMap(received -> ConvergenceInput.missingOn(target, received))
                .map(extra -> extra.<GtidSet>fold(
                        oracle -> oracle.subtract(UnreplicatedTransactions.writtenBy(
                                        oracle, server.serverUuid(), server.serverId()))
                                .subtract(input.others().errantGtids(key).orElseGet(OracleGtidSet::empty))
                                .subtract(writtenByIntermediateSource(oracle)),
                        mariaDb -> mariaDb.withoutServers(Set.of(server.serverId()))))
                .filter(extra -> !extra.isEmpty());
    }

    /** These may carry GTIDs that the successor has, if the source lost transactions in its restart. */
    private Optional<GtidSet> writtenAfterRestartOfFencedSource() {
        if (input.isInRecovery() || !input.others().isFenced(channel.source())) {
            return Optional.empty();
        }
        return input.others()
                .probe(channel.source())
                .filter(input.others()::hasRestartedSinceRecovery)
                .flatMap(source -> LostTransactions.assignedSinceStart(source, input.server()));
    }

    /** A replica's own writes are errant, so no other source will ever catch up with them. */
    private GtidSet writtenByIntermediateSource(OracleGtidSet transactions) {
        return entry.kind() == RecoveryKind.INTERMEDIATE_SOURCE && hasPreviousSource()
                ? UnreplicatedTransactions.writtenBy(transactions, channel.sourceUuid(), 0)
                : OracleGtidSet.empty();
    }

    private NextAction repoint(Instance target) {
        List<Step> steps = new ArrayList<>(repointSteps(new Replica(input.server(), channel), target));
        if (steps.isEmpty()) {
            return new NeedsOperator("without GTIDs or Pseudo-GTID its position on " + wanted + " is not known");
        }
        semiSyncStep().or(() -> enforcedSemiSyncStep(target)).ifPresent(steps::add);
        Optional<ServerSteps> withRunningApplier = RepointSteps.stoppingOnlyIoThread(
                new ServerSteps(key, ServerSteps.FailurePolicy.ABORT, steps), List.of(channel));
        if (withRunningApplier.isEmpty()
                && input.blockage().filter(Blockage::preventsStop).isPresent()) {
            return new Wait(input.blockage().get().describe());
        }
        return threads.after(withRunningApplier.map(ServerSteps::steps).orElse(steps), channel.name(), wanted);
    }

    private Optional<Step> semiSyncStep() {
        SemiSync semiSync = input.server().semiSync();
        // The record also lists the old primary's acknowledgers, which the policy may not allow below the new one.
        boolean acknowledges = input.isRecordedAcknowledger()
                && input.others().probe(wanted).or(() -> input.others().lastKnown(wanted)).stream()
                        .anyMatch(primary -> AcknowledgerChoice.checkPolicy(
                                        input.policy().durability(), primary, input.server())
                                .isAllowed());
        return input.others()
                .acknowledgersOf(wanted)
                .filter(record -> input.policy().durability().isManaged()
                        && semiSync.isAvailable()
                        && semiSync.replicaEnabled() != acknowledges)
                .map(record -> new Step.SetSemiSync(key, Step.SetSemiSync.Side.REPLICA, acknowledges));
    }

    private Optional<Step> enforcedSemiSyncStep(Instance target) {
        return entry.isOfFailover() && entry.threads().io() && target.semiSync().sourceEnabled()
                ? EnforcedSemiSync.replicaStep(
                        input.policy(),
                        target,
                        target.semiSync().sourceClients(),
                        input.server(),
                        input.others()
                                .registeredRule(key)
                                .or(input.server()::promotionRule)
                                .orElse(PromotionRule.NEUTRAL))
                : Optional.empty();
    }

    /** The steps up to and including the change of source; empty if no positioning method applies. */
    private List<Step> repointSteps(Replica replica, Instance target) {
        // On a multi-source MariaDB replica two clusters can share a GTID domain, which makes the position ambiguous.
        if (ClusterScope.isMultiSource(replica.instance())
                && replica.instance().version().isMariaDb()
                && replica.instance().executedGtids().isEmpty()) {
            return List.of();
        }
        Step stop = stop(Step.Threads.BOTH);
        boolean isMariaDb = replica.instance().version().isMariaDb();
        if (isMariaDb || channel.usesGtid() || replica.instance().gtid().mode().equals("ON")) {
            Positioning gtidPositioning = isMariaDb ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
            return List.of(stop, Step.ChangeSource.byGtid(key, channel.name(), target.key(), gtidPositioning));
        }
        Optional<PromotionPoint> reachedPoint = input.others()
                .promotionPoint()
                .filter(candidatePoint -> candidatePoint.successor().equals(target.key())
                        && hasPreviousSource()
                        && channel.ioThread() == ThreadState.STOPPED
                        && candidatePoint.failedPrimaryCoordinates().equals(channel.readCoordinates()));
        if (reachedPoint.isPresent()) {
            return List.of(
                    new Step.StartReplication(key, channel.name(), Step.Threads.SQL),
                    new Step.AwaitRelayLogsApplied(
                            key, channel.name(), input.policy().lostServers().repointTimeout()),
                    stop,
                    Step.ChangeSource.at(
                            key,
                            channel.name(),
                            target.key(),
                            new Position.Fixed(reachedPoint.get().successorCoordinates())));
        }
        OperationPolicy movePolicy = input.policy().otherFailures().operationPolicy();
        if (!movePolicy.pseudoGtidSettings().pattern().isConfigured()) {
            return List.of();
        }
        return List.of(
                stop,
                new Step.ReadPositions(key),
                Correlate.of(replica, target, movePolicy, movePolicy.catchUpTimeout(), /* isPrecheck= */ false),
                Step.ChangeSource.at(
                        key, channel.name(), target.key(), new Position.CorrelatedWith(key, target.key())));
    }

    private boolean hasPreviousSource() {
        return entry.previousSource().equals(Optional.of(channel.source()));
    }

    private Step stop(Step.Threads stopped) {
        return new Step.StopReplication(key, channel.name(), stopped);
    }
}
