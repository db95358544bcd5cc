package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Writes the entries of servers for work that owns them, such as a recovery that holds their claim. After a conflict, the write is
 * repeated on the newer record, but only while this node leads. A former leader's delayed write therefore replaces nothing newer.
 * Code that decides from a record proposes a {@link RecordChange} itself, and decides again after a conflict.
 */
public record RecordWriter(ReplicatedLog log) {

    private static final int MAX_ATTEMPTS = 3;

    public CompletionStage<Outcome> put(InstanceKey server, RecordEntry entry) {
        return put(server, entry, _ -> true);
    }

    /** @param isStillWanted asked with the newer record after a conflict, on a thread of the log */
    public CompletionStage<Outcome> put(InstanceKey server, RecordEntry entry, Predicate<ServerRecord> isStillWanted) {
        return write(
                server,
                log.state().recordOf(server),
                seen -> Optional.of(RecordChange.put(server, seen, entry)),
                isStillWanted,
                MAX_ATTEMPTS);
    }

    public CompletionStage<Outcome> remove(InstanceKey server, Class<? extends RecordEntry> type) {
        return write(
                server,
                log.state().recordOf(server),
                seen -> RecordChange.remove(server, seen, type),
                _ -> true,
                MAX_ATTEMPTS);
    }

    private CompletionStage<Outcome> write(
            InstanceKey server,
            ServerRecord seen,
            Function<ServerRecord, Optional<? extends RecordChange>> change,
            Predicate<ServerRecord> isStillWanted,
            int attempts) {
        return change.apply(seen)
                .map(log::propose)
                .orElseGet(() -> CompletableFuture.completedFuture(Outcome.done()))
                .thenCompose(outcome -> {
                    ServerRecord newer = log.state().recordOf(server);
                    return !outcome.isDone() && attempts > 1 && log.leadership().isLeader() && isStillWanted.test(newer)
                            ? write(server, newer, change, isStillWanted, attempts - 1)
                            : CompletableFuture.completedFuture(outcome);
                });
    }
}
