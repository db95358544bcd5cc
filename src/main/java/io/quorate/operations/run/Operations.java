package io.quorate.operations.run;

import io.quorate.operations.executor.StepReport;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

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
    private record Running(Optional<String> id, OperationRequest request, CompletableFuture<OperationReport> report) {}

    private final OperationServices services;
    private final OperationRun.Shared shared;
    private final List<Running> running = new ArrayList<>();
    private volatile boolean isClosed;

    public Operations(OperationServices services) {
        this.services = services;
        this.shared = new OperationRun.Shared(
                new Previews(),
                new OperationProgress(),
                ConcurrentHashMap.newKeySet(),
                () -> isClosed ? Optional.of(SHUTTING_DOWN) : Optional.empty());
    }

    /** Starts the operation. The stage completes normally when it has ended, whatever the result. */
    public CompletionStage<OperationReport> run(OperationRequest request) {
        Running added =
                new Running(request.requestId().filter(id -> !request.isDryRun()), request, new CompletableFuture<>());
        synchronized (running) {
            if (isClosed) {
                return CompletableFuture.completedFuture(new OperationReport.Refused(
                        request.operation(), Refusal.of(RefusalCode.NOT_LEADING, SHUTTING_DOWN)));
            }
            for (Running earlier : running) {
                if (added.id().isPresent() && added.id().equals(earlier.id())) {
                    return join(earlier, added.id().get(), request);
                }
            }
            running.add(added);
        }
        var unused = services.tasks()
                .fork(() -> new OperationRun(request, services, shared).run())
                // Never retried, because it is unknown how far the operation got.
                .exceptionally(failure -> new OperationReport.Broken(request.operation(), failure.toString()))
                .thenAccept(report -> end(added, report));
        return added.report().copy();
    }

    private static CompletionStage<OperationReport> join(Running earlier, String id, OperationRequest request) {
        return RequestDeduplicator.toRequest(id, earlier.request()).equals(RequestDeduplicator.toRequest(id, request))
                ? earlier.report().copy()
                : CompletableFuture.completedFuture(RequestDeduplicator.idReused(
                        request.operation(), id, earlier.request().operation().describe()));
    }

    private void end(Running ended, OperationReport report) {
        synchronized (running) {
            running.remove(ended);
        }
        ended.report().complete(report);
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
        List<Running> interrupted;
        synchronized (running) {
            isClosed = true;
            interrupted = List.copyOf(running);
        }
        for (Running each : interrupted) {
            Operation operation = each.request().operation();
            end(
                    each,
                    new OperationReport.Broken(
                            operation,
                            operation.describe() + ": interrupted, because " + SHUTTING_DOWN
                                    + "; check the servers before you retry"));
        }
    }
}
