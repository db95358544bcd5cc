package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.statemachine.OperationRegistry.Entry;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.RequestRegistry.AlreadyStarted;
import io.quorate.control.act.operations.run.RequestRegistry.IdConflict;
import io.quorate.control.act.operations.run.RequestRegistry.New;
import io.quorate.control.act.operations.run.RequestRegistry.Registration;
import io.quorate.control.act.operations.run.RequestRegistry.Request;
import io.quorate.model.WallTime;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs an operation at most once per request ID, even if the leader changes. The start of the operation is committed to
 * the Raft log before the first server is changed, and the result is committed when the operation ends.
 * If the result was never committed, a repeated request is told that the outcome is unknown. A refused request has
 * changed nothing, and may be repeated with the same ID.
 */
final class RequestDeduplicator {

    private final RequestRegistry registry;
    private final OperationRequest request;
    private final Optional<Request> identifiedRequest;
    private final Tasks tasks;
    private boolean isRegistered;

    RequestDeduplicator(RequestRegistry registry, OperationRequest request, Tasks tasks) {
        this.tasks = tasks;
        this.registry = registry;
        this.request = request;
        this.identifiedRequest =
                request.isDryRun() ? Optional.empty() : request.requestId().map(id -> toRequest(id, request));
    }

    static Request toRequest(String id, OperationRequest request) {
        return Request.of(
                id,
                request.operation().describe(),
                request.operation() + " " + request.planId().orElse(""));
    }

    static OperationReport reusedIdRefusal(Operation operation, String requestId, String earlierDescription) {
        return new OperationReport.Refused(
                operation,
                new Refusal(
                        RefusalCode.BAD_ARGUMENT,
                        "request id " + requestId + " was already used to " + earlierDescription,
                        "use a new id for each request"));
    }

    /**
     * Registers the request. If the operation must not run, returns the report for the client. Otherwise returns empty;
     * the caller then runs the operation and calls {@link #end}.
     */
    Optional<OperationReport> begin() {
        if (identifiedRequest.isEmpty()) {
            return Optional.empty();
        }
        CompletionStage<Registration> registration = registry.begin(identifiedRequest.get());
        Registration registrationResult;
        try {
            registrationResult = tasks.await(registration);
        } catch (RuntimeException e) {
            return Optional.of(new OperationReport.Refused(
                    request.operation(),
                    failedRegistrationRefusal(identifiedRequest.get().id(), e)));
        }
        return reportFor(registrationResult, identifiedRequest.get().id());
    }

    private static Refusal failedRegistrationRefusal(String id, RuntimeException cause) {
        String reason = cause instanceof LogUnavailable
                ? "request id " + id + " cannot be registered: "
                : "it is not known whether request id " + id + " was registered: ";
        return new Refusal(
                RefusalCode.NOT_LEADER,
                reason + cause.getMessage(),
                "this attempt changed no server; retry with the same id");
    }

    private Optional<OperationReport> reportFor(Registration registration, String id) {
        if (registration instanceof New) {
            isRegistered = true;
            return Optional.empty();
        }
        if (registration instanceof IdConflict idConflict) {
            return Optional.of(
                    reusedIdRefusal(request.operation(), id, idConflict.entry().description()));
        }
        if (registration instanceof AlreadyStarted alreadyStarted) {
            return Optional.of(storedReport(id, alreadyStarted.entry()));
        }
        return Optional.of(new OperationReport.Refused(
                request.operation(),
                Refusal.of(RefusalCode.LOCKED, "an earlier request with this id just ended without changes; retry")));
    }

    private OperationReport storedReport(String id, Entry entry) {
        return entry.result()
                .<OperationReport>map(storedResult -> storedResult
                        .internalError()
                        .<OperationReport>map(reason -> new OperationReport.InterruptedRun(request.operation(), reason))
                        .orElseGet(() -> new OperationReport.EarlierRun(request.operation(), storedResult)))
                .orElseGet(() -> new OperationReport.Refused(request.operation(), outcomeUnknownRefusal(id, entry)));
    }

    private static Refusal outcomeUnknownRefusal(String id, Entry entry) {
        return new Refusal(
                RefusalCode.OUTCOME_UNKNOWN,
                entry.node() + " started the operation under request id " + id + " at "
                        + WallTime.text(entry.updatedAt()) + " and has not recorded a result",
                "check the servers; if the operation is still needed, retry with a new id");
    }

    /** Stores the operation's result under its request ID. Blocks until the commit has succeeded or failed. */
    void end(OperationReport report) {
        if (isRegistered) {
            tasks.await(registry.end(identifiedRequest.orElseThrow(), report.resultToStore()));
        }
    }
}
