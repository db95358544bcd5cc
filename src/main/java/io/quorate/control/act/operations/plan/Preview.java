package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;

/**
 * Describes what an operation would do, for review before it runs.
 *
 * @param planId identifies this plan, so that a later request can run exactly this plan
 * @param operation the description of the request
 * @param lines the steps in plan order; steps of one stage on different servers run in parallel
 * @param tree the predicted topology
 * @param skipped the servers that the request covered but the plan does not move, each with the reason
 */
public record Preview(
        String planId,
        String operation,
        List<Line> lines,
        String tree,
        Map<InstanceKey, String> skipped,
        List<String> risks) {

    public Preview {
        lines = List.copyOf(lines);
        risks = List.copyOf(risks);
    }

    /**
     * Returns a copy whose {@code operation} text also says why this plan was chosen. The reasons can change at any
     * time, so they do not affect the plan ID.
     */
    public Preview withReasons(List<String> reasons) {
        String description = reasons.isEmpty() ? operation : operation + " (" + String.join("; ", reasons) + ")";
        return new Preview(planId, description, lines, tree, skipped, risks);
    }

    /**
     * One step of the plan.
     *
     * @param stage the heading of the step's stage
     * @param statements the SQL in the server's dialect, without secrets; empty for a step that only waits
     */
    public record Line(String stage, InstanceKey key, String description, List<String> statements) {
        public Line {
            statements = List.copyOf(statements);
        }
    }
}
