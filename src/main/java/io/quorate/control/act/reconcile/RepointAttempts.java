package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.config.keys.RepairKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.reconcile.plan.ReconnectIntent;
import io.quorate.control.act.reconcile.plan.RepointRules;
import io.quorate.control.act.reconcile.plan.ServerFacts;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.plan.retry.RetryPlanner;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.StepJournal;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps trying to repoint a replica after a recovery has failed to repoint it. The same object is used for as long as
 * the replica's status stays the same. Blocks the calling thread. Not for concurrent use.
 */
final class RepointAttempts {

    private static final Logger LOG = LoggerFactory.getLogger(RepointAttempts.class);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BACKOFF_SECONDS = 30;

    /**
     * The limit on timeline entries about failed attempts, so that retries that last for days do not fill the timeline.
     */
    private static final int MAX_TIMELINE_ENTRIES = 10;

    private final RecoveryServices services;
    private final ServerStatus status;
    private final InstanceKey key;
    private final StepJournal journal;
    private final Set<String> recordedReasons = new HashSet<>();

    /** The replica's channel from the replaced primary, if its I/O thread was not stopped at the last probe. */
    private Optional<ReplicationChannel> channelFromOldPrimary = Optional.empty();

    /** Whether the replica would let the replaced primary commit while its fence cannot be enforced. */
    private boolean mayAcknowledgeOldPrimary;

    private boolean shouldReplicate;
    private int failureCount;
    private Duration retryDelay = Duration.ZERO;

    RepointAttempts(RecoveryServices services, ServerStatus status) {
        this.services = services;
        this.status = status;
        this.key = status.key();
        this.journal = new StepJournal(status.recoveryUid(), services.log(), services.tasks());
        journal.open();
    }

    ServerStatus status() {
        return status;
    }

    /** Makes one attempt, and returns the minimum time until the next attempt. */
    Duration attempt(ServerRepair.Repoint repair, LeaderLease lease) {
        retryDelay = Duration.ZERO;
        StepGuard guard = lease.and(() -> RepointRules.reasonNotToRepoint(
                repair,
                services.log().state(),
                services.activity().isMoving(key),
                services.tasks().instant()));
        try {
            if (guard.rejectionReason().isEmpty()) {
                RetryPlanner.Decision decision = decide(repair);
                if (decision instanceof RetryPlanner.Run && shouldReplicate) {
                    recordThatThreadsMayBeStopped(repair);
                }
                if (decision instanceof RetryPlanner.Run && channelFromOldPrimary.isPresent()) {
                    // The decision holds only if no further event arrives from the old primary.
                    if (!stopIoThread(channelFromOldPrimary.get(), guard)) {
                        return retryDelay;
                    }
                    decision = decide(repair);
                }
                if (decision instanceof RetryPlanner.GiveUp
                        && mayAcknowledgeOldPrimary
                        && !stopIoThread(channelFromOldPrimary.orElseThrow(), guard)) {
                    return retryDelay;
                }
                carryOut(decision, guard);
            }
        } catch (RuntimeException e) {
            LOG.warn("Attempt to repoint [{}] failed: [{}]", key, e.toString());
        }
        return retryDelay;
    }

    /**
     * The next leader would take threads that this attempt leaves stopped for an operator's decision. With this tag,
     * {@code RepairReplication} starts them.
     */
    private void recordThatThreadsMayBeStopped(ServerRepair.Repoint repair) {
        InstanceKey clusterMember = RepointRules.target(repair).orElse(key);
        String progress = RepairProgress.BEFORE_REPOINT.toTag();
        if (services.policies().of(clusterMember.toString()).values().get(RepairKeys.REPAIR_REPLICATION)
                && !ServerFacts.tag(services.log().state(), key, RepairProgress.TAG)
                        .equals(Optional.of(progress))) {
            services.tasks()
                    .await(services.log().propose(new MetadataChange.PutTag(key, RepairProgress.TAG, progress)));
        }
    }

    private boolean stopIoThread(ReplicationChannel channel, StepGuard guard) {
        return run(
                ServerSteps.of(
                        key,
                        ServerSteps.FailurePolicy.REPORT_ONLY,
                        new Step.StopReplication(key, channel.name(), Step.Threads.IO)),
                guard);
    }

    private void carryOut(RetryPlanner.Decision decision, StepGuard guard) {
        if (decision instanceof RetryPlanner.Run run) {
            run(run.steps(), guard);
        } else if (decision instanceof RetryPlanner.Wait wait) {
            recordWaitReason(wait.reason());
        } else if (decision instanceof RetryPlanner.GiveUp giveUp) {
            commitFinalStatus(
                    ServerStatus.Event.LOST, key + " cannot be repointed and keeps its source: " + giveUp.reason());
        } else {
            commitFinalStatus(ServerStatus.Event.REJOINED, "background repointing of " + key + " is complete");
        }
    }

