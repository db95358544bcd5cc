package io.quorate.control.act.reconcile;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The server statuses that the leader enforces. Tells the probers which servers may return writable. Thread-safe. */
final class TrackedStatuses {

    private final ReplicatedLog log;
    private final Tasks tasks;
    private final Consumer<Set<InstanceKey>> onAwaitedServersChanged;
    private CompletableFuture<?> migration = CompletableFuture.completedFuture(null);
    private RecoveryHistory history = RecoveryHistory.EMPTY;
    private ServerStatuses statuses = ServerStatuses.EMPTY;
    private Set<InstanceKey> lastAwaitedServers = Set.of();

    TrackedStatuses(ReplicatedLog log, Tasks tasks, Consumer<Set<InstanceKey>> onAwaitedServersChanged) {
        this.log = log;
        this.tasks = tasks;
        this.onAwaitedServersChanged = onAwaitedServersChanged;
    }

    /**
     * The statuses in the given state. The result is cached because, until {@link #proposeMigrationIfNeeded} has stored
     * the statuses, they must be derived from the whole recovery history.
     */
    ServerStatuses of(ReplicatedState state) {
        return refresh(state.recoveries());
    }

    /**
     * Called while this node is not the leader. Tells the probers to stop watching for the return of those servers.
     */
    void resetAsFollower() {
        refresh(RecoveryHistory.EMPTY);
    }

    /**
     * Proposes to store the server statuses explicitly (format 2) once every Raft member supports that. In format 1
     * they are derived from the recovery history.
     */
    synchronized void proposeMigrationIfNeeded() {
        if (log.state().recoveries().statuses().isEmpty() && migration.isDone() && log.supports(Formats.V2)) {
            migration = log.propose(new RecoveryChange.MigrateServerStatuses(tasks.instant()))
                    .toCompletableFuture();
        }
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged history is the same object.
    private synchronized ServerStatuses refresh(RecoveryHistory latestHistory) {
        if (latestHistory != history) {
            history = latestHistory;
            ServerStatuses previousStatuses = statuses;
            statuses = latestHistory.serverStatuses();
            if (statuses == previousStatuses) {
                return statuses;
            }
            Set<InstanceKey> awaitedServers = statuses.all().stream()
                    .filter(TrackedStatuses::isAwaited)
                    .map(ServerStatus::key)
                    .collect(Collectors.toCollection(TreeSet::new));
            if (!awaitedServers.equals(lastAwaitedServers)) {
                lastAwaitedServers = awaitedServers;
                onAwaitedServersChanged.accept(awaitedServers);
            }
        }
        return statuses;
    }

    /** A takeover does not fence the old primary that it has lost, and no failover of the successor probes that server. */
    private static boolean isAwaited(ServerStatus status) {
        return status.isFenced() || (status.isLeftBehind() && status.role() != ServerStatus.Role.REPLICA);
    }
}
