package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.converge.InterruptedFailover;
import io.quorate.control.act.recovery.plan.converge.InterruptedPromotion;
import io.quorate.control.act.recovery.plan.converge.PrimaryChoice;
import io.quorate.control.act.recovery.plan.converge.PrimaryChoice.Promoted;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.OpeningPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The first phase of a {@link PrimaryFailover}: keeps, fences or returns the candidates of earlier attempts, as {@link InterruptedFailover} decides. */
final class EarlierCandidates {

    /** Generous, because a timeout here discards the candidate's catch-up. */
    private static final Duration CANDIDATE_PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** Short, because the cluster has no writable server meanwhile. */
    private static final Duration REPLICA_PROBE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;
    private final IntentWriter intent;
    private @Nullable Collection<Instance> otherServers;

    EarlierCandidates(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state) {
        this.context = context;
        this.planner = planner;
        this.state = state;
        this.intent = context.intent();
    }

    /** Whether this recovery may complete a failover that has ended. Any other recovery is allowed. */
    Verdict mayResume() {
        if (!hasPredecessorEnded()
                || context.request()
                        .inheritedIntent()
                        .flatMap(RecoveryIntent::successor)
                        .isEmpty()) {
            return Verdict.allowed();
        }
        return new PausedWrites(context)
                .mayResume(servers ->
                        context.probes().refreshWith(state.failure.topology(), servers, REPLICA_PROBE_TIMEOUT));
    }

    private boolean hasPredecessorEnded() {
        return context.request()
                .predecessor()
                .filter(recovery -> !recovery.isRunning())
                .isPresent();
    }

    /** The interrupted attempt's candidate, if no other server may be promoted any more. */
    Optional<ChosenCandidate> findPromoted() throws FailoverAborted {
        InstanceKey key = context.request()
                .inheritedIntent()
                .flatMap(RecoveryIntent::successor)
                .orElse(null);
        if (key == null) {
            return Optional.empty();
        }

        Optional<Instance> probe = probe(key);
        PrimaryChoice choice = interrupted(key, probe).choice();
        if (probe.isEmpty()) {
            dropUnreachable(key, choice);
            return Optional.empty();
        }
        switch (choice) {
            case Promoted promoted -> {
                return keepUnlessReplaceable(probe.get(), promoted);
            }
            case PrimaryChoice.Overtaken _ ->
                throw new FailoverAborted(
                        Undo.RESTORE_WRITES,
                        state.failure.failed() + " takes writes, and " + key
                                + " has taken none; no replica is promoted");
            case PrimaryChoice.Incomplete(boolean isLossProven) -> fenceAfterRestart(key, isLossProven);
            case PrimaryChoice.Unused _ -> {
                context.record(key + " has taken no writes, and replicas have gone back to " + state.failure.failed()
                        + "; choosing again");
                state.progress.addParticipant(key);
                state.hasAbandonedPromotion = true;
                if (!probe.get().isReadOnly()) {
                    state.fencedCandidates.add(key);
                }
            }
            case PrimaryChoice.NotPromoted _, PrimaryChoice.Unknown _ -> {}
        }
        return Optional.empty();
    }

    private Optional<ChosenCandidate> keepUnlessReplaceable(Instance server, Promoted promoted) throws FailoverAborted {
        Optional<PrimaryFailure> withStandIns = withReplicasInPlaceOf(server, promoted.standIns());
        if (withStandIns.isPresent()) {
            state.failure = withStandIns.get();
            fenceAfterRestart(server.key(), /* isLossProven= */ true);
            return Optional.empty();
        }
        ChosenCandidate candidate = keep(server);
        candidate.restartLoss = promoted.restartLoss();
        candidate.lossDescription = promoted.missing();
        promoted.restartLoss().ifPresent(context::record);
        return Optional.of(candidate);
    }

    private void fenceAfterRestart(InstanceKey candidate, boolean isLossProven) throws FailoverAborted {
        String loss = (isLossProven ? " lost" : " may have lost") + " transactions in a restart";
        state.recordError(candidate + loss + " during its promotion");
        fence(candidate, "it" + loss);
    }

    /**
     * The failure with the candidate as a lost replica of the old primary, so that its own replicas take part. Empty unless a
     * successor can then get everything that the candidate has lost.
     */
    private Optional<PrimaryFailure> withReplicasInPlaceOf(Instance candidate, List<Instance> replicas) {
        if (replicas.isEmpty()) {
            return Optional.empty();
        }
        InstanceKey key = candidate.key();
        Instance asReplica = candidate.withChannels(List.of(replicas.getFirst()
                .channel()
                .orElseThrow()
                .withSourceAndThreads(state.failure.failed(), ThreadState.STOPPED, ThreadState.STOPPED)));
        Topology probed = context.probes()
                .refreshWith(
                        state.failure.topology(),
                        Stream.concat(Stream.of(key), replicas.stream().map(Instance::key))
                                .toList(),
                        REPLICA_PROBE_TIMEOUT);
        Observation lost = IndirectReplicas.asLost(
                probed.member(key).orElseThrow().observation().withInstance(asReplica),
                context.tasks().instant());
        PrimaryFailure failure = state.failure
                .withTopology(IndirectReplicas.replacing(probed, List.of(lost)))
                .withResetCandidate(
                        key, context.clusterRecord().required().orElseThrow().set());
        return planner.preview(failure) instanceof RecoveryPlan plan && !plan.leavesTransactionsBehind()
                ? Optional.of(failure)
                : Optional.empty();
    }

