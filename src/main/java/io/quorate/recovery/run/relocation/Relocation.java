package io.quorate.recovery.run.relocation;

import io.quorate.concurrent.Tasks;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topology;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.executor.ServerStepsReport;
import io.quorate.recovery.plan.ReplicaPosition;
import io.quorate.recovery.plan.relocation.RelocationPlanner;
import io.quorate.recovery.plan.relocation.RelocationState;
import io.quorate.recovery.plan.relocation.Round;
import io.quorate.recovery.run.Blockages;
import io.quorate.recovery.run.HookContexts;
import io.quorate.recovery.run.IntentWriter;
import io.quorate.recovery.run.Procedure;
import io.quorate.recovery.run.Progress;
import io.quorate.recovery.run.RecoveryContext;
import io.quorate.recovery.run.RecoveryRequest;
import io.quorate.recovery.run.ReplicaMoves;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Gives the replicas of a failed server a new source. Probes the replicas and the possible sources, then moves the replicas
 * in the planner's rounds until all have moved or nothing is left to try. If the server is back before the first round,
 * nothing is changed.
 *
 * <p>A replica that cannot be moved is reported with the reason, and does not stop the others. Blocked replicas go last, so
 * that none becomes the source of an unblocked replica, and are retried in the background if they cannot stop.
 */
public final class Relocation implements Procedure {

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final RelocationPlanner planner;
    private final RelocationState diagnosed;
    private final IntentWriter intent;
    private final ReplicaMoves moves;
    private final Progress progress = new Progress();
    private final MoveHistory history = new MoveHistory();
    private final Map<InstanceKey, ReplicaPosition> blocked = new TreeMap<>();

    /** The replicas to retry in the background, each with the reason. */
    private final Map<InstanceKey, String> pending = new TreeMap<>();

    public Relocation(RecoveryContext context, RelocationPlanner planner) {
        RecoveryRequest request = context.request();
        this.context = context;
        this.tasks = context.tasks();
        this.planner = planner;
        this.diagnosed = new RelocationState(
                request.topology(),
                request.failure().key(),
                Set.of(),
                context.policy().otherFailures().moves(),
                context.policy().lostServers(),
                context.policy().constraints().lastResort(),
                context.begun());
        this.intent = new IntentWriter(context);
        this.moves = new ReplicaMoves(context, ReplicaMoves.Limit.UNTIL_STOPPED);
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        if (planner.next(diagnosed, List.of()).isPresent()) {
            return Optional.empty();
        }
        recordUnmoved(diagnosed);
        return Optional.of(failed("no replica of " + diagnosed.failed() + " can be moved"));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.error(reason);
        context.record(reason);
        return progress.failed();
    }

    @Override
    public Finished run() {
        Optional<List<InstanceKey>> inherited = context.request().inherited().map(RecoveryIntent::cutOff);
        // Propose the intent now, so that its commit overlaps the probes.
        intent.stop(inherited.orElseGet(
                () -> diagnosed.withRestartable(diagnosed, List.of()).running()));

        CompletionStage<Boolean> isBack =
                tasks.fork(() -> !wasReachable() && context.failedServer().isReachable());
        RelocationState seen = probe();
        Optional<String> evidence = tasks.await(isBack)
                ? Optional.of(diagnosed.failed() + " is reachable again")
                : seen.reconnectedSince(diagnosed)
                        .map(replica -> replica + " is connected to " + diagnosed.failed() + " again");
        if (evidence.isPresent()) {
            return unsuccessful(
                    "the server came back before anything was done: " + evidence.get() + "; nothing was changed");
        }
        RelocationState state = seen.withRestartable(diagnosed, inherited.orElse(List.of()));
        findBlocked(seen);
        Optional<String> objection = tasks.await(intent.committed());
        if (objection.isPresent()) {
            return interrupted(objection.get());
        }
        finishInheritedMoves(state, inherited.orElse(List.of()));

        for (Optional<Round> round = nextRound(state); round.isPresent(); round = nextRound(state)) {
            PlanReport report = move(round.get());
            if (report.interruption().isPresent()) {
                // Restart the replicas that this round stopped, because after a cancellation no other recovery would.
                // If this node has lost its lease, the next leader restarts them instead.
                context.run(StoppedReplicas.restartPlan(report), context.lease());
                return interrupted(report.interruption().get());
            }
            state = afterRound(round.get(), report, state);
        }
        retryLater(state);
        return result(state);
    }

    /**
     * Whether the server was reachable from this node at the diagnosis, and only its replicas could not connect. A
     * reply then does not mean that the failure is over.
     */
    private boolean wasReachable() {
        return diagnosed
                .topology()
                .member(diagnosed.failed())
                .map(Member::isLastCheckValid)
                .orElse(false);
    }

