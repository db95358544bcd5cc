package io.quorate.http.v2;

import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Rejected;
import io.quorate.log.ReplicatedLog;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.Outcome;
import io.quorate.statemachine.Transition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/**
 * Proposes what a request asks for, under the request's id. A rehearsal applies the change to the present state without
 * proposing it and answers with what would be.
 */
public final class Changes {

    private final ReplicatedLog log;

    public Changes(ReplicatedLog log) {
        this.log = log;
    }

    public ClusterState state() {
        return log.state();
    }

    /** @param done the answer, from the state after the change and the number that it was given */
    public CompletionStage<Reply> make(Call call, Change change, BiFunction<ClusterState, Long, Reply> done) {
        if (call.isTrial()) {
            Transition would = change.applyTo(log.state());
            return CompletableFuture.completedFuture(
                    answer(would.outcome(), would.state(), done).with(Reply.TRIED, "true"));
        }
        return log.propose(change, call.repeatable("").changeId())
                .thenApply(outcome -> answer(outcome, log.state(), done));
    }

    /**
     * As {@link #make}, but again for a repeated request: what was answered to the first one, such as a secret, nobody can
     * tell any more.
     */
    public CompletionStage<Reply> makeAnew(Call call, Change change, BiFunction<ClusterState, Long, Reply> done) {
        return call.isTrial()
                ? make(call, change, done)
                : log.propose(change).thenApply(outcome -> answer(outcome, log.state(), done));
    }

    private static Reply answer(Outcome outcome, ClusterState state, BiFunction<ClusterState, Long, Reply> done) {
        return outcome.fold(id -> done.apply(state, id), reason -> {
            throw new Rejected(ProblemCode.REFUSED_BY_STATE, reason);
        });
    }

    /** One after another. A repeated request makes them again, and those that the first one did not come to. */
    public CompletionStage<Reply> makeAll(Call call, List<? extends Change> changes, Reply done) {
        if (call.isTrial()) {
            return CompletableFuture.completedFuture(done.with(Reply.TRIED, "true"));
        }
        CompletionStage<?> last = CompletableFuture.completedFuture(null);
        for (Change change : changes) {
            last = last.thenCompose(before -> log.propose(change));
        }
        return last.thenApply(before -> done);
    }

    /** As the other one, answered with the sum of what they came to; one that is refused adds nothing. */
    public CompletionStage<Reply> makeAll(Call call, List<? extends Change> changes, LongFunction<Reply> done) {
        if (call.isTrial()) {
            return CompletableFuture.completedFuture(done.apply(tried(changes)).with(Reply.TRIED, "true"));
        }
        CompletionStage<Long> sum = CompletableFuture.completedFuture(0L);
        for (Change change : changes) {
            sum = sum.thenCompose(before -> log.propose(change).thenApply(outcome -> before + count(outcome)));
        }
        return sum.thenApply(done::apply);
    }

    private long tried(List<? extends Change> changes) {
        ClusterState state = log.state();
        long sum = 0;
        for (Change change : changes) {
            Transition would = change.applyTo(state);
            state = would.state();
            sum += count(would.outcome());
        }
        return sum;
    }

    private static long count(Outcome outcome) {
        return outcome.fold(count -> count, refusal -> 0L);
    }
}
