package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange.SetServerStatus;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Commits changes of {@link ServerStatus}. */
public record StatusWriter(ReplicatedLog log, Tasks tasks) {

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final int MAX_ATTEMPTS = 25;

    /** Builds the change to propose. The message appears in the recovery's timeline and may be empty. */
    public Change statusChange(String uid, InstanceKey key, ServerStatus.Event event, String message) {
        return new SetServerStatus(uid, key, event, tasks.instant(), message);
    }

    /**
     * Proposes the change, with retries for a few seconds while this node is the leader. Fails if it is not committed.
     */
    public CompletionStage<Outcome> commit(String uid, InstanceKey key, ServerStatus.Event event, String message) {
        return commit(() -> statusChange(uid, key, event, message), LeaderLease.acquire(log), MAX_ATTEMPTS);
    }

    /**
     * Changes an existing status. A {@code REJOINED} event also ends the downtime that the recovery set on the server.
     */
    public CompletionStage<Outcome> commit(ServerStatus status, ServerStatus.Event event, String message) {
        return event == ServerStatus.Event.REJOINED
                ? returnToService(status, event, message)
                : commit(status.recoveryUid(), status.key(), event, message);
    }

    /** Ends the downtime that the recovery set, then changes the status. */
    public CompletionStage<Outcome> returnToService(ServerStatus status, ServerStatus.Event event, String message) {
        // End the downtime first. If the leader dies between the two commits, the status is still unresolved, so the
        // next leader repeats both commits.
        CompletionStage<Outcome> downtimeEnded = endDowntimeChange(status.key())
                .map(log::propose)
                .orElseGet(() -> CompletableFuture.completedFuture(Outcome.done()));
        return downtimeEnded.thenCompose(outcome -> commit(status.recoveryUid(), status.key(), event, message));
    }

    /**
     * Builds the change with which an operator releases a fence; empty if the server is not fenced. The downtime that
     * the recovery set remains, so that a server released for inspection is not failed over.
     */
    public static Optional<Change> fenceReleaseChange(ReplicatedLog log, InstanceKey key, Instant now) {
        return log.state()
                .serverStatuses()
                .fenceOf(key)
                .map(status -> new SetServerStatus(
                        status.recoveryUid(),
                        key,
                        ServerStatus.Event.RELEASED,
                        now,
                        key + " is no longer fenced: released by an operator"));
    }

    private Optional<Change> endDowntimeChange(InstanceKey key) {
        return Optional.ofNullable(log.state().metadata().downtimes().get(key))
                .filter(Downtime::isLostInRecovery)
                .map(downtime -> new MetadataChange.EndDowntime(key));
    }

    private CompletionStage<Outcome> commit(Supplier<Change> change, LeaderLease lease, int remainingAttempts) {
        return log.propose(change.get()).exceptionallyCompose(failure -> {
            if (remainingAttempts == 1 || lease.check().isRefused()) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Void> delay = new CompletableFuture<>();
            CompletionStage<Outcome> retry = delay.thenCompose(elapsed -> commit(change, lease, remainingAttempts - 1));
            tasks.schedule(RETRY_DELAY, () -> delay.complete(null));
            return retry;
        });
    }
}