    private InterruptedFailover interrupted(InstanceKey key, Optional<Instance> probe) {
        RecoveryRequest request = context.request();
        InterruptedPromotion promotion = new InterruptedPromotion(
                request.predecessor().orElseThrow(),
                state.failure.topology(),
                probe,
                () -> probeOthers(key).stream()
                        .filter(other -> probe.isPresent() || !wasBelow(key, other))
                        .toList(),
                intent.current().primary().equals(key),
                probe.filter(context::isReadOnlyAfterRestart).isPresent());
        return new InterruptedFailover(
                promotion,
                context.clusterRecord(),
                request.primaryMayBeRunning(),
                /* mayPrimaryCommit= */ request.primaryMayBeRunning() && !request.primaryCannotWrite(),
                /* mayHoldOnlyCopy= */ state.failure.designatedSuccessor().isEmpty()
                        && AcknowledgerQuorum.of(state.failure, context.policy())
                                .filter(quorum -> quorum.members().contains(key))
                                .isPresent());
    }

    /** A replica that has always followed the candidate, or has copied from it earlier, does not show a promotion. */
    private boolean wasBelow(InstanceKey candidate, Instance replica) {
        // An entry that is derived from an older format has no previous state, and lists every replica as a donor.
        return intent.current()
                .server(replica.key())
                .filter(entry -> entry.previous().isPresent())
                .filter(entry -> entry.previousSource().equals(Optional.of(candidate))
                        || (entry.isRollback() && entry.interimSources().contains(candidate)))
                .isPresent();
    }

    /** Adds the replicas that the interrupted attempt did not know to the intent, and plans the candidate's opening. */
    private ChosenCandidate keep(Instance server) throws FailoverAborted {
        InstanceKey key = server.key();
        context.record("replication is already reset on " + key + "; resuming the remaining steps");
        Set<InstanceKey> moved =
                new TreeSet<>(planner.planPositionReads(state.failure).servers());
        moved.addAll(intent.current().servers().keySet());
        moved.remove(key);
        Map<InstanceKey, String> unreachable = new TreeMap<>();
        moved.forEach(replica -> unreachable.put(replica, "it is unreachable"));
        List<Instance> replicas = new ArrayList<>();
        for (Instance other : probeOthers(key)) {
            unreachable.remove(other.key());
            if (moved.contains(other.key())) {
                other.channel().ifPresent(channel -> addToIntent(other, channel));
            }
            if (other.isReplica() && willReplicateFrom(key, other)) {
                replicas.add(other);
            }
        }
        state.measurement = new Measurement(Map.of(), unreachable, Map.of(), Set.of());
        boolean wasFenced = context.clusterRecord().isFenced(key);
        intent.proposeInherited();
        FailoverAborted.throwIfInterrupted(intent.awaitCommit());
        Instance successor = wasFenced ? probeAfterFence(server) : server;
        ChosenCandidate candidate = new ChosenCandidate(new OpeningPlanner(context.policy())
                .plan(state.failure, successor, replicas, unreachable, state.acknowledgers.read(key)));
        candidate.isInherited = true;
        candidate.executedGtids = successor.executedGtids();
        candidate.keepsChannel = !successor.isReplica() && !successor.channels().isEmpty();
        return candidate;
    }

    private void addToIntent(Instance replica, ReplicationChannel channel) {
        intent.add(replica, threadsOf(replica, channel));
        if (hasPredecessorEnded()
                && intent.earlier().server(replica.key()).isEmpty()
                && channel.isStoppedByOperator()) {
            // The ended failover had started this replica again.
            intent.update(replica.key(), entry -> entry.withThreads(ServerIntent.Threads.startedIn(channel)));
        }
    }

    private ServerIntent.Threads threadsOf(Instance replica, ReplicationChannel channel) {
        return state.failure.stoppedByRecovery().contains(replica.key()) || !channel.isStoppedByOperator()
                ? ServerIntent.Threads.BOTH
                : ServerIntent.Threads.startedIn(channel);
    }

    private boolean willReplicateFrom(InstanceKey successor, Instance replica) {
        return intent.current()
                .server(replica.key())
                .map(entry -> entry.threads().io())
                .orElseGet(() -> replica.upstream().equals(Optional.of(successor))
                        && replica.semiSync().replicaActive());
    }

    /** The stored intent ends the candidate's fence, which may have set the candidate read-only since its probe. */
    private Instance probeAfterFence(Instance candidate) {
        try (FenceExecutor.FenceLock lock =
                context.services().activity().fences().acquireLock(candidate.key(), context.tasks())) {
            return probe(candidate.key()).orElse(candidate);
        }
    }

