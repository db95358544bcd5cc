package io.quorate.control.act.recovery.plan.retry;

import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides the next attempt to repoint a replica that a recovery could not repoint at the time. Hours may have passed,
 * so the decision relies on fresh probes and not on the recovery's plan. Has no side effects.
 *
 * @param promotionPoint the coordinates of the promotion; empty with GTIDs, and on a node that did not run the recovery
 */
public record RetryPlanner(RecoveryRecord recovery, RecoveryPolicy policy, Optional<PromotionPoint> promotionPoint) {

    /** What to do with the replica now. */
    public sealed interface Decision {}

    /** The replica needs nothing more. */
    public record Done() implements Decision {}

    /** Try again later. */
    public record Wait(String reason) implements Decision {}

    /** The replica cannot be repointed, and is left as it is. */
    public record GiveUp(String reason) implements Decision {}

    /** Run these steps, then decide again. */
    public record Run(ServerSteps steps) implements Decision {}

    /** Whether the replica is started after repointing. False if an operator had stopped it before the failure. */
    public boolean shouldStartReplication(Instance replica) {
        return recovery.intent()
                        .filter(intent -> intent.stoppedReplicas().contains(replica.key()))
                        .isPresent()
                || replica.channel()
                        .filter(channel -> !channel.isStoppedByOperator())
                        .isPresent();
    }

    /**
     * Decides the next attempt.
     *
     * @param target the new source, probed after the replica; empty if the recovery found none
     */
    public Decision decide(
            Instance replica, Optional<Blockage> blockage, Optional<Instance> target, boolean shouldStartReplication) {
        Optional<ReplicationChannel> attachedChannel =
                replica.channel().filter(channel -> !channel.source().isDetached());
        if (attachedChannel.isEmpty()) {
            return new GiveUp("its replication was reset or detached");
        }
        if (blockage.equals(Optional.of(Blockage.STOP_PENDING))) {
            return new Wait(Blockage.STOP_PENDING.describe());
        }
        ReplicationChannel channel = attachedChannel.get();
        if (target.isEmpty()
                && recovery.kind().replacesPrimary()
                && channel.source().equals(failedServer())) {
            return new GiveUp("the recovery ended without a new primary");
        }
        if (target.isEmpty() || keepsItsSource(channel, target.get())) {
            return resume(replica.key(), channel, shouldStartReplication);
        }
        Optional<Decision> obstacle = obstacle(new Replica(replica, channel), target.get());
        if (obstacle.isPresent() && shouldStartReplication && canResumeBelowFailedSource(channel)) {
            return resume(replica.key(), channel, /* shouldStartReplication= */ true);
        }
        return obstacle.orElseGet(
                () -> repoint(new Replica(replica, channel), blockage, target.get(), shouldStartReplication));
    }

    /** An intermediate source may come back, so a replica that cannot be moved must not stay stopped. */
    private boolean canResumeBelowFailedSource(ReplicationChannel channel) {
        return !recovery.kind().replacesPrimary()
                && channel.source().equals(failedServer())
                && channel.ioThread() == ThreadState.STOPPED
                && !channel.sqlThread().isRunning()
                && (!channel.wouldPurgeRelayLogs() || channel.isSqlThreadUpToDate());
    }

    private InstanceKey failedServer() {
        return recovery.failure().key();
    }

    /**
     * Whether the replica's source must not be changed: the replica is already repointed, an operator has moved it, or
     * the failed server is back in service.
     */
    private boolean keepsItsSource(ReplicationChannel channel, Instance target) {
        boolean isPrimaryFailover = recovery.kind().replacesPrimary();
        if (channel.source().equals(failedServer()) && !target.key().equals(failedServer())) {
            return channel.ioThread().isRunning()
                    && (!isPrimaryFailover || (target.isReplica() && target.isReadOnly()));
        }
        boolean isStoppedBelowFormerSibling = isPrimaryFailover
                && channel.ioThread() == ThreadState.STOPPED
                && recovery.failure().replicas().contains(channel.source());
        return channel.source().equals(target.key()) || !isStoppedBelowFormerSibling;
    }

    private Decision resume(InstanceKey key, ReplicationChannel channel, boolean shouldStartReplication) {
        boolean isStarted =
                channel.ioThread() != ThreadState.STOPPED && channel.sqlThread().isRunning();
        if (!shouldStartReplication
                || channel.isReplicating()
                || (isStarted && channel.source().equals(failedServer()))) {
            return new Done();
        }
        if (isStarted) {
            return new Wait("it is not connected to " + channel.source() + " yet");
        }
        if (channel.sqlError().isPresent()) {
            return new GiveUp("its SQL thread stopped with error " + channel.sqlError());
        }
        if (channel.ioError().isPresent() && !channel.ioError().isLostConnection()) {
            return new GiveUp("its I/O thread stopped with error " + channel.ioError());
        }
        return new Run(ServerSteps.of(
                key,
                ServerSteps.FailurePolicy.REPORT_ONLY,
                Step.StartReplication.withShortNetTimeout(key, channel.name())));
    }

