package io.quorate.service.port;

import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port for operations on servers. Implementations must be thread-safe and must not block. */
public interface OperationCommands {

    /** For a node that monitors no servers; refuses every operation. */
    OperationCommands NONE = new OperationCommands() {
        @Override
        public CompletionStage<OperationReport> run(OperationRequest request) {
            return CompletableFuture.completedFuture(new OperationReport.Refused(
                    request.operation(),
                    Refusal.of(RefusalCode.UNKNOWN_SERVER, "this node runs as 'quorate kv' and monitors no servers")));
        }

        @Override
        public OperationPolicy policy() {
            return OperationPolicy.DEFAULTS;
        }

        @Override
        public ServerQueries queries() {
            return new NoServerQueries();
        }
    };

    /** Runs the operation or its dry run. Completes with a report when it ends, whether or not it succeeded. */
    CompletionStage<OperationReport> run(OperationRequest request);

    /** The configured settings for operations. */
    OperationPolicy policy();

    /** Queries that need a connection to a server. */
    ServerQueries queries();

    /** The finished steps of a recent operation on this node; empty if the request ID is unknown. */
    default CompletionStage<List<StepReport>> progress(String requestId) {
        return CompletableFuture.completedFuture(List.of());
    }
}
