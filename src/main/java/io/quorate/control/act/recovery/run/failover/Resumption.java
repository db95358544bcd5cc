package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.CompletionPlanner;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.FenceAttempts;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The first phase of a {@link PrimaryFailover}: finds how far an interrupted recovery got with its candidate. */
final class Resumption {

    /** Generous, because a timeout here discards the candidate's catch-up. */
    private static final Duration CANDIDATE_PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** Short, because the cluster has no writable server meanwhile. */
    private static final Duration REPLICA_PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** As long as the catch-up itself may take by default. */
    private static final Duration RELAY_LOG_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration SHORT_RELAY_LOG_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final Tasks tasks;
    private final DeadPrimaryPlanner planner;
    private final IntentWriter intent;
    private final FailoverState state;
    private final CandidateSteps steps;

    Resumption(
            RecoveryContext context,
            DeadPrimaryPlanner planner,
            IntentWriter intent,
            FailoverState state,
            CandidateSteps steps) {
        this.context = context;
        this.request = context.request();
        this.tasks = context.tasks();
        this.planner = planner;
        this.intent = intent;
        this.state = state;
        this.steps = steps;
    }

    /** Returns the interrupted recovery's candidate if replication has already been reset on that candidate. */
    Optional<ChosenCandidate> findPromotedCandidate() throws FailoverAborted {
        Optional<RecoveryIntent> inheritedIntent = request.inheritedIntent();
        Optional<InstanceKey> chosenSuccessor = inheritedIntent.flatMap(RecoveryIntent::successor);
        if (chosenSuccessor.isEmpty()) {
            return Optional.empty();
        }
        state.resetCandidates.add(chosenSuccessor.get());
        Optional<Instance> server = probeCandidate(chosenSuccessor.get());
        if (server.isEmpty()) {
            dropUnreachableCandidate(chosenSuccessor.get(), inheritedIntent.get());
            return Optional.empty();
        }
        if (!CompletionPlanner.isPromoted(server.get(), state.failure)) {
            return Optional.empty();
        }
        List<Instance> otherServers =
                context.isReadOnlyAfterRestart(server.get()) ? probeOthers(chosenSuccessor.get()) : List.of();
        Optional<String> restartLoss = otherServers.stream()
                .flatMap(other -> describeRestartLoss(server.get(), other).stream())
                .findFirst();
        if ((restartLoss.isPresent() || mayHaveLostOnlyCopy(server.get()))
                && !hasReplicas(chosenSuccessor.get(), otherServers)) {
            state.hasAbandonedPromotion = true;
            String loss = (restartLoss.isPresent() ? " lost" : " may have lost") + " transactions in a restart";
            state.recordError(chosenSuccessor.get() + loss + " during its promotion");
            steps.fencePossiblyWritableCandidate(chosenSuccessor.get(), "it" + loss);
            return Optional.empty();
        }

        context.record("replication is already reset on " + chosenSuccessor.get() + "; resuming the remaining steps");
        boolean wasFenced = isBeingFenced(chosenSuccessor.get());
        intent.proposeInherited(inheritedIntent.get());
        Instance successor = wasFenced ? probeAfterFence(server.get()) : server.get();
        CompletionStage<List<Instance>> replicas = tasks.fork(() -> probeStoppedReplicas(inheritedIntent.get()));
        Measurement measurement = new ReplicaReader(context, planner).read(state.failure);
        state.measurement = measurement.withBlockages(
                Blockages.findAndRecord(measurement.positions().values(), context));
        ChosenCandidate promotedCandidate = new ChosenCandidate(new CompletionPlanner(context.policy())
                .plan(
                        state.failure,
                        successor,
                        state.measurement,
                        tasks.await(replicas),
                        state.acknowledgers.read(chosenSuccessor.get())));
        promotedCandidate.executedGtids = successor.gtid().executed();
        promotedCandidate.restartLoss = restartLoss;
        restartLoss.ifPresent(context::record);
        return Optional.of(promotedCandidate);
    }

