package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.IntentChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Verdict;
import io.quorate.model.claims.ClaimPriority;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.intent.ServerIntent;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides when the leader continues with a server that a recovery has not brought to its intent. */
public final class ConvergenceRule {

    private ConvergenceRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        InstanceKey key = facts.key();
        return facts.state()
                .clusterIntents()
                .changing(key)
                .map(intent -> new ServerRepair.Converge(
                        key,
                        intent,
                        intent.server(key)
                                .flatMap(ServerIntent::wantedSource)
                                .filter(source -> mayHoldUpCommits(facts, source))
                                .isPresent()))
                .filter(repair -> isWorthReading(facts)
                        && !isLeftToOperator(facts, repair.entry())
                        && mayChange(repair, facts.state(), facts.activity().isBeingMoved(key), facts.now())
                                .isAllowed())
                .<ServerRepair>map(repair -> repair)
                .or(() -> addMissingEntry(facts));
    }

    /** A replica that its recovery could not read has only a status. */
    private static Optional<ServerRepair> addMissingEntry(ServerFacts facts) {
        InstanceKey key = facts.key();
        ReplicatedState state = facts.state();
        ServerStatus status =
                facts.status().filter(ServerStatus::isRepointPending).orElse(null);
        if (status == null
                || state.clusterIntents().changing(key).isPresent()
                || !state.fleet().known().contains(key)) {
            return Optional.empty();
        }
        return state.recoveries()
                .recovery(status.recoveryUid())
                .filter(recovery -> !recovery.isRunning())
                .map(recovery -> {
                    // The status names the failed server before the promotion, and if that server is promoted again.
                    boolean isCurrent =
                            !status.primary().equals(status.failed()) || isSuccessorReplaced(recovery, state);
                    InstanceKey source = (recovery.kind().replacesPrimary() && isCurrent) || recovery.isPlanned()
                            ? status.primary()
                            : recovery.successor().orElse(status.failed());
                    ServerIntent entry = ServerIntent.ofReplica(recovery, key)
                            .withInterimSources(recovery.failure().replicas())
                            .withWantedSource(Optional.of(source));
                    return new ServerRepair.Commit(new IntentChange.AddServerIntent(source, key, entry));
                });
    }

    private static boolean isSuccessorReplaced(RecoveryRecord recovery, ReplicatedState state) {
        return recovery.successor()
                .flatMap(successor -> state.recoveries().successorSince(successor, recovery.startedAt()))
                .isPresent();
    }

    /**
     * Waiting commits can make the source's probe fail, so only a probe that shows the opposite counts. With a managed
     * durability, the source's record names its acknowledging replicas before they have semi-sync enabled.
     */
    private static boolean mayHoldUpCommits(ServerFacts facts, InstanceKey source) {
        Optional<Instance> replica = facts.reachableInstance(facts.key());
        return replica.isPresent()
                && facts.reachableInstance(source)
                        .filter(server -> !server.isReadOnly()
                                && SemiSyncVerdict.of(server).canCommit())
                        .isEmpty()
                && facts.state()
                        .recordOf(source)
                        .get(Acknowledgers.class)
                        .map(record -> record.servers().contains(facts.key()))
                        .orElse(replica.get().semiSync().replicaEnabled());
    }

    /** A pending repoint does not wait for the prober, because the replica may return to a fenced primary. */
    private static boolean isWorthReading(ServerFacts facts) {
        return facts.latestValidObservation().isPresent()
                || facts.status().filter(ServerStatus::isRepointPending).isPresent();
    }

    /** A server without a source may be an operator's next primary. Stopped threads never wait, because commits may need them. */
    private static boolean isLeftToOperator(ServerFacts facts, ServerIntent entry) {
        return entry.wantedSource().isPresent()
                && facts.reachableInstance(facts.key())
                        .filter(server -> !server.isReplica() && server.isReadOnly())
                        .isPresent()
                && ((facts.areRecoveriesDisabled()
                                && !hasWaitingCommits(
                                        facts, entry.wantedSource().get()))
                        || facts.state()
                                .recoveries()
                                .recovery(entry.recoveryUid())
                                .filter(recovery -> facts.hasDowntimeSince(facts.key(), recovery.startedAt()))
                                .isPresent());
    }

    private static boolean hasWaitingCommits(ServerFacts facts, InstanceKey source) {
        return facts.reachableInstance(source)
                .filter(server -> server.semiSync().waitingCommits() > 0)
                .isPresent();
    }

    /**
     * Whether the server may be changed now. Checked again before each step.
     *
     * @param isBeingMoved whether a recovery is still running steps on the server
     */
    public static Verdict mayChange(
            ServerRepair.Converge repair, ReplicatedState state, boolean isBeingMoved, Instant now) {
        InstanceKey key = repair.key();
        ServerIntent entry = repair.entry();
        if (state.clusterIntents()
                .entryOf(key)
                .filter(current -> current.recoveryUid().equals(entry.recoveryUid())
                        && current.wantedSource().equals(entry.wantedSource()))
                .isEmpty()) {
            return Verdict.refused("its intent has changed");
        }
        // The target of a takeover passes its account on to the old primary.
        Stream<InstanceKey> changed = Stream.concat(
                Stream.of(key),
                entry.previousSource().filter(source -> entry.wantedSource().isEmpty()).stream());
        if (!state.fleet().known().contains(key)
                || changed.anyMatch(server ->
                        Claims.onServer(state, server, now).anyMatch(claim -> claim.priority() != ClaimPriority.JOB))) {
            return Verdict.refused("it is in maintenance, being copied or no longer monitored");
        }
        boolean isInRecovery = state.recoveries()
                        .recovery(entry.recoveryUid())
                        .filter(RecoveryRecord::isRunning)
                        .isPresent()
                || Stream.concat(Stream.of(key), entry.knownSources().stream())
                        .anyMatch(server -> Claims.recoveryOn(state, server).isPresent());
        return Verdict.refusedIf(isInRecovery || isBeingMoved, "a recovery is running");
    }
}
