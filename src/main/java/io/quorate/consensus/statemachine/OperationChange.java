package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.consensus.statemachine.OperationRegistry.Entry;
import io.quorate.consensus.statemachine.OperationRegistry.OperationResult;
import java.time.Instant;
import java.util.Optional;

/** Changes to the {@link OperationRegistry}. */
public sealed interface OperationChange extends Change {

    /**
     * Registers an operation before it changes any server. Refused if the request ID is in use; the caller can then
     * look up the earlier request in the registry.
     */
    record BeginOperation(
            String requestId, @JsonProperty("what") String description, String digest, String node, Instant at)
            implements OperationChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            OperationRegistry registry = state.operations().withoutExpired(at);
            return registry.find(requestId)
                    .map(existing -> Transition.refused(
                            state, "request " + requestId + " was already started by " + existing.node()))
                    .orElseGet(() -> Transition.done(state.with(
                            registry.with(requestId, new Entry(description, digest, node, at, Optional.empty())))));
        }
    }

    /** Records the result of an operation. Has no effect if its entry has expired or already has a result. */
    record EndOperation(
            String requestId, @JsonProperty("ending") OperationResult result, Instant at) implements OperationChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            OperationRegistry registry = state.operations();
            return Transition.done(registry.find(requestId)
                    .filter(entry -> entry.result().isEmpty())
                    .map(entry -> state.with(registry.with(requestId, entry.withResult(result, at))))
                    .orElse(state));
        }
    }

    /** Removes an operation that changed no server, so that the request can be repeated. */
    record WithdrawOperation(String requestId, String node) implements OperationChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            OperationRegistry registry = state.operations();
            return Transition.done(registry.find(requestId)
                    .filter(entry -> entry.result().isEmpty() && entry.node().equals(node))
                    .map(entry -> state.with(registry.without(requestId)))
                    .orElse(state));
        }
    }
}
