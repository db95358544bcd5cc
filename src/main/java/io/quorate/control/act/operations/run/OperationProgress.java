package io.quorate.control.act.operations.run;

import io.quorate.control.act.operations.executor.StepReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The finished steps of recent operations, by request ID, in memory. Thread-safe. */
final class OperationProgress {

    static final int MAX_OPERATIONS = 100;

    /** Kept in access order, so that the steps of a slow operation are not evicted while a client is polling them. */
    private final Map<String, List<StepReport>> steps = new LinkedHashMap<>(16, 0.75f, true);

    synchronized void add(String requestId, StepReport step) {
        steps.computeIfAbsent(requestId, id -> new ArrayList<>()).add(step);
        if (steps.size() > MAX_OPERATIONS) {
            steps.remove(steps.keySet().iterator().next());
        }
    }

    synchronized List<StepReport> of(String requestId) {
        return List.copyOf(steps.getOrDefault(requestId, List.of()));
    }
}
