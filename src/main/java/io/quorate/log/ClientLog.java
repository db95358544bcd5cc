package io.quorate.log;

import io.quorate.statemachine.Change;
import io.quorate.statemachine.Outcome;
import io.quorate.statemachine.ReplicatedState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;

/** The log as request handlers use it: every proposal is subject to the {@link StoreQuota}. */
public record ClientLog(ReplicatedLog log) implements ReplicatedLog {

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return log.proposeForClient(change, Optional.empty());
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return log.proposeForClient(change, Optional.of(requestId));
    }

    @Override
    public boolean supports(int format) {
        return log.supports(format);
    }

    @Override
    public ReplicatedState state() {
        return log.state();
    }

    @Override
    public Leadership leadership() {
        return log.leadership();
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        return log.onApplied(listener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        return log.onLeadership(listener);
    }

    @Override
    public Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        return log.onCurrentAndFutureLeadership(listener);
    }
}
