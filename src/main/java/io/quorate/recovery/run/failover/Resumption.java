package io.quorate.recovery.run.failover;

import io.quorate.concurrent.Tasks;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ThreadState;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.failover.CompletionPlanner;
import io.quorate.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.recovery.run.Blockages;
import io.quorate.recovery.run.FenceAttempts;
import io.quorate.recovery.run.IntentWriter;
import io.quorate.recovery.run.RecoveryContext;
import io.quorate.recovery.run.RecoveryRequest;
import io.quorate.recovery.run.failover.Aborted.Undo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The first phase of a {@link PrimaryFailover}: finds how far an interrupted recovery got with its candidate. */
final class Resumption {

    /** Generous, because a timeout here discards the candidate's catch-up. */
    private static final Duration CANDIDATE_PROBE_LIMIT = Duration.ofSeconds(5);

    /** Short, because the cluster has no writable server meanwhile. */
    private static final Duration REPLICA_PROBE_LIMIT = Duration.ofSeconds(2);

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

    /** Returns the candidate whose replication an interrupted recovery has already reset, if there is one. */
    Optional<Candidate> findPromoted() throws Aborted {
        Optional<RecoveryIntent> inherited = request.inherited();
        Optional<InstanceKey> chosen = inherited.flatMap(RecoveryIntent::successor);
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        Optional<Instance> server = probeCandidate(chosen.get());
        if (server.isEmpty()) {
            dropUnreachableCandidate(chosen.get(), inherited.get());
            return Optional.empty();
        }
        if (!CompletionPlanner.isPromoted(server.get(), state.failure)) {
            return Optional.empty();
        }

        context.record("replication is already reset on " + chosen.get() + "; resuming the remaining steps");
        intent.resume(inherited.get());
        CompletionStage<List<Instance>> replicas = tasks.fork(() -> probeStoppedReplicas(inherited.get()));
        Measurement seen = new ReplicaReader(context, planner).read(state.failure);
        state.measurement =
                seen.withBlockages(Blockages.findAndRecord(seen.positions().values(), context));
        Candidate promoted = new Candidate(new CompletionPlanner(context.policy())
                .plan(state.failure, server.get(), state.measurement, tasks.await(replicas)));
        promoted.executed = server.get().gtid().executed();
        return Optional.of(promoted);
    }

    /**
     * Probes a second time if the server answers a ping. A promoted server without replicas has commits that wait for
     * semi-sync, and these can block the query for its binary log position. The second probe leaves that query out.
     */
    private Optional<Instance> probeCandidate(InstanceKey candidate) {
        return context.probe(candidate, CANDIDATE_PROBE_LIMIT)
                .or(() -> answersPing(candidate) ? context.probe(candidate, CANDIDATE_PROBE_LIMIT) : Optional.empty());
    }

    private boolean answersPing(InstanceKey candidate) {
        try (ServerGateway server = context.gateways().withTimeout(candidate, PING_TIMEOUT)) {
            server.ping(PING_TIMEOUT);
            return true;
        } catch (ServerException unreachable) {
            return false;
        }
    }

    private void dropUnreachableCandidate(InstanceKey candidate, RecoveryIntent inherited) throws Aborted {
        state.progress.addParticipant(candidate);
        state.hasGivenUpPromotion = true;
        abortIfItHasReplicas(candidate, inherited);
        state.progress.error(FenceAttempts.candidateStep(candidate));
        steps.fenceHalfPromoted(candidate);
    }

    /**
     * Handles a candidate that could not be made writable. Another replica is promoted only if the candidate was
     * unreachable and is therefore being fenced; otherwise the failover is aborted.
     */
    void giveUpPromotion(InstanceKey candidate) throws Aborted {
        state.progress.addParticipant(candidate);
        state.hasGivenUpPromotion = true;
        if (!state.progress.lost().containsKey(candidate)) {
            state.freeze = planner.inheritedFreeze(state.failure);
            throw new Aborted(
                    Undo.FREEZE,
                    candidate
                            + " stays read-only with replication reset, and may have transactions that the other replicas"
                            + " lack; no replica is promoted. Run set-writeable on it, and relocate the other replicas below it");
        }
        abortIfItHasReplicas(candidate, request.inherited().orElseThrow());
    }

    /**
     * Aborts this recovery if replicas already point at the unreachable candidate that the interrupted recovery had
     * chosen. That candidate had become the primary, so replacing it requires a new failover.
     */
    private void abortIfItHasReplicas(InstanceKey candidate, RecoveryIntent inherited) throws Aborted {
        List<Instance> replicas = probeStoppedReplicas(inherited);
        boolean hasReplicas = replicas.stream()
                .flatMap(replica -> replica.channels().stream())
                .anyMatch(channel -> channel.source().equals(candidate));
        if (hasReplicas) {
            replicas.stream()
                    .filter(replica ->
                            replica.channels().stream().anyMatch(channel -> channel.ioThread() == ThreadState.STOPPED))
                    .forEach(replica -> {
                        state.progress.addLostReplica(replica.key(), "it was left stopped");
                        context.record("lost: " + replica.key() + ": the interrupted recovery left it stopped");
                    });
            throw new Aborted(
                    Undo.NOTHING,
                    candidate + " was promoted before the previous leader failed, and is now unreachable: acknowledge"
                            + " this recovery to allow another failover");
        }
    }

    private List<Instance> probeStoppedReplicas(RecoveryIntent inherited) {
        return List.copyOf(
                context.probeAll(inherited.cutOff(), REPLICA_PROBE_LIMIT).values());
    }
}
