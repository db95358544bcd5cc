package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A log that passes every call on to another log. Implementations override the calls that they change. */
public interface ForwardingLog extends ReplicatedLog {

    ReplicatedLog log();

    @Override
    default CompletionStage<Outcome> propose(Change change) {
        return log().propose(change);
    }

    @Override
    default CompletionStage<Outcome> propose(Change change, String requestId) {
        return log().propose(change, requestId);
    }

    @Override
    default CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return log().proposeForClient(change, requestId);
    }

    @Override
    default boolean supports(int format) {
        return log().supports(format);
    }

    @Override
    default ReplicatedState state() {
        return log().state();
    }

    @Override
    default Leadership leadership() {
        return log().leadership();
    }

    @Override
    default Subscription onApplied(Consumer<ReplicatedState> listener) {
        return log().onApplied(listener);
    }

    @Override
    default Subscription onLeadership(Consumer<Leadership> listener) {
        return log().onLeadership(listener);
    }

    @Override
    default Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        return log().onCurrentAndFutureLeadership(listener);
    }
}
