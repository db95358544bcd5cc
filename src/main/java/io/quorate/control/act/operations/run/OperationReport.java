package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.OperationRegistry.OperationResult;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.DataAtStake;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of an operation. */
public sealed interface OperationReport {

    Operation operation();

    /** The result to store under the request ID; empty if no server was changed. */
    default Optional<OperationResult> resultToStore() {
        return Optional.empty();
    }

    /** Nothing was changed. */
    record Refused(Operation operation, PlanningResult.Refusal refusal) implements OperationReport {}

    /**
     * The result of a dry run.
     *
     * @param dataAtStake empty if the plan erases nothing
     */
    record Previewed(Operation operation, Preview preview, Optional<DataAtStake> dataAtStake)
            implements OperationReport {}

    /** An internal error or a shutdown interrupted the operation. The state of the servers is unknown. */
    record InterruptedRun(Operation operation, String reason) implements OperationReport {
        @Override
        public Optional<OperationResult> resultToStore() {
            return Optional.of(new OperationResult(
                    List.of(), new TreeMap<>(), new TreeMap<>(), Optional.empty(), Optional.of(reason)));
        }
    }

    /** The plan ran completely or in part, either for this request or for an earlier request with the same ID. */
    sealed interface RunResult extends OperationReport {

        /** The servers that now replicate from their intended source, ordered by key. */
        List<InstanceKey> moved();

        /** The servers that the plan skipped, each with the reason. */
        SortedMap<InstanceKey, String> skipped();

        /** Describes the state of each server whose steps did not all succeed. */
        SortedMap<InstanceKey, String> failed();

        /** The server that the planner selected, for operations that select a server. */
        Optional<InstanceKey> selectedServer();

        /** Whether every step succeeded. Servers that the plan skipped do not count as failures. */
        default boolean isDone() {
            return failed().isEmpty();
        }

        /** One message for each server that was skipped or failed. */
        default List<String> errors() {
            SortedMap<InstanceKey, String> messages = new TreeMap<>(skipped());
            messages.replaceAll((key, reason) -> key + ": " + reason);
            messages.putAll(failed());
            return List.copyOf(messages.values());
        }

        @Override
        default Optional<OperationResult> resultToStore() {
            return Optional.of(new OperationResult(moved(), skipped(), failed(), selectedServer(), Optional.empty()));
        }
    }

    /** The stored result of an earlier request with the same ID. */
    record EarlierRun(Operation operation, OperationResult storedResult) implements RunResult {
        @Override
        public List<InstanceKey> moved() {
            return storedResult.moved();
        }

        @Override
        public SortedMap<InstanceKey, String> skipped() {
            return storedResult.skipped();
        }

        @Override
        public SortedMap<InstanceKey, String> failed() {
            return storedResult.failed();
        }

        @Override
        public Optional<InstanceKey> selectedServer() {
            return storedResult.selectedServer();
        }
    }

    /**
     * The plan ran for this request.
     *
     * @param prediction the intended result
     * @param report the actual result of each step
     */
    record FinishedRun(Operation operation, Prediction prediction, PlanReport report) implements RunResult {

        @Override
        public List<InstanceKey> moved() {
            SortedMap<InstanceKey, String> failed = failed();
            return prediction.sources().keySet().stream()
                    .filter(key -> !failed.containsKey(key))
                    .filter(this::wasUnaffectedByAbort)
                    .toList();
        }

        /** Whether the plan ran to its end, or completed this server's steps before it was aborted. */
        private boolean wasUnaffectedByAbort(InstanceKey key) {
            return report.abortingFailure().isEmpty()
                    || report.servers().stream()
                            .anyMatch(serverReport -> serverReport.key().equals(key) && serverReport.isSuccessful());
        }

        @Override
        public SortedMap<InstanceKey, String> skipped() {
            return prediction.skipped();
        }

        @Override
        public SortedMap<InstanceKey, String> failed() {
            SortedMap<InstanceKey, String> failed = new TreeMap<>();
            report.failures()
                    .forEach(steps -> failed.merge(steps.key(), steps.describeState(), (a, b) -> a + "; " + b));
            return failed;
        }

        @Override
        public Optional<InstanceKey> selectedServer() {
            return prediction.selectedServer();
        }
    }
}
