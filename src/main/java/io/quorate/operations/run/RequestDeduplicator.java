package io.quorate.operations.run;

import io.quorate.concurrent.Tasks;
import io.quorate.model.WallTime;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.run.RequestRegistry.AlreadyStarted;
import io.quorate.operations.run.RequestRegistry.IdConflict;
import io.quorate.operations.run.RequestRegistry.New;
import io.quorate.operations.run.RequestRegistry.Registration;
import io.quorate.operations.run.RequestRegistry.Request;
import io.quorate.statemachine.OperationRegistry.Entry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs an operation at most once per request ID, even if the leader changes. The start of the operation is committed to
 * the Raft log before the first server is changed, and its result after the last. If the result was never committed, a
 * repeated request is told that the outcome is unknown. A refused request has changed nothing, and may be repeated with
 * the same ID.
 */
final class RequestDeduplicator {

    private final RequestRegistry registry;
    private final OperationRequest request;
    private final Optional<Request> named;
    private final Tasks tasks;
    private boolean isRegistered;

    RequestDeduplicator(RequestRegistry registry, OperationRequest request, Tasks tasks) {
        this.tasks = tasks;
        this.registry = registry;
        this.request = request;
        this.named = request.isDryRun() ? Optional.empty() : request.requestId().map(id -> toRequest(id, request));
    }

    static Request toRequest(String id, OperationRequest request) {
        return Request.of(
                id,
                request.operation().describe(),
                request.operation() + " " + request.planId().orElse(""));
    }

    static OperationReport idReused(Operation operation, String requestId, String what) {
        return new OperationReport.Refused(
                operation,
                new Refusal(
                        RefusalCode.BAD_ARGUMENT,
                        "request id " + requestId + " was already used to " + what,
                        "use a new id for each request"));
    }

    /**
     * Registers the request. Returns the report to answer with if the operation must not run. If the result is empty,
     * the caller runs the operation and then calls {@link #end}.
     */
    Optional<OperationReport> begin() {
        if (named.isEmpty()) {
            return Optional.empty();
        }
        CompletionStage<Registration> registration = registry.begin(named.get());
        Registration found;
        try {
            found = tasks.await(registration);
        } catch (RuntimeException e) {
            return Optional.of(new OperationReport.Refused(request.operation(), ServerLocks.refused(e)));
        }
        return answer(found, named.get().id());
    }

    private Optional<OperationReport> answer(Registration registration, String id) {
        if (registration instanceof New) {
            isRegistered = true;
            return Optional.empty();
        }
        if (registration instanceof IdConflict idConflict) {
            return Optional.of(
                    idReused(request.operation(), id, idConflict.entry().what()));
        }
        if (registration instanceof AlreadyStarted alreadyStarted) {
            return Optional.of(storedReport(id, alreadyStarted.entry()));
        }
        return Optional.of(new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.LOCKED, "the same request was just withdrawn; retry")));
    }

    private OperationReport storedReport(String id, Entry entry) {
        return entry.ending()
                .<OperationReport>map(ending -> ending.broken()
                        .<OperationReport>map(why -> new OperationReport.Broken(request.operation(), why))
                        .orElseGet(() -> new OperationReport.Recalled(request.operation(), ending)))
                .orElseGet(() -> new OperationReport.Refused(request.operation(), unknown(id, entry)));
    }

    private static Refusal unknown(String id, Entry entry) {
        return new Refusal(
                RefusalCode.OUTCOME_UNKNOWN,
                entry.node() + " started the operation under request id " + id + " at "
                        + WallTime.text(entry.touchedAt()) + " and has not recorded a result",
                "check the servers; if the operation is still needed, retry with a new id");
    }

    /** Stores the operation's result under its request ID. Blocks until the commit has succeeded or failed. */
    void end(OperationReport report) {
        if (isRegistered) {
            tasks.await(registry.end(named.orElseThrow(), report.ending()));
        }
    }
}
