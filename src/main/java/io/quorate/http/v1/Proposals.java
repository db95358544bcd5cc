package io.quorate.http.v1;

import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.log.ReplicatedLog;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Puts changes on the log, under the id of the request that asks for them; answers once they are applied on this node.
 */
public final class Proposals {

    private final ReplicatedLog log;

    public Proposals(ReplicatedLog log) {
        this.log = log;
    }

    /** What the change came to. */
    public CompletionStage<Outcome> propose(ApiRequest request, Change change) {
        return log.propose(change, request.repeatable("").changeId());
    }

    /** @param done the answer when it took effect; a refusal is an error with its reason */
    public CompletionStage<Answer> propose(ApiRequest request, Change change, LongFunction<Answer> done) {
        return propose(request, change).thenApply(outcome -> outcome.fold(done, Answer::error));
    }

    /**
     * As {@link #propose}, but again for a repeated request: what was answered to the first one, such as a secret, nobody
     * can tell any more.
     */
    public CompletionStage<Answer> proposeAnew(Change change, LongFunction<Answer> done) {
        return log.propose(change).thenApply(outcome -> outcome.fold(done, Answer::error));
    }

    /**
     * One after another; the answer does not depend on what they came to. A repeated request makes them again, and those that
     * the first one did not come to.
     */
    public CompletionStage<Answer> proposeAll(List<? extends Change> changes, Answer done) {
        CompletionStage<?> last = CompletableFuture.completedFuture(null);
        for (Change change : changes) {
            last = last.thenCompose(before -> log.propose(change));
        }
        return last.thenApply(before -> done);
    }

    /** As the other one, answered with the sum of what they came to; one that is refused adds nothing. */
    public CompletionStage<Answer> proposeAll(List<? extends Change> changes, LongFunction<Answer> done) {
        CompletionStage<Long> sum = CompletableFuture.completedFuture(0L);
        for (Change change : changes) {
            sum = sum.thenCompose(before ->
                    log.propose(change).thenApply(outcome -> before + outcome.fold(count -> count, refusal -> 0L)));
        }
        return sum.thenApply(done::apply);
    }
}
