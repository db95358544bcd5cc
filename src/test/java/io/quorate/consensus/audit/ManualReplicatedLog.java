package io.quorate.consensus.audit;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** A replicated log whose proposals complete when the test decides. */
final class ManualReplicatedLog implements ReplicatedLog {

    private final Function<Change, CompletionStage<Outcome>> onPropose;

    ManualReplicatedLog(Function<Change, CompletionStage<Outcome>> onPropose) {
        this.onPropose = onPropose;
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return onPropose.apply(change);
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return onPropose.apply(change);
    }

    @Override
    public ReplicatedState state() {
        return ReplicatedState.EMPTY;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(true, 1, Optional.of("node1"));
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        return () -> {};
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        return () -> {};
    }
}
