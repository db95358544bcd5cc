package io.quorate.control.act.operations.run;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.OperationChange;
import io.quorate.consensus.statemachine.OperationRegistry.Entry;
import io.quorate.consensus.statemachine.OperationRegistry.OperationResult;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Records each server-changing request under its ID. The records are part of the replicated state, so any leader can
 * answer a repeated request. Thread-safe.
 *
 * @param node this node's name
 */
public record RequestRegistry(ReplicatedLog log, InstantSource clock, String node) {

    /**
     * A request that a client may repeat.
     *
     * @param description a description for messages
     * @param digest a hash of the content, which detects a different request under the same ID
     */
    public record Request(String id, String description, String digest) {
        /** @param text the whole content of the request, without the user */
        public static Request of(String id, String description, String text) {
            try {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
                return new Request(id, description, HexFormat.of().formatHex(hash, 0, 16));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("the JVM does not provide SHA-256", e);
            }
        }

        /**
         * Returns the ID under which this request's change is proposed to the Raft log. It has at most 117 characters,
         * given a request ID of at most 100. It includes the digest, so that a different change with the same request
         * ID is not reported as already applied.
         */
        public String changeId() {
            return id + "#" + digest.substring(0, 16);
        }

        boolean matches(Entry entry) {
            return entry.digest().equals(digest);
        }
    }

    /** The result of registering a request. */
    public sealed interface Registration {}

    /** The request is now registered: run it, then call {@link RequestRegistry#end}. */
    public record New() implements Registration {}

    /** The same request was started earlier. */
    public record AlreadyStarted(Entry entry) implements Registration {}

    /** The ID belongs to a different request. */
    public record IdConflict(Entry entry) implements Registration {}

    /** An earlier attempt of this request just ended without changing a server. The client may repeat the request. */
    public record Withdrawn() implements Registration {}

    /**
     * Registers the request. The stage fails in the same cases as {@link ReplicatedLog#propose}; the request must not
     * run then.
     */
    public CompletionStage<Registration> begin(Request request) {
        OperationChange begin = new OperationChange.BeginOperation(
                request.id(), request.description(), request.digest(), node, clock.instant());
        return log.propose(begin)
                .thenApply(outcome -> outcome.isDone() ? new New() : existingRegistration(request))
                .whenComplete((registration, failure) -> {
                    if (failure != null) {
                        // The registration may have been committed despite the failure. Withdraw it, so that it does
                        // not block a retry.
                        log.propose(new OperationChange.WithdrawOperation(request.id(), node));
                    }
                });
    }

    private Registration existingRegistration(Request request) {
        Optional<Entry> existingEntry = log.state().operations().find(request.id());
        if (existingEntry.isEmpty()) {
            return new Withdrawn();
        }
        return request.matches(existingEntry.get())
                ? new AlreadyStarted(existingEntry.get())
                : new IdConflict(existingEntry.get());
    }

    /**
     * Stores the result. The returned stage completes normally even if the result could not be stored.
     *
     * @param operationResult empty if no server was changed; the registration is then removed, so that the request may
     *     be repeated
     */
    public CompletionStage<Void> end(Request request, Optional<OperationResult> operationResult) {
        OperationChange change = operationResult
                .<OperationChange>map(result -> new OperationChange.EndOperation(request.id(), result, clock.instant()))
                .orElseGet(() -> new OperationChange.WithdrawOperation(request.id(), node));
        return log.propose(change).handle((outcome, failure) -> null);
    }
}