    /** Handles a promoted candidate that could not be made writable. Returns only if another replica may be promoted. */
    void giveUp(ChosenCandidate promoted) throws FailoverAborted {
        InstanceKey candidate = promoted.key();
        otherServers = null;
        state.measurement = new Measurement(
                Map.of(),
                state.lostCandidates.contains(candidate)
                        ? Map.of(candidate, "it could not be made writable")
                        : Map.of(),
                Map.of(),
                Set.of());
        if (state.lostCandidates.contains(candidate) || state.fencedCandidates.contains(candidate)) {
            dropUnreachable(candidate, interrupted(candidate, Optional.empty()).choice());
            return;
        }
        state.progress.addParticipant(candidate);
        state.hasAbandonedPromotion = true;
        if (!interrupted(candidate, Optional.empty()).mayGiveUp(promoted.executedGtids)) {
            throw new FailoverAborted(
                    Undo.REPLICAS_ONLY,
                    candidate
                            + " could not be made writable, and may have transactions that the other replicas lack; no replica is promoted");
        }
    }

    /** A candidate that has become the primary stays so, and only a failover of its own may replace it. */
    private void dropUnreachable(InstanceKey candidate, PrimaryChoice choice) throws FailoverAborted {
        state.progress.addParticipant(candidate);
        if (choice instanceof PrimaryChoice.Unknown) {
            state.hasAbandonedPromotion = true;
            if (intent.current().primary().equals(candidate)) {
                state.lostCandidates.add(candidate);
            } else {
                fenceIfNecessary(candidate);
            }
            return;
        }
        // Recording the promotion again also ends the candidate's fence.
        intent.proposeInherited();
        FailoverAborted.throwIfInterrupted(intent.awaitCommit());
        state.publish(candidate, Optional.empty());
        throw new FailoverAborted(
                Undo.REPLICAS_ONLY,
                candidate + " was promoted before the previous leader failed, and is now unreachable: acknowledge"
                        + " this recovery to allow another failover");
    }

    /** A published candidate is the primary, and is fenced only once another replica has been chosen to replace it. */
    void fencePublishedCandidate() throws FailoverAborted {
        InstanceKey primary = intent.current().primary();
        if (state.lostCandidates.contains(primary)) {
            fenceIfNecessary(primary);
        }
    }

    private void fenceIfNecessary(InstanceKey candidate) throws FailoverAborted {
        if (!state.fencedCandidates.contains(candidate)) {
            state.progress.addError(FenceExecutor.candidateFenceMessage(candidate));
            fence(candidate, "it is unreachable");
        }
    }

    private void fence(InstanceKey candidate, String reason) throws FailoverAborted {
        state.hasAbandonedPromotion = true;
        new CandidateSteps(context, state).fencePossiblyWritableCandidate(candidate, reason);
    }

    /** A candidate that is below its donor, or has no source, can neither be chosen nor vouch for the commits that it has acknowledged. */
    void returnToOldPrimary() throws FailoverAborted {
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
        FailoverAborted.throwIfInterrupted(result.mayContinue());
        state.failure = state.failure.withTopology(context.probes()
                .refreshWith(
                        state.failure.topology(),
                        servers.stream()
                                .filter(key -> !result.waiting().containsKey(key)
                                        && !result.givenUp().containsKey(key))
                                .toList(),
                        REPLICA_PROBE_TIMEOUT));
    }

    /** After a forced failover, the old primary may be the only server that shows what the candidate has lost. */
    private Collection<Instance> probeOthers(InstanceKey candidate) {
        if (otherServers == null) {
            Set<InstanceKey> keys = new TreeSet<>(intent.current().servers().keySet());
            keys.addAll(context.request().inheritedIntent().orElseThrow().stoppedReplicas());
            state.failure.topology().members().stream()
                    .filter(Member::isLastCheckValid)
                    .forEach(member -> keys.add(member.key()));
            keys.addAll(context.probes().recordedReplicasOf(candidate));
            keys.remove(candidate);
            keys.remove(state.failure.failed());
            if (context.request().primaryMayBeRunning()) {
                keys.add(state.failure.failed());
            }
            otherServers = context.probes()
                    .probeAll(List.copyOf(keys), REPLICA_PROBE_TIMEOUT)
                    .values();
        }
        return otherServers;
    }

    /**
     * Probes a second time if the server answers a ping. A promoted server without replicas has commits that wait for
     * semi-sync, and these can block the query for its binary log position. The second probe leaves that query out.
     */
    private Optional<Instance> probe(InstanceKey candidate) {
        return context.probes()
                .probe(candidate, CANDIDATE_PROBE_TIMEOUT)
                .or(() -> answersPing(candidate)
                        ? context.probes().probe(candidate, CANDIDATE_PROBE_TIMEOUT)
                        : Optional.empty());
    }

    private boolean answersPing(InstanceKey candidate) {
        try (ServerGateway server = context.gateways().withTimeout(candidate, PING_TIMEOUT)) {
            return server.answersPing(PING_TIMEOUT);
        }
    }
}
