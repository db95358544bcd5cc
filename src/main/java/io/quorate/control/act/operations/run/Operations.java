package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the operations of one node, each on its own thread. An operation is refused if another operation has locked any
 * of its servers. A request that is repeated while the original is still running gets the same report. Thread-safe; no
 * method blocks.
 */
public final class Operations implements AutoCloseable {

    private static final String SHUTTING_DOWN = "this node is shutting down";

    /**
     * @param id the request ID by which a repeated request finds this operation; empty for a dry run or a request
     *     without an ID
     */
    private record RunningOperation(
            Optional<String> id, OperationRequest request, CompletableFuture<OperationReport> report) {}

    private final OperationServices services;
    private final OperationRun.SharedState shared;
    private final List<RunningOperation> runningOperations = new ArrayList<>();
    private volatile boolean isClosed;

    public Operations(OperationServices services) {
        this.services = services;
        this.shared = new OperationRun.SharedState(
                new Previews(), new OperationProgress(), () -> Verdict.refusedIf(isClosed, SHUTTING_DOWN));
    }

    /** Starts the operation. The stage completes normally when it has ended, whatever the result. */
    public CompletionStage<OperationReport> run(OperationRequest request) {
        RunningOperation newOperation = new RunningOperation(
                request.requestId().filter(id -> !request.isDryRun()), request, new CompletableFuture<>());
        synchronized (runningOperations) {
            if (isClosed) {
                return CompletableFuture.completedFuture(new OperationReport.Refused(
                        request.operation(), Refusal.of(RefusalCode.NOT_LEADER, SHUTTING_DOWN)));
            }
            for (RunningOperation earlierOperation : runningOperations) {
                if (newOperation.id().isPresent() && newOperation.id().equals(earlierOperation.id())) {
                    return reportForRepeatedRequest(
                            earlierOperation, newOperation.id().get(), request);
                }
            }
            Optional<InstanceKey> busyServer = busyServerInMaintenance(request);
            if (busyServer.isPresent()) {
                return CompletableFuture.completedFuture(new OperationReport.Refused(
                        request.operation(),
                        new Refusal(
                                RefusalCode.LOCKED,
                                "another operation is running on " + busyServer.get(),
                                "retry when it has finished")));
            }
            runningOperations.add(newOperation);
        }
        var _ = services.tasks()
                .fork(() -> new OperationRun(request, services, shared).run())
                // Never retried, because it is unknown how far the operation got.
                .exceptionally(failure -> new OperationReport.InterruptedRun(request.operation(), failure.toString()))
                .thenAccept(report -> end(newOperation, report));
        return newOperation.report().copy();
    }

    /** A server in maintenance cannot be locked, so this node keeps the operations on it apart. */
    private Optional<InstanceKey> busyServerInMaintenance(OperationRequest request) {
        return runningOperations.stream()
                .map(RunningOperation::request)
                .filter(other -> !request.isDryRun()
                        && !other.isDryRun()
                        && other.operation().isAllowedInMaintenance())
                .flatMap(other -> other.operation().namedServers().stream())
                .filter(request.operation().namedServers()::contains)
                .filter(server -> Claims.isInMaintenance(
                        services.log().state(), server, services.tasks().instant()))
                .findFirst();
    }

    private static CompletionStage<OperationReport> reportForRepeatedRequest(
            RunningOperation earlierOperation, String id, OperationRequest request) {
        return RequestDeduplicator.toRequest(id, earlierOperation.request())
                        .equals(RequestDeduplicator.toRequest(id, request))
                ? earlierOperation.report().copy()
                : CompletableFuture.completedFuture(RequestDeduplicator.reusedIdRefusal(
                        request.operation(),
                        id,
                        earlierOperation.request().operation().describe()));
    }

    private void end(RunningOperation finishedOperation, OperationReport report) {
        synchronized (runningOperations) {
            runningOperations.remove(finishedOperation);
        }
        finishedOperation.report().complete(report);
    }

    /** The finished steps of a running or recent operation; empty if the request ID is unknown on this node. */
    public List<StepReport> progress(String requestId) {
        return shared.progress().of(requestId);
    }

    /**
     * Refuses new operations, and reports the running operations to their callers as interrupted. Those operations
     * start no further step that changes a server, and stop renewing their locks.
     */
    @Override
    public void close() {
        List<RunningOperation> interruptedOperations;
        synchronized (runningOperations) {
            isClosed = true;
            interruptedOperations = List.copyOf(runningOperations);
        }
        for (RunningOperation runningOperation : interruptedOperations) {
            Operation operation = runningOperation.request().operation();
            end(
                    runningOperation,
                    new OperationReport.InterruptedRun(
                            operation,
                            operation.describe() + ": interrupted, because " + SHUTTING_DOWN
                                    + "; check the servers before you retry"));
        }
    }
}
