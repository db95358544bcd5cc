package io.quorate.service.port;

import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.model.InstanceKey;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The port for manual recoveries. Implementations must be thread-safe and must not block. */
public interface RecoveryCommands {

    /**
     * Recovers a failed server if its diagnosis allows it, regardless of filters and anti-flapping. Completes when the
     * recovery has ended.
     *
     * @param candidate the preferred successor
     * @param skipHooks whether to run no hooks
     */
    CompletionStage<ManualRecoveryResult> recover(
            InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks);

    /**
     * Returns commands that run once per request ID; a repeated request gets the first result. They fail with
     * {@link io.quorate.consensus.log.OutcomeUnknown} if that result can no longer be determined.
     */
    default RecoveryCommands forRequest(RequestRegistry.Request request) {
        return this;
    }

    default TakeoverCommands takeovers() {
        return TakeoverCommands.NONE;
    }

    default JobCommands jobs() {
        return JobCommands.NONE;
    }

    default ReadinessQueries readinessQueries() {
        return ReadinessQueries.NONE;
    }

    /**
     * The result of a manual recovery.
     *
     * @param promoted empty if no server was promoted, or if the promoted server cannot commit
     * @param message what was done, or why nothing was done
     */
    record ManualRecoveryResult(Optional<InstanceKey> promoted, String message) {}
}
