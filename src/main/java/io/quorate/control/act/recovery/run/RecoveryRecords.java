package io.quorate.control.act.recovery.run;

import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import io.quorate.model.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads and writes the entries of a recovery's servers. */
public record RecoveryRecords(RecoveryContext context) {

    /** The committed record, which may be newer than the one in the recovery's topology. */
    public ServerRecord of(InstanceKey server) {
        return context.state().recordOf(server);
    }

    /** Does not block. Completes with whether the entry is stored. */
    public CompletionStage<Verdict> put(InstanceKey server, RecordEntry entry) {
        return put(server, entry, _ -> true);
    }

    /** See {@link RecordWriter#put(InstanceKey, RecordEntry, Predicate)}. */
    public CompletionStage<Verdict> put(InstanceKey server, RecordEntry entry, Predicate<ServerRecord> isStillWanted) {
        return write(server, writer -> writer.put(server, entry, isStillWanted));
    }

    public CompletionStage<Verdict> remove(InstanceKey server, Class<? extends RecordEntry> type) {
        return write(server, writer -> writer.remove(server, type));
    }

    private CompletionStage<Verdict> write(
            InstanceKey server, Function<RecordWriter, CompletionStage<Outcome>> change) {
        // A former leader's proposal would be forwarded to the new leader.
        if (context.mustStop()) {
            return CompletableFuture.completedFuture(
                    Verdict.refused("this node may no longer change the record of " + server));
        }
        return change.apply(new RecordWriter(context.services().log()))
                .handle((outcome, error) -> error == null
                        ? outcome.fold(_ -> Verdict.allowed(), Verdict::refused)
                        : Verdict.unknown("failed to store the record of " + server + ": " + error.getMessage()));
    }
}