    private RetryPlanner.Decision decide(ServerRepair.Repoint repair) {
        RecoveryRecord recovery = repair.recovery();
        mayAcknowledgeOldPrimary = false;
        Instance replica;
        Optional<Blockage> blockage;
        try (ServerGateway gateway = services.gateways().withTimeout(key, REPLY_TIMEOUT)) {
            // Look for a blockage (such as a hanging STOP REPLICA) before probing. If the statement completes between
            // the two calls, the probe then shows its effect.
            blockage = gateway.clients().findBlockage(/* hasBacklog= */ true);
            replica = gateway.probe();
        } catch (ServerException e) {
            backOff();
            boolean isDown = e.failure().kind() == ProbeFailure.Kind.REFUSED
                    && recovery.result()
                            .filter(result -> result.lostReplicas().contains(key))
                            .isPresent();
            return isDown ? new RetryPlanner.GiveUp("it is down") : new RetryPlanner.Wait("it is unreachable");
        }
        Optional<InstanceKey> targetKey = RepointRules.target(repair);
        Optional<Instance> target = targetKey.flatMap(this::probe);
        if (targetKey.isPresent() && target.isEmpty()) {
            backOff();
            return new RetryPlanner.Wait(targetKey.get() + " is unreachable");
        }
        Optional<RetryPlanner.Decision> cycle = target.flatMap(this::checkForCycle);
        if (cycle.isPresent()) {
            return cycle.get();
        }
        if (ClusterScope.isMultiSource(replica)) {
            Set<InstanceKey> sources = new HashSet<>(recovery.failure().replicas());
            sources.add(status.failed());
            targetKey.ifPresent(sources::add);
            replica = ClusterScope.of(sources, target.stream().toList()).view(replica);
        }
        String cluster = recovery.kind().replacesPrimary()
                ? status.primary().toString()
                : recovery.failure().clusterName();
        RetryPlanner planner = new RetryPlanner(
                recovery,
                services.policies().of(cluster).recovery(),
                Optional.ofNullable(services.activity().promotionPoints().get(recovery.uid())));
        channelFromOldPrimary = replica.channel()
                .filter(channel -> recovery.kind().replacesPrimary()
                        && channel.source().equals(status.failed())
                        && channel.ioThread() != ThreadState.STOPPED);
        mayAcknowledgeOldPrimary = channelFromOldPrimary.isPresent()
                && replica.semiSync().mayAcknowledge()
                && services.log().state().recoveries().serverStatuses().isFenced(status.failed());
        // Remember that the replica should run: an attempt that fails half-way leaves it stopped, which would look like
        // an operator's decision.
        shouldReplicate |= planner.shouldStartReplication(replica) || isStoppedByForcedReconnect(replica);
        return planner.decide(replica, blockage, target, shouldReplicate);
    }

    private boolean isStoppedByForcedReconnect(Instance replica) {
        return ReconnectIntent.of(services.log().state(), key).isPresent()
                && replica.channel()
                        .filter(channel -> channel.sqlThread().isRunning())
                        .isPresent();
    }

    /**
     * Empty if the target does not replicate from this replica, directly or indirectly. Otherwise repointing would create
     * a cycle.
     */
    private Optional<RetryPlanner.Decision> checkForCycle(Instance target) {
        Set<InstanceKey> upstreamServers = new HashSet<>(Set.of(status.failed()));
        Optional<InstanceKey> nextSource = target.channel().map(ReplicationChannel::source);
        while (nextSource.isPresent() && !nextSource.get().isDetached() && upstreamServers.add(nextSource.get())) {
            if (nextSource.get().equals(key)) {
                return Optional.of(new RetryPlanner.GiveUp(target.key() + " now replicates from it"));
            }
            Optional<Instance> source = probe(nextSource.get());
            if (source.isEmpty()) {
                backOff();
                return Optional.of(
                        new RetryPlanner.Wait(nextSource.get() + ", a source of " + target.key() + ", is unreachable"));
            }
            nextSource = source.flatMap(Instance::channel).map(ReplicationChannel::source);
        }
        return Optional.empty();
    }

    private Optional<Instance> probe(InstanceKey server) {
        try (ServerGateway gateway = services.gateways().withTimeout(server, REPLY_TIMEOUT)) {
            return Optional.of(gateway.probe());
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns whether all steps succeeded. */
    private boolean run(ServerSteps steps, StepGuard guard) {
        try (ServerWriters writers = services.writers(WriteClaim.Kind.REPAIR, "repoint", guard, guard)) {
            PlanReport report = new PlanExecutor(
                            writers, services.tasks(), new LoweredTimeouts(services.log(), services.tasks()))
                    .run(Plan.of(Stage.of("Repoint " + key, steps)), guard, step -> {});
            report.servers().forEach(this::recordReport);
            return report.failures().isEmpty();
        }
    }

    private void recordReport(ServerStepsReport report) {
        report.failure()
                .ifPresentOrElse(
                        failedStep -> {
                            backOff();
                            recordWaitReason(failedStep.step().describe() + " failed: "
                                    + failedStep.outcome().reason());
                        },
                        () -> report.steps().forEach(step -> journal.record(step.describe())));
    }

    private void backOff() {
        failureCount = Math.min(failureCount + 1, MAX_BACKOFF_SECONDS);
        retryDelay = Duration.ofSeconds(failureCount);
    }

    private void recordWaitReason(String reason) {
        if (recordedReasons.size() < MAX_TIMELINE_ENTRIES && recordedReasons.add(reason)) {
            journal.record(key + " is not repointed yet: " + reason);
        }
    }

    private void commitFinalStatus(ServerStatus.Event event, String message) {
        services.tasks().await(new StatusWriter(services.log(), services.tasks()).commit(status, event, message));
    }
}
