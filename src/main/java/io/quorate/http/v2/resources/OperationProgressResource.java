package io.quorate.http.v2.resources;

import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.api.v2.OperationProgressDocument;
import io.quorate.service.api.v2.OperationProgressDocument.FinishedStep;
import io.quorate.service.port.OperationCommands;
import java.util.List;
import java.util.Optional;

/** Reports the steps of an operation while the operation is still running. */
record OperationProgressResource(OperationCommands operations) {

    List<Endpoint> endpoints() {
        return List.of(Endpoint.get(
                        "operations/:id/progress",
                        "The finished steps of the operation with this request ID; request it with consistency=leader")
                .returns(OperationProgressDocument.class)
                .handledAsyncBy(call -> operations
                        .progress(call.path("id"))
                        .thenApply(steps -> Reply.of(new OperationProgressDocument(steps.stream()
                                .map(OperationProgressResource::step)
                                .toList())))));
    }

    private static FinishedStep step(StepReport report) {
        return new FinishedStep(
                report.step().key().toString(),
                report.step().describe(),
                report.duration().toMillis(),
                report.outcome().isSuccessful()
                        ? Optional.empty()
                        : Optional.of(report.outcome().reason()));
    }
}
