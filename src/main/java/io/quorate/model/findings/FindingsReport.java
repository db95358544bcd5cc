package io.quorate.model.findings;

import java.time.Instant;
import java.util.List;

/**
 * The findings of the service and of every cluster, as one node sees them. All lists are ordered worst first.
 *
 * @param isComplete false if the node cannot judge every cluster yet, for example just after it has started. The
 *     absence of a finding then does not show that the problem is over.
 */
public record FindingsReport(Instant at, boolean isComplete, List<Finding> service, List<ClusterFindings> clusters) {

    public record ClusterFindings(String name, String alias, List<Finding> findings) {}
}
