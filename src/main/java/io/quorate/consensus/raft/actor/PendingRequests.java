package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The requests that await an answer from the core, by request number. For the {@link RaftActor}'s thread only. */
final class PendingRequests {

    /** Receives the result of a proposal: appended to the log, or refused. */
    interface ProposalCallback {
        void appended(long index, long term);

        void refused(String reason, Optional<NodeId> leader);
    }

    /** Receives the result of a membership change or leadership transfer that this node or another node requested. */
    interface Callback {
        void done(String text);

        void failed(String reason, boolean isOutcomeUnknown);

        /** The leader refused the request. */
        void refused(String reason);

        /** Whether the caller has stopped waiting, so that this callback can be dropped. */
        boolean isAbandoned();
    }

    private long lastRequestNumber;
    private final Map<Long, ProposalCallback> proposals = new HashMap<>();
    private final Map<Long, List<CompletableFuture<Void>>> readBarriers = new HashMap<>();
    private final Map<Long, Callback> callbacks = new HashMap<>();

    long add(ProposalCallback callback) {
        proposals.put(++lastRequestNumber, callback);
        return lastRequestNumber;
    }

    long add(List<CompletableFuture<Void>> barriers) {
        readBarriers.put(++lastRequestNumber, List.copyOf(barriers));
        return lastRequestNumber;
    }

    long add(Callback callback) {
        callbacks.put(++lastRequestNumber, callback);
        return lastRequestNumber;
    }

    void complete(Output.ProposalResult result) {
        ProposalCallback callback = proposals.remove(result.requestNumber());
        if (callback == null) {
            return;
        }
        if (result instanceof Output.ProposalResult.Appended appended) {
            callback.appended(appended.index(), appended.term());
        } else {
            Output.ProposalResult.Refused refused = (Output.ProposalResult.Refused) result;
            callback.refused(refused.reason(), refused.leader());
        }
    }

    /**
     * Completes a read barrier request.
     *
     * @param onGranted called for each reader with the index that must be applied before it may read
     */
    void complete(Output.ReadAnswer answer, java.util.function.BiConsumer<Long, CompletableFuture<Void>> onGranted) {
        List<CompletableFuture<Void>> waitingReaders = readBarriers.remove(answer.readId());
        if (waitingReaders == null) {
            return;
        }
        if (answer instanceof Output.ReadAnswer.Granted grant) {
            waitingReaders.forEach(reader -> onGranted.accept(grant.index(), reader));
        } else {
            String reason = ((Output.ReadAnswer.Refused) answer).reason();
            waitingReaders.forEach(reader -> reader.completeExceptionally(new NotProposed(reason)));
        }
    }

    void complete(Output.ChangeAnswer answer) {
        withCallback(answer.requestNumber(), callback -> {
            switch (answer) {
                case Output.ChangeAnswer.Failed failed -> callback.failed(failed.reason(), failed.isOutcomeUnknown());
                case Output.ChangeAnswer.Deferred deferred -> callback.failed(deferred.reason(), false);
                case Output.ChangeAnswer.Refused refused -> callback.refused(refused.reason());
                default -> callback.done("");
            }
        });
    }

    void complete(Output.TransferAnswer answer) {
        withCallback(answer.requestNumber(), callback -> {
            if (answer instanceof Output.TransferAnswer.Failed failed) {
                callback.failed(failed.reason(), false);
            } else if (answer instanceof Output.TransferAnswer.Refused refused) {
                callback.refused(refused.reason());
            } else {
                callback.done(((Output.TransferAnswer.Done) answer).leader().text());
            }
        });
    }

    /** Completes a request that was forwarded to the leader. */
    void complete(Payload.LeaderResponse answer) {
        withCallback(answer.number(), callback -> {
            if (answer.done()) {
                callback.done(answer.text());
            } else if (answer.refused()) {
                callback.refused(answer.text());
            } else {
                callback.failed(answer.text(), answer.unknown());
            }
        });
    }

    private void withCallback(long requestNumber, Consumer<Callback> consumer) {
        Callback callback = callbacks.remove(requestNumber);
        if (callback != null) {
            consumer.accept(callback);
        }
    }

    /** Drops callbacks whose callers have stopped waiting, because the leader may have failed without replying. */
    void removeAbandonedCallbacks() {
        callbacks.values().removeIf(Callback::isAbandoned);
    }

    int pendingCallbackCount() {
        return callbacks.size();
    }

    /** Call when the node stops. */
    void failAll(String reason) {
        readBarriers
                .values()
                .forEach(waitingReaders ->
                        waitingReaders.forEach(reader -> reader.completeExceptionally(new NotProposed(reason))));
        callbacks.values().forEach(callback -> callback.failed(reason, true));
        proposals.values().forEach(callback -> callback.refused(reason, Optional.empty()));
        readBarriers.clear();
        callbacks.clear();
        proposals.clear();
    }
}
