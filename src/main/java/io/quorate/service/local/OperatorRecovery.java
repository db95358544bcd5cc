package io.quorate.service.local;

import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.port.JobCommands;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.service.port.TakeoverCommands;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Sends recovery requests to the supervisors.
 *
 * @param request identifies the client's request, so that a retry does not run a second recovery; if empty, every call
 *     runs a recovery
 */
public record OperatorRecovery(
        Supervisors supervisors,
        OperatorTakeovers takeoverRunner,
        ReadinessQueries readinessQueries,
        JobCommands jobs,
        IdempotentRequests requests,
        Optional<RequestRegistry.Request> request)
        implements RecoveryCommands {

    /**
     * How long the caller waits for the result. A recovery may wait a long time for relay logs and hooks, and keeps
     * running after this timeout.
     */
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(30);

    @Override
    public RecoveryCommands forRequest(RequestRegistry.Request idempotentRequest) {
        return new OperatorRecovery(
                supervisors, takeoverRunner, readinessQueries, jobs, requests, Optional.of(idempotentRequest));
    }

    @Override
    public TakeoverCommands takeovers() {
        return request.map(idempotentRequest -> takeoverRunner.forRequest(requests, idempotentRequest))
                .orElse(takeoverRunner);
    }

    @Override
    public CompletionStage<ManualRecoveryResult> recover(
            InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
        return request.map(idempotentRequest ->
                        requests.runOnce(idempotentRequest, () -> requestRecovery(failedServer, candidate, skipHooks)))
                .orElseGet(() -> requestRecovery(failedServer, candidate, skipHooks))
                .thenApply(OperatorRecovery::toResult);
    }

    private CompletionStage<RecoveryOutcome> requestRecovery(
            InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
        return supervisors
                .recover(failedServer, candidate, skipHooks)
                .toCompletableFuture()
                .orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static ManualRecoveryResult toResult(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            RecoveryRecord.Result result = completed.result();
            Optional<String> blockedCommits = result.blockedCommitsError();
            if (blockedCommits.isPresent()) {
                return new ManualRecoveryResult(Optional.empty(), blockedCommits.get());
            }
            return new ManualRecoveryResult(
                    result.successor(),
                    result.successor()
                            .map(key -> "Recovered; " + key + " is promoted"
                                    + (result.isSuccessful() ? "" : "; errors: " + String.join("; ", result.errors())))
                            .orElse("Recovery attempted but no instance promoted: "
                                    + String.join("; ", result.errors())));
        }
        String reason = outcome instanceof RecoveryOutcome.NotAttempted notAttempted
                ? "Recovery not attempted: " + notAttempted.reason()
                : ((RecoveryOutcome.Interrupted) outcome).reason();
        return new ManualRecoveryResult(Optional.empty(), reason);
    }
}
