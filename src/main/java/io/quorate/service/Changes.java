package io.quorate.service;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.service.api.v2.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Proposes changes to the replicated log, if the requester's roles permit them. A dry run applies them to a copy of the state instead. */
public record Changes(ReplicatedLog log, Authorizer authorizer) {

    /** Completes with the resulting state, or fails with {@link Rejected}. Takes effect once per request ID. */
    public CompletionStage<ReplicatedState> propose(Requester requester, Change change) {
        return apply(requester, change).thenApply(Changes::stateOrThrow);
    }

    /** Like {@link #propose}, but completes with the number of affected records. */
    CompletionStage<Long> proposeAndCount(Requester requester, Change change) {
        return apply(requester, change).thenApply(result -> valueOrThrow(result.outcome()));
    }

    /**
     * Proposes a change without deduplication by request ID. For changes whose response, such as a secret, cannot be
     * reproduced for a retry.
     */
    public CompletionStage<Long> proposeWithoutRequestId(Requester requester, Change change) {
        requireAllowed(requester, change);
        return requester.isDryRun()
                ? proposeAndCount(requester, change)
                : log.propose(change).thenApply(Changes::valueOrThrow);
    }

    /**
     * Proposes idempotent changes in order, and completes with the total number of affected records. Refused changes
     * are ignored.
     */
    CompletionStage<Long> proposeAll(Requester requester, List<? extends Change> changes) {
        changes.forEach(change -> requireAllowed(requester, change));
        CompletionStage<Long> sum = CompletableFuture.completedFuture(0L);
        ReplicatedState state = log.state();
        for (Change change : changes) {
            if (requester.isDryRun()) {
                Transition result = change.applyTo(state);
                state = result.state();
                sum = sum.thenApply(subtotal -> addCount(subtotal, result.outcome()));
            } else {
                sum = sum.thenCompose(
                        subtotal -> log.propose(change).thenApply(outcome -> addCount(subtotal, outcome)));
            }
        }
        return sum;
    }

    /** Like {@link #propose}, but a refusal is part of the result. */
    CompletionStage<Transition> apply(Requester requester, Change change) {
        requireAllowed(requester, change);
        return requester.isDryRun()
                ? CompletableFuture.completedFuture(change.applyTo(log.state()))
                : log.propose(change, requester.idempotentRequest("").changeId())
                        .thenApply(outcome -> new Transition(log.state(), outcome));
    }

    private void requireAllowed(Requester requester, Change change) {
        authorizer.require(requester, change);
        new ReservedState(log.state()).requireUntouchedBy(change);
    }

    private static ReplicatedState stateOrThrow(Transition result) {
        valueOrThrow(result.outcome());
        return result.state();
    }

    public static long valueOrThrow(Outcome outcome) {
        return outcome.fold(value -> value, reason -> {
            throw new Rejected(ProblemCode.REFUSED_BY_STATE, reason);
        });
    }

    private static long addCount(long sum, Outcome outcome) {
        return outcome.fold(count -> sum + count, refusal -> sum);
    }
}