    private Optional<Decision> obstacle(Replica replica, Instance target) {
        List<String> reasons = policy.compatibility().incompatibilities(replica.instance(), target);
        if (!reasons.isEmpty()) {
            return Optional.of(new GiveUp(String.join("; ", reasons)));
        }
        // A new primary will never get the replica's extra transactions, and repointing would delete the relay logs
        // that hold them, so give up. Any other new source may just be lagging, so wait.
        return extraTransactions(replica, target)
                .map(extraGtids -> recovery.kind().replacesPrimary()
                        ? new GiveUp("it holds transactions that " + target.key() + " lacks: " + extraGtids.toLine())
                        : new Wait("it is ahead of " + target.key()));
    }

    /** What the replica received and the target lacks; the replica's own errant transactions do not count. */
    private static Optional<GtidSet> extraTransactions(Replica replica, Instance target) {
        Instance server = replica.instance();
        return server.gtid()
                .executed()
                .map(executed ->
                        replica.channel().retrievedGtids().map(executed::union).orElse(executed))
                .flatMap(received -> target.gtid().executed().map(received::subtract))
                // A commit that waits for semi-sync reaches the replicas before it is in the target's executed GTIDs.
                .map(extraGtids -> target.semiSync().waitingCommits() == 0
                        ? extraGtids
                        : extraGtids.subtract(
                                UnreplicatedTransactions.writtenBy(extraGtids, target.serverUuid(), target.serverId())))
                .map(extraGtids -> extraGtids.<GtidSet>fold(
                        oracle -> oracle.without(oracle.sourceUuids().stream()
                                .filter(uuid -> uuid.toString().equalsIgnoreCase(server.serverUuid()))
                                .collect(Collectors.toSet())),
                        mariaDb -> mariaDb.withoutServers(Set.of(server.serverId()))))
                .filter(extraGtids -> !extraGtids.isEmpty());
    }

    private Decision repoint(
            Replica replica, Optional<Blockage> blockage, Instance target, boolean shouldStartReplication) {
        List<Step> steps = new ArrayList<>(repointSteps(replica, target));
        if (steps.isEmpty()) {
            return new GiveUp("without GTIDs or Pseudo-GTID its position on " + target.key() + " is not known");
        }
        if (shouldStartReplication) {
            steps.add(Step.StartReplication.withShortNetTimeout(
                    replica.key(), replica.channel().name()));
        }
        ServerSteps fullRepoint = new ServerSteps(replica.key(), ServerSteps.FailurePolicy.REPORT_ONLY, steps);
        return RepointSteps.stoppingOnlyIoThread(fullRepoint, List.of(replica.channel()))
                .<Decision>map(Run::new)
                .or(() -> blockage.filter(Blockage::preventsStop).map(cause -> new Wait(cause.describe())))
                .orElseGet(() -> new Run(fullRepoint));
    }

    /** The steps up to and including the change of source; empty if no positioning method applies. */
    private List<Step> repointSteps(Replica replica, Instance target) {
        // On a multi-source MariaDB replica two clusters can share a GTID domain, which makes the position ambiguous.
        if (ClusterScope.isMultiSource(replica.instance())
                && replica.instance().version().isMariaDb()
                && replica.instance().gtid().executed().isEmpty()) {
            return List.of();
        }
        InstanceKey key = replica.key();
        ReplicationChannel channel = replica.channel();
        Step stop = new Step.StopReplication(key, channel.name(), Step.Threads.BOTH);
        boolean isMariaDb = replica.instance().version().isMariaDb();
        if (isMariaDb || channel.usesGtid() || replica.instance().gtid().mode().equals("ON")) {
            Positioning gtidPositioning = isMariaDb ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
            return List.of(stop, Step.ChangeSource.byGtid(key, channel.name(), target.key(), gtidPositioning));
        }
        Optional<PromotionPoint> reachedPoint = promotionPoint.filter(
                candidatePoint -> candidatePoint.successor().equals(target.key())
                        && channel.source().equals(failedServer())
                        && channel.ioThread() == ThreadState.STOPPED
                        && candidatePoint.failedPrimaryCoordinates().equals(channel.readCoordinates()));
        if (reachedPoint.isPresent()) {
            return List.of(
                    new Step.StartReplication(key, channel.name(), Step.Threads.SQL),
                    new Step.AwaitRelayLogsApplied(
                            key, channel.name(), policy.lostServers().repointTimeout()),
                    stop,
                    Step.ChangeSource.at(
                            key,
                            channel.name(),
                            target.key(),
                            new Position.Fixed(reachedPoint.get().successorCoordinates())));
        }
        OperationPolicy movePolicy = policy.otherFailures().operationPolicy();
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
}