    /**
     * A candidate that was copying transactions from another replica is no longer a replica of the failed primary, and
     * so can neither be chosen nor acknowledge the successor's commits. This points the candidate back. If that takes long
     * and another replica may be promoted, the candidate keeps its source instead. The inherited intent need not name the
     * candidate, because a catch-up begins before that intent is committed.
     */
    void settleCatchUp() {
        if (state.hasAbandonedPromotion || request.inheritedIntent().isEmpty()) {
            return;
        }
        List<Instance> replicas = probeStoppedReplicas(request.inheritedIntent().get());
        refresh(replicas.stream().filter(this::hasMovedSinceDiagnosis).toList());
        List<Instance> copying = replicas.stream()
                .filter(replica -> isCopying(replica, replicas))
                .toList();
        if (copying.isEmpty()) {
            return;
        }
        boolean areNeededAsCandidates = planner.prepare(state.failure) instanceof Refusal;
        Duration timeout = areNeededAsCandidates ? RELAY_LOG_TIMEOUT : SHORT_RELAY_LOG_TIMEOUT;
        PlanReport report = context.run(Plan.of(new Stage(
                "Return the candidates to their former source",
                copying.stream().map(replica -> returnSteps(replica, timeout)).toList())));
        List<Instance> unmoved = copying.stream()
                .filter(replica -> report.servers().stream()
                        .noneMatch(server ->
                                server.key().equals(replica.key()) && server.hasCompleted(Step.ChangeSource.class)))
                .toList();
        if (!areNeededAsCandidates && !unmoved.isEmpty()) {
            unmoved.forEach(replica -> state.catchUpUndo.recordInherited(replica, state.failure.failed()));
            context.run(Plan.of(new Stage(
                    "Let the former candidates replicate",
                    unmoved.stream().map(Resumption::startSteps).toList())));
        }
        refresh(copying);
    }

    private boolean hasMovedSinceDiagnosis(Instance replica) {
        return replica.isReplica()
                && state.failure
                        .topology()
                        .member(replica.key())
                        .filter(member -> !member.observation().upstream().equals(replica.upstream()))
                        .isPresent();
    }

    /** Whether the replica's source is another stopped replica, which has not been promoted. */
    private boolean isCopying(Instance replica, List<Instance> stoppedReplicas) {
        return replica.channel()
                .filter(ReplicationChannel::usesGtid)
                .map(ReplicationChannel::source)
                .filter(state.failure.stoppedByRecovery()::contains)
                .filter(source -> stoppedReplicas.stream()
                        .noneMatch(other ->
                                other.key().equals(source) && CompletionPlanner.isPromoted(other, state.failure)))
                .isPresent();
    }

    private ServerSteps returnSteps(Instance candidate, Duration relayLogTimeout) {
        InstanceKey key = candidate.key();
        ReplicationChannel channel = candidate.channel().orElseThrow();
        String name = channel.name();
        return ServerSteps.of(
                key,
                ServerSteps.FailurePolicy.REPORT_ONLY,
                new Step.StopReplication(key, name, Step.Threads.IO),
                new Step.AwaitRelayLogsApplied(key, name, relayLogTimeout),
                new Step.StopReplication(key, name, Step.Threads.BOTH),
                Step.ChangeSource.byGtid(key, name, state.failure.failed(), channel.gtidMode()),
                new Step.StartReplication(key, name, Step.Threads.SQL));
    }

    private static ServerSteps startSteps(Instance candidate) {
        InstanceKey key = candidate.key();
        return ServerSteps.of(
                key,
                ServerSteps.FailurePolicy.REPORT_ONLY,
                new Step.StartReplication(key, candidate.channel().orElseThrow().name(), Step.Threads.BOTH));
    }

