package io.quorate.service.local;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.statemachine.OperationRegistry.Entry;
import io.quorate.consensus.statemachine.OperationRegistry.OperationResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.act.operations.run.RequestRegistry.AlreadyStarted;
import io.quorate.control.act.operations.run.RequestRegistry.IdConflict;
import io.quorate.control.act.operations.run.RequestRegistry.New;
import io.quorate.control.act.operations.run.RequestRegistry.Registration;
import io.quorate.control.act.operations.run.RequestRegistry.Request;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.WallTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/**
 * Runs an operator's recovery or takeover once per request ID, across leader changes. A repeated request waits for the
 * same outcome, or is answered from the recovery history. Thread-safe.
 */
public final class IdempotentRequests {

    private record RunningRequest(Request request, CompletableFuture<RecoveryOutcome> outcome) {}

    private final RequestRegistry registry;
    private final Tasks tasks;
    private final ConcurrentMap<String, RunningRequest> runningRequests = new ConcurrentHashMap<>();

    public IdempotentRequests(RequestRegistry registry, Tasks tasks) {
        this.registry = registry;
        this.tasks = tasks;
    }

    /**
     * Returns at once. The stage fails with {@link OutcomeUnknown} if the request was started before and has no
     * recorded result.
     *
     * @param work starts the recovery; not called for a repeated request
     */
    public CompletionStage<RecoveryOutcome> runOnce(Request request, Supplier<CompletionStage<RecoveryOutcome>> work) {
        CompletableFuture<RecoveryOutcome> outcome = new CompletableFuture<>();
        RunningRequest existingRequest =
                runningRequests.putIfAbsent(request.id(), new RunningRequest(request, outcome));
        if (existingRequest != null) {
            return existingRequest.request().equals(request)
                    ? existingRequest.outcome()
                    : CompletableFuture.completedFuture(refusalForReusedId(
                            request, existingRequest.request().description()));
        }
        var _ = tasks.fork(() -> runOrReturnRecordedOutcome(request, work)).whenComplete((result, failure) -> {
            runningRequests.remove(request.id());
            if (failure == null) {
                outcome.complete(result);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    private RecoveryOutcome runOrReturnRecordedOutcome(
            Request request, Supplier<CompletionStage<RecoveryOutcome>> work) {
        Registration registration = tasks.await(registry.begin(request));
        if (registration instanceof New) {
            RecoveryOutcome outcome = tasks.await(work.get());
            boolean wasRegistered =
                    outcome instanceof RecoveryOutcome.Completed || outcome instanceof RecoveryOutcome.Interrupted;
            tasks.await(registry.end(
                    request,
                    wasRegistered ? Optional.of(OperationResult.ofRecovery(outcome.uid())) : Optional.empty()));
            return outcome;
        }
        if (registration instanceof AlreadyStarted alreadyStarted) {
            return recordedOutcome(request, alreadyStarted.entry());
        }
        return registration instanceof IdConflict idConflict
                ? refusalForReusedId(request, idConflict.entry().description())
                : refused("an earlier request with the same id was just withdrawn; repeat the request");
    }

    private RecoveryOutcome recordedOutcome(Request request, Entry entry) {
        Optional<String> uid = entry.result().flatMap(OperationResult::recoveryUid);
        RecoveryRecord.Result result = uid.flatMap(registry.log().state().recoveries()::recovery)
                .flatMap(RecoveryRecord::result)
                .orElseThrow(() -> OutcomeUnknown.permanent(entry.node() + " began to " + entry.description()
                        + " under request id " + request.id() + " at " + WallTime.text(entry.updatedAt())
                        + " and has not recorded a result; "
                        + uid.map(recoveryUid -> "see recovery " + recoveryUid).orElse("see the recoveries since then")
                        + ". The request is not repeated under this id"));
        return new RecoveryOutcome.Completed(uid.orElseThrow(), result);
    }

    private static RecoveryOutcome refusalForReusedId(Request request, String description) {
        return refused("request id " + request.id() + " was already used to " + description
                + "; use a new id for each request");
    }

    private static RecoveryOutcome refused(String reason) {
        return new RecoveryOutcome.NotAttempted("", reason, RefusalCode.BAD_ARGUMENT);
    }
}
