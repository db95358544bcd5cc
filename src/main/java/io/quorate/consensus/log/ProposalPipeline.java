package io.quorate.consensus.log;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates each proposal, checks it against the quota and commits it. Used by every {@code ReplicatedLog}
 * implementation. Thread-safe.
 */
public final class ProposalPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(ProposalPipeline.class);

    /** Commits and applies a change, and completes with its encoded {@link OutcomeCodec result}. */
    public interface Committer {
        CompletionStage<Bytes> commit(ValidatedChange change, Optional<RequestId> requestId);
    }

    private final ReplicatedLog log;
    private final Committer committer;
    private final Supplier<StoreQuota> quota;
    private final QuotaGuard quotaGuard;
    private final HistoryTrimmer trimmer;

    public ProposalPipeline(ReplicatedLog log, Committer committer, Supplier<StoreQuota> quota, InstantSource clock) {
        this.log = log;
        this.committer = committer;
        this.quota = quota;
        this.quotaGuard = new QuotaGuard(log::state);
        this.trimmer = new HistoryTrimmer(log, clock);
    }

    /** Proposes a change for the node's own work, such as a failover. These changes are exempt from the quota. */
    public CompletionStage<Outcome> propose(Change change, Optional<String> requestId) {
        try {
            return commit(validated(change), requestId.map(RequestId::new));
        } catch (ChangeRejected e) {
            // Log the rejection here, because many internal callers do not wait for the result.
            LOG.error("Failed to propose {}", change.getClass().getSimpleName(), e);
            return CompletableFuture.failedFuture(e);
        }
    }

    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        Optional<RequestId> typedRequestId = requestId.map(RequestId::new);
        try {
            ValidatedChange validatedChange = validated(change);
            QuotaGuard.Reservation reservation = quotaGuard.reserve(
                    validatedChange.change(), validatedChange.encoded().size(), quota.get());
            // Return a copy, so that the reservation is released even if the caller cancels the returned stage.
            return commit(validatedChange, typedRequestId)
                    .whenComplete((outcome, failure) -> quotaGuard.release(reservation))
                    .toCompletableFuture()
                    .copy();
        } catch (ChangeRejected | LogUnavailable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private ValidatedChange validated(Change change) {
        return ValidatedChange.of(log.supports(change.format()) ? change : change.forOlderNodes(), log.state());
    }

    private CompletionStage<Outcome> commit(ValidatedChange validatedChange, Optional<RequestId> requestId) {
        activateCommonFormat();
        Bytes encoded = validatedChange.encoded();
        boolean mayGrowHistory = !(validatedChange.change() instanceof KeyValueChange);
        return committer.commit(validatedChange, requestId).thenApply(result -> {
            if (mayGrowHistory) {
                trimmer.recordWrite(encoded.size(), quota);
            }
            return OutcomeCodec.decode(result, encoded);
        });
    }

    /**
     * Proposes the newest format that all nodes support. This is repeated before every proposal until the format is
     * active; duplicates have no effect.
     */
    private void activateCommonFormat() {
        ReplicatedState state = log.state();
        for (int format = Formats.CURRENT; format > state.format(); format--) {
            if (log.supports(format)) {
                var _ = committer.commit(
                        ValidatedChange.of(new HousekeepingChange.ActivateFormat(format), state), Optional.empty());
                return;
            }
        }
    }
}