    private RelocationState probe() {
        Topology topology = context.refresh(diagnosed.topology(), planner.serversToProbe(diagnosed), PROBE_LIMIT);
        return diagnosed.withTopology(topology, tasks.instant());
    }

    private void findBlocked(RelocationState seen) {
        List<ReplicaPosition> positions = seen.pending().stream()
                .flatMap(key -> seen.topology().member(key).flatMap(Member::instance).stream())
                .map(ReplicaPosition::of)
                .toList();
        Map<InstanceKey, Blockage> found = Blockages.findAndRecord(positions, context);
        for (ReplicaPosition position : positions) {
            Blockage cause = found.get(position.key());
            if (cause != null) {
                blocked.put(position.key(), position.blockedBy(cause));
            }
        }
    }

    /** Counts the replicas that an interrupted recovery has moved, and starts those that it left stopped. */
    private void finishInheritedMoves(RelocationState state, List<InstanceKey> replicas) {
        InheritedMoves inherited = new InheritedMoves(state.topology(), state.failed());
        inherited.replicating(replicas).forEach(key -> history.addInherited(key, state.topology()));
        PlanReport report =
                context.run(inherited.restartPlan(replicas, state.policy().replicaTimeout()));
        progress.add(report);
        MoveHistory.moved(report).forEach(key -> history.addInherited(key, state.topology()));
    }

    private Optional<Round> nextRound(RelocationState state) {
        return planner.next(state.withGivenUp(blocked.keySet()), history.rounds())
                .or(() -> planner.next(state, history.rounds()));
    }

    private PlanReport move(Round round) {
        context.record(round.describe());
        ReplicaMoves.Moved moved = moves.run(round.plan(), blocked);
        pending.putAll(moved.deferred());
        moved.deferred().forEach((key, reason) -> progress.error(key + " is not moved yet: " + reason));
        progress.add(moved.report());
        history.add(round, moved.report());
        return moved.report();
    }

    /**
     * Records the round's failures, and returns the state for the next round. That round skips the replicas that have
     * moved, will be retried in the background, or have an unknown source.
     */
    private RelocationState afterRound(Round round, PlanReport report, RelocationState state) {
        for (ServerStepsReport failed : report.failures()) {
            context.record("not moved: " + failed.describeState());
            progress.error(failed.describeState());
            if (ReplicaMoves.isStuck(failed) && !failed.isRolledBack()) {
                pending.put(failed.key(), failed.describeState());
            }
        }
        return state.moved(MoveHistory.moved(report), round.target())
                .withGivenUp(MoveHistory.withUnknownSource(report))
                .withGivenUp(pending.keySet());
    }

    private void retryLater(RelocationState state) {
        Map<InstanceKey, String> retries = new TreeMap<>(pending);
        if (history.successor().isPresent()) {
            state.topology().replicasOf(state.failed()).stream()
                    .filter(replica -> state.unreachable().contains(replica.key()) && ReplicaMoves.isHung(replica))
                    .forEach(replica -> retries.put(replica.key(), "it is unreachable"));
        }
        tasks.await(moves.retryLater(retries));
    }

    private Finished result(RelocationState state) {
        recordUnmoved(state);
        Optional<InstanceKey> successor = history.successor();
        if (successor.isEmpty()) {
            return unsuccessful("no replica of " + diagnosed.failed() + " was moved");
        }
        int all = diagnosed.pending().size() + diagnosed.unreachable().size();
        context.recordSinceBegun((all == 1 ? "the replica of " : history.count() + " of " + all + " replicas of ")
                + diagnosed.failed() + (history.count() == 1 ? " has" : " have") + " a new source");
        BinlogCoordinates binlogEnd = tasks.await(context.readBinlogEnd(successor.get()));
        String alias = HookContexts.aliasOf(diagnosed.topology().member(successor.get()));
        return new Finished(
                progress.succeeded(successor.get(), alias, "NotMasterRecovery", binlogEnd), Optional.empty());
    }

    private void recordUnmoved(RelocationState state) {
        planner.reasons(state, history.rounds()).forEach((key, planned) -> {
            String reason = planned.isEmpty() ? "every attempt failed" : planned;
            progress.addLostReplica(key, reason);
            context.record("source unchanged: " + key + ": " + reason);
            if (!state.unreachable().contains(key)) {
                progress.error(key + " was not moved: " + reason);
            }
        });
        state.givenUp().stream()
                .filter(key -> !pending.containsKey(key))
                .forEach(key -> progress.addLostReplica(key, "its move was interrupted"));
    }

    private Finished unsuccessful(String reason) {
        return new Finished(failed(reason), Optional.empty());
    }

    private Finished interrupted(String reason) {
        return new Finished(failed("interrupted: " + reason), Optional.of(reason));
    }
}
