package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The only way to change the replicated state. All methods are thread-safe and non-blocking. */
public interface ReplicatedLog {

    int MAX_PROPOSAL_ATTEMPTS = 10;

    /**
     * Proposes a change, and completes with its outcome once it is committed and applied on this node. Fails with
     * {@link LogUnavailable} if the change certainly had no effect, with {@link OutcomeUnknown} if the outcome is
     * unknown, and with {@link ChangeRejected} if it cannot be stored and applied. Changes from one thread are applied
     * in the order in which they were proposed.
     */
    CompletionStage<Outcome> propose(Change change);

    /**
     * As {@link #propose(Change)}, but applies the change only once per request ID, whichever node receives the
     * request. A repeated request gets the first outcome. {@code Sessions} defines how long IDs are remembered.
     *
     * @param requestId chosen by the client, 1 to 128 characters
     */
    CompletionStage<Outcome> propose(Change change, String requestId);

    /** As {@link #propose(Change)}, but repeats a failed proposal. Applying the change twice must be harmless. */
    default CompletionStage<Outcome> proposeRepeatedly(Change change) {
        CompletionStage<Outcome> outcome = propose(change);
        for (int attempt = 1; attempt < MAX_PROPOSAL_ATTEMPTS; attempt++) {
            outcome = outcome.exceptionallyCompose(_ -> propose(change));
        }
        return outcome;
    }

    /** As {@code propose}, but fails with {@link ChangeRejected} if the change would exceed the {@link StoreQuota}. */
    default CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return requestId.map(id -> propose(change, id)).orElseGet(() -> propose(change));
    }

    /**
     * Whether changes of this format may be proposed. A new format is unavailable during a rolling upgrade, and
     * proposing such a change fails with {@link LogUnavailable}.
     */
    default boolean supports(int format) {
        return format <= Formats.CURRENT;
    }

    /** The latest state applied on this node. */
    ReplicatedState state();

    Leadership leadership();

    /**
     * Calls the listener with each newly applied state, in order, on a thread of the log; the listener must be quick.
     */
    Subscription onApplied(Consumer<ReplicatedState> listener);

    /** Calls the listener with each change of leadership, as {@link #onApplied} does. */
    Subscription onLeadership(Consumer<Leadership> listener);

    /**
     * Like {@link #onLeadership}, but first calls the listener with the result of the latest election. Callers
     * must not read the initial value from {@link #leadership} themselves. That method reports an elected node as the
     * leader only once the node has its lease, and no event is sent when the node gets the lease.
     */
    default Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        Subscription subscription = onLeadership(listener);
        listener.accept(leadership());
        return subscription;
    }

    /** Closing a subscription stops the calls to its listener. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