    private void refresh(List<Instance> servers) {
        if (!servers.isEmpty()) {
            state.failure = state.failure.withTopology(context.refresh(
                    state.failure.topology(),
                    servers.stream().map(Instance::key).toList(),
                    CANDIDATE_PROBE_TIMEOUT));
        }
    }

    /** The stored intent ends the candidate's fence, which may have set the candidate read-only since its probe. */
    private Instance probeAfterFence(Instance candidate) throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(tasks.await(intent.committed()));
        try (FenceAttempts.FenceLock lock =
                context.services().activity().fences().acquireLock(candidate.key(), tasks)) {
            return probeCandidate(candidate.key()).orElse(candidate);
        }
    }

    /** No server shows the loss of a commit that only the candidate had acknowledged, and a lossless cluster needs proof. */
    private boolean mayHaveLostOnlyCopy(Instance candidate) {
        return context.isReadOnlyAfterRestart(candidate)
                && state.failure.designatedSuccessor().isEmpty()
                && AcknowledgerQuorum.of(state.failure, context.policy())
                        .filter(quorum -> quorum.members().contains(candidate.key()))
                        .isPresent();
    }

    private Optional<String> describeRestartLoss(Instance candidate, Instance other) {
        if (!other.key().equals(state.failure.failed())) {
            return WritabilityAdjustment.describeLoss(
                    candidate, other, other.channels().size() > 1);
        }
        return other.gtid()
                .executed()
                .flatMap(committed ->
                        candidate.gtid().executed().map(executed -> UnreplicatedTransactions.of(committed, executed)))
                .filter(missing -> !missing.isEmpty())
                .map(missing -> candidate.key() + " has restarted, and lacks transactions of " + other.key() + ": "
                        + missing.toLine());
    }

    /** After a forced failover, the old primary may be the only server that shows what the candidate has lost. */
    private List<Instance> probeOthers(InstanceKey candidate) {
        List<InstanceKey> others = Stream.concat(
                        request.inheritedIntent().orElseThrow().stoppedReplicas().stream(),
                        state.failure.topology().members().stream().map(Member::key))
                .filter(key -> !key.equals(candidate)
                        && (request.primaryMayBeRunning() || !key.equals(state.failure.failed())))
                .distinct()
                .toList();
        return List.copyOf(context.probeAll(others, REPLICA_PROBE_TIMEOUT).values());
    }

    private static boolean hasReplicas(InstanceKey candidate, List<Instance> servers) {
        return servers.stream()
                .flatMap(replica -> replica.channels().stream())
                .anyMatch(channel -> channel.source().equals(candidate));
    }

    /**
     * Probes a second time if the server answers a ping. A promoted server without replicas has commits that wait for
     * semi-sync, and these can block the query for its binary log position. The second probe leaves that query out.
     */
    private Optional<Instance> probeCandidate(InstanceKey candidate) {
        return context.probe(candidate, CANDIDATE_PROBE_TIMEOUT)
                .or(() ->
                        answersPing(candidate) ? context.probe(candidate, CANDIDATE_PROBE_TIMEOUT) : Optional.empty());
    }

    private boolean answersPing(InstanceKey candidate) {
        try (ServerGateway server = context.gateways().withTimeout(candidate, PING_TIMEOUT)) {
            server.ping(PING_TIMEOUT);
            return true;
        } catch (ServerException unreachable) {
            return false;
        }
    }

    private void dropUnreachableCandidate(InstanceKey candidate, RecoveryIntent inheritedIntent)
            throws FailoverAborted {
        state.progress.addParticipant(candidate);
        state.hasAbandonedPromotion = true;
        abortIfCandidateHasReplicas(candidate, inheritedIntent);
        state.progress.addError(FenceAttempts.candidateFenceMessage(candidate));
        steps.fencePossiblyWritableCandidate(candidate, "it is unreachable");
    }

    /**
     * Handles a candidate that could not be made writable. If the candidate is unreachable, it is being fenced, and
     * another replica may be promoted. If it is still reachable, the failover is aborted.
     */
    void abandonPromotion(InstanceKey candidate) throws FailoverAborted {
        state.progress.addParticipant(candidate);
        state.hasAbandonedPromotion = true;
        if (state.lostCandidates.contains(candidate) && !state.fencedCandidates.contains(candidate)) {
            dropUnreachableCandidate(candidate, request.inheritedIntent().orElseThrow());
            return;
        }
        if (!state.progress.lostReplicas().containsKey(candidate)) {
            state.freeze = planner.freezeOfInterruptedRecovery(state.failure);
            throw new FailoverAborted(
                    Undo.RESTART_REPLICAS,
                    candidate
                            + " stays read-only with replication reset, and may have transactions that the other replicas"
                            + " lack; no replica is promoted. Run set-writeable on it, and relocate the other replicas below it");
        }
        abortIfCandidateHasReplicas(candidate, request.inheritedIntent().orElseThrow());
    }

    /**
     * Aborts this recovery if replicas already point at the unreachable candidate that the interrupted recovery had
     * chosen. That candidate had become the primary, so replacing it requires a new failover.
     */
    private void abortIfCandidateHasReplicas(InstanceKey candidate, RecoveryIntent inheritedIntent)
            throws FailoverAborted {
        List<Instance> replicas = probeStoppedReplicas(inheritedIntent);
        if (hasReplicas(candidate, replicas)) {
            replicas.stream()
                    .filter(replica ->
                            replica.channels().stream().anyMatch(channel -> channel.ioThread() == ThreadState.STOPPED))
                    .forEach(replica -> {
                        state.progress.addLostReplica(replica.key(), "it was left stopped");
                        context.record("lost: " + replica.key() + ": the interrupted recovery left it stopped");
                    });
            fenceOldPrimary(candidate);
            if (!isBeingFenced(candidate)) {
                startLater(replicas, candidate, inheritedIntent);
                state.unreachableSuccessor = Optional.of(candidate);
                state.resetCandidates.remove(candidate);
            }
            throw new FailoverAborted(
                    Undo.NOTHING,
                    candidate + " was promoted before the previous leader failed, and is now unreachable: acknowledge"
                            + " this recovery to allow another failover");
        }
    }

    /** The publication of the successor, which would have fenced the old primary, may have been lost with the leader. */
    private void fenceOldPrimary(InstanceKey successor) {
        ReplicatedLog log = context.services().log();
        log.state()
                .recoveries()
                .serverStatuses()
                .of(state.failure.failed())
                .filter(status -> status.state() == ServerStatus.State.REPLACING
                        && status.primary().equals(successor))
                .ifPresent(status ->
                        tasks.await(new StatusWriter(log, tasks).commit(status, ServerStatus.Event.FENCE, "")));
    }

    private boolean isBeingFenced(InstanceKey candidate) {
        return state.progress.lostReplicas().containsKey(candidate)
                || context.services()
                        .log()
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .isFenced(candidate);
    }

    /** The successor may still be running, and its commits then wait for the replicas that were repointed but not started. */
    private void startLater(List<Instance> replicas, InstanceKey successor, RecoveryIntent inheritedIntent) {
        Map<InstanceKey, String> stopped = new TreeMap<>(state.progress.lostReplicas());

        stopped.keySet()
                .retainAll(replicas.stream()
                        .filter(replica -> replica.upstream().equals(Optional.of(successor)))
                        .map(Instance::key)
                        .toList());
        intent.proposeInherited(inheritedIntent);
        tasks.await(new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS).retryLater(stopped));
    }

    private List<Instance> probeStoppedReplicas(RecoveryIntent inheritedIntent) {
        return List.copyOf(context.probeAll(inheritedIntent.stoppedReplicas(), REPLICA_PROBE_TIMEOUT)
                .values());
    }
}
