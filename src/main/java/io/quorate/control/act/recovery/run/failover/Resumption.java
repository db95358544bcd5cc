package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.CompletionPlanner;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.FenceAttempts;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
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
        Optional<String> missing = intent.earlier()
                .required()
                .flatMap(required -> required.missingOn(server.get()))
                .map(gtids -> chosenSuccessor.get() + " lacks transactions that the interrupted recovery had found: "
                        + gtids.toLine());
        Optional<String> restartLoss = otherServers.stream()
                .flatMap(other -> describeRestartLoss(server.get(), other).stream())
                .findFirst()
                .or(() -> missing.filter(loss -> context.isReadOnlyAfterRestart(server.get())));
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
        intent.proposeInherited();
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
        promotedCandidate.keepsChannel =
                !successor.isReplica() && !successor.channels().isEmpty();
        promotedCandidate.lossDescription = missing.filter(loss -> restartLoss.isEmpty());
        restartLoss.ifPresent(context::record);
        return Optional.of(promotedCandidate);
    }

    /**
     * Returns the candidates of earlier attempts to the failed primary. One that is below its donor, or has no source, can
     * neither be chosen nor vouch for the commits that it has acknowledged.
     */
    void returnCandidates() throws FailoverAborted {
        ClusterIntent frozen = intent.current();
        List<InstanceKey> servers = frozen
                .serversWhere(entry -> entry.isRollback()
                        && (entry.role() == ServerIntent.Role.CANDIDATE
                                || entry.previous().isEmpty()))
                .stream()
                .filter(key -> !state.lostCandidates.contains(key))
                .toList();
        if (servers.isEmpty()) {
            return;
        }
        for (InstanceKey key : servers) {
            ServerIntent entry = frozen.server(key).orElseThrow();
            frozen = frozen.with(
                    key,
                    entry.withThreads(new ServerIntent.Threads(
                            /* io= */ false, entry.threads().sql())));
        }
        RecoveryConvergence.Result result = new RecoveryConvergence(
                        context,
                        context.guard(),
                        key -> key.equals(state.failure.failed()) || state.lostCandidates.contains(key))
                .runTowards(frozen, servers);
        FailoverAborted.throwIfInterrupted(result.report().guardRejection());
        state.failure = state.failure.withTopology(context.refreshWith(
                state.failure.topology(),
                servers.stream()
                        .filter(key -> !result.waiting().containsKey(key)
                                && !result.givenUp().containsKey(key))
                        .toList(),
                REPLICA_PROBE_TIMEOUT));
    }

    /** The stored intent ends the candidate's fence, which may have set the candidate read-only since its probe. */
    private Instance probeAfterFence(Instance candidate) throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(intent.awaitCommit());
        try (FenceAttempts.FenceLock lock =
                context.services().activity().fences().acquireLock(candidate.key(), tasks)) {
            return probeCandidate(candidate.key()).orElse(candidate);
        }
    }

    /** Without required GTIDs, nothing shows the loss of a commit that only the candidate had acknowledged. */
    private boolean mayHaveLostOnlyCopy(Instance candidate) {
        return context.isReadOnlyAfterRestart(candidate)
                && intent.earlier().required().isEmpty()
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

            throw new FailoverAborted(
                    Undo.REPLICAS_ONLY,
                    candidate
                            + " could not be made writable, and may have transactions that the other replicas lack; no replica is promoted");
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
                startLater(replicas, candidate);
                state.unreachableSuccessor = Optional.of(candidate);
                state.resetCandidates.remove(candidate);
            }
            throw new FailoverAborted(
                    Undo.REPLICAS_ONLY,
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
    private void startLater(List<Instance> replicas, InstanceKey successor) {
        Map<InstanceKey, String> stopped = new TreeMap<>(state.progress.lostReplicas());

        stopped.keySet()
                .retainAll(replicas.stream()
                        .filter(replica -> replica.upstream().equals(Optional.of(successor)))
                        .map(Instance::key)
                        .toList());
        intent.proposeInherited();
        tasks.await(new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS).retryLater(stopped));
    }

    private List<Instance> probeStoppedReplicas(RecoveryIntent inheritedIntent) {
        return List.copyOf(context.probeAll(inheritedIntent.stoppedReplicas(), REPLICA_PROBE_TIMEOUT)
                .values());
    }
}
