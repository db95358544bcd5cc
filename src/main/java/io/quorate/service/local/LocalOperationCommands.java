package io.quorate.service.local;

import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.Operations;
import io.quorate.service.port.OperationCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Passes operation requests to this node's {@link Operations}. */
public record LocalOperationCommands(
        Operations operations, Supplier<OperationPolicy> policySupplier, ServerQueries queries)
        implements OperationCommands {

    /**
     * How long the caller waits for the report. An operation on many lagging replicas can be slow, and keeps running
     * after this timeout.
     */
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(30);

    @Override
    public OperationPolicy policy() {
        return policySupplier.get();
    }

    @Override
    public CompletionStage<OperationReport> run(OperationRequest request) {
        return operations.run(request).toCompletableFuture().orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletionStage<List<StepReport>> progress(String requestId) {
        return CompletableFuture.completedFuture(operations.progress(requestId));
    }
}
