package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The log as request handlers use it: every proposal is subject to the {@link StoreQuota}. */
public record ClientLog(ReplicatedLog log) implements ForwardingLog {

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return log.proposeForClient(change, Optional.empty());
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return log.proposeForClient(change, Optional.of(requestId));
    }
}
