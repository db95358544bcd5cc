package io.quorate.api.v2;

import io.quorate.operations.executor.StepReport;
import java.util.List;
import java.util.Optional;

/** The finished steps of a running or recent operation. */
@Says("The finished steps of a running or recent operation.")
public record OperationProgressDocument(
        @Says("In order of completion. Empty before the first step ends, and for an unknown request ID.")
        List<FinishedStep> steps) {

    /** A step that succeeded or failed. */
    @Says("A step that succeeded or failed.")
    public record FinishedStep(
            String instance,
            String what,
            long millis,
            @Says("Null if the step succeeded.") Optional<String> error) {}

    public static OperationProgressDocument of(List<StepReport> reports) {
        return new OperationProgressDocument(reports.stream()
                .map(report -> new FinishedStep(
                        report.step().key().toString(),
                        report.step().describe(),
                        report.took().toMillis(),
                        report.outcome().isDone()
                                ? Optional.empty()
                                : Optional.of(report.outcome().reason())))
                .toList());
    }
}
