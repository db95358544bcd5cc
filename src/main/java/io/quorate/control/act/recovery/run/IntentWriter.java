package io.quorate.control.act.recovery.run;

import io.quorate.consensus.statemachine.RecoveryChange.RecordIntent;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Stores a recovery's intent in the Raft log: which replicas the recovery is about to stop, and which server it is
 * about to promote. The next leader needs the intent to resume the recovery. To save time, an intent is proposed while
 * the servers are still being read, and its commit is awaited only just before the change.
 */
public final class IntentWriter {

    private final RecoveryContext context;
    private CompletionStage<Optional<String>> latestCommit = CompletableFuture.completedFuture(Optional.empty());

    public IntentWriter(RecoveryContext context) {
        this.context = context;
    }

    /** Proposes the intent to stop these replicas. Returns the same stage as {@link #committed}. */
    public CompletionStage<Optional<String>> proposeStop(List<InstanceKey> replicas) {
        return propose(new RecoveryIntent(withInherited(replicas), Optional.empty()));
    }

    /** Proposes the intent to promote the successor, which begins with resetting its replication. */
    public void proposePromotion(List<InstanceKey> stoppedReplicas, InstanceKey successor) {
        propose(new RecoveryIntent(withInherited(stoppedReplicas), Optional.of(successor)));
    }

    /** The next leader must also know the replicas that an interrupted recovery stopped, and may have moved. */
    private List<InstanceKey> withInherited(List<InstanceKey> replicas) {
        Stream<InstanceKey> inherited =
                context.request().inheritedIntent().stream().flatMap(intent -> intent.stoppedReplicas().stream());
        return Stream.concat(replicas.stream(), inherited).distinct().toList();
    }

    /**
     * Copies the intent of an interrupted recovery to the recovery that resumes it. Background retries need the intent,
     * and so does the next leader if this recovery is interrupted too.
     */
    public void proposeInherited(RecoveryIntent inheritedIntent) {
        propose(inheritedIntent);
    }

    /**
     * Completes with an empty value when the latest intent is committed, or with the reason if the commit fails. Never
     * completes exceptionally.
     */
    public CompletionStage<Optional<String>> committed() {
        return latestCommit;
    }

    private CompletionStage<Optional<String>> propose(RecoveryIntent intent) {
        latestCommit = context.services()
                .log()
                .propose(new RecordIntent(
                        context.request().uid(), context.lease().epoch(), intent))
                .handle((outcome, error) -> error == null
                        ? outcome.fold(id -> Optional.<String>empty(), Optional::of)
                        : Optional.of("failed to store the next recovery phase: " + error.getMessage()));
        return latestCommit;
    }
}
