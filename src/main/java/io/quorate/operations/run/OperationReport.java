package io.quorate.operations.run;

import io.quorate.model.InstanceKey;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.Preview;
import io.quorate.statemachine.OperationRegistry.Ending;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The result of an operation. */
public sealed interface OperationReport {

    Operation operation();

    /** The result to store under the request ID; empty if no server was changed. */
    default Optional<Ending> ending() {
        return Optional.empty();
    }

    /** Nothing was changed. */
    record Refused(Operation operation, PlanningResult.Refusal refusal) implements OperationReport {}

    /** The result of a dry run. */
    record Previewed(Operation operation, Preview preview) implements OperationReport {}

    /** An internal error or a shutdown interrupted the operation. The state of the servers is unknown. */
    record Broken(Operation operation, String reason) implements OperationReport {
        @Override
        public Optional<Ending> ending() {
            return Optional.of(
                    new Ending(List.of(), new TreeMap<>(), new TreeMap<>(), Optional.empty(), Optional.of(reason)));
        }
    }

    /** The plan ran, completely or in part, for this request or an earlier one with the same ID. */
    sealed interface Concluded extends OperationReport {

        /** The servers that now replicate from their intended source, ordered by key. */
        List<InstanceKey> moved();

        /** The servers that the plan skipped, each with the reason. */
        SortedMap<InstanceKey, String> left();

        /** Describes the state of each server whose steps did not all succeed. */
        SortedMap<InstanceKey, String> failed();

        /** The server that the planner selected, for operations that select a server. */
        Optional<InstanceKey> chosen();

        /** Whether every step succeeded. Servers that the plan skipped do not count as failures. */
        default boolean isDone() {
            return failed().isEmpty();
        }

        /** One message for each server that was skipped or failed. */
        default List<String> errors() {
            SortedMap<InstanceKey, String> all = new TreeMap<>(left());
            all.replaceAll((key, why) -> key + ": " + why);
            all.putAll(failed());
            return List.copyOf(all.values());
        }

        @Override
        default Optional<Ending> ending() {
            return Optional.of(new Ending(moved(), left(), failed(), chosen(), Optional.empty()));
        }
    }

    /** The stored result of an earlier request with the same ID. */
    record Recalled(Operation operation, Ending storedResult) implements Concluded {
        @Override
        public List<InstanceKey> moved() {
            return storedResult.moved();
        }

        @Override
        public SortedMap<InstanceKey, String> left() {
            return storedResult.left();
        }

        @Override
        public SortedMap<InstanceKey, String> failed() {
            return storedResult.failed();
        }

        @Override
        public Optional<InstanceKey> chosen() {
            return storedResult.chosen();
        }
    }

    /**
     * The plan ran for this request.
     *
     * @param prediction the intended result
     * @param report the actual result of each step
     */
    record Ended(Operation operation, Prediction prediction, PlanReport report) implements Concluded {

        @Override
        public List<InstanceKey> moved() {
            SortedMap<InstanceKey, String> failed = failed();
            return prediction.sources().keySet().stream()
                    .filter(key -> !failed.containsKey(key))
                    .filter(this::isReached)
                    .toList();
        }

        /** Whether the plan ran to its end, or completed this server's steps before it was aborted. */
        private boolean isReached(InstanceKey key) {
            return report.abortedAt().isEmpty()
                    || report.servers().stream().anyMatch(s -> s.key().equals(key) && s.isDone());
        }

        @Override
        public SortedMap<InstanceKey, String> left() {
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
        public Optional<InstanceKey> chosen() {
            return prediction.chosen();
        }
    }
}
