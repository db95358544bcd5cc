package io.quorate.app.migration;

import io.quorate.consensus.log.ForwardingLog;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A view of the replicated log that delays proposals of newly discovered servers until the prerequisite has completed.
 * All other changes are proposed at once, so they may overtake a delayed proposal.
 */
record DeferredDiscoveryLog(ReplicatedLog log, Supplier<CompletionStage<Void>> prerequisite) implements ForwardingLog {

    private CompletionStage<Outcome> defer(Change change, Supplier<CompletionStage<Outcome>> proposal) {
        return change instanceof FleetChange.Discover
                ? prerequisite.get().thenCompose(done -> proposal.get())
                : proposal.get();
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return defer(change, () -> log.propose(change));
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return defer(change, () -> log.propose(change, requestId));
    }

    @Override
    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return defer(change, () -> log.proposeForClient(change, requestId));
    }
}
