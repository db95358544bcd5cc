package io.quorate.model.findings;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The findings of the service and of every cluster, as one node sees them. All lists are ordered worst first.
 *
 * @param isComplete false if the node cannot judge every cluster yet, for example just after it has started. The
 *     absence of a finding then does not show that the problem is over.
 */
public record FindingsReport(Instant at, boolean isComplete, List<Finding> service, List<ClusterFindings> clusters) {

    public record ClusterFindings(String name, String alias, List<Finding> findings) {

        public static final Comparator<ClusterFindings> WORST_FIRST = Comparator.comparing(
                        ClusterFindings::severity, Comparator.reverseOrder())
                .thenComparing(ClusterFindings::alias);

        public FindingSeverity severity() {
            return FindingSeverity.worstOf(findings);
        }
    }

    /**
     * The service's findings, followed by those of each cluster. Each ID occurs once, even while a server that moves is
     * briefly in two topologies.
     */
    public List<Finding> all() {
        Map<String, Finding> findingsById = new LinkedHashMap<>();
        Stream.concat(service.stream(), clusters.stream().flatMap(cluster -> cluster.findings().stream()))
                .forEach(finding -> findingsById.putIfAbsent(finding.id(), finding));
        return List.copyOf(findingsById.values());
    }

    /** The worst severity of the service and the clusters. */
    public FindingSeverity severity() {
        return FindingSeverity.worstOf(all());
    }

    /** Omits the summary of a large outage, which is about other clusters and must not change a cluster's verdict. */
    public List<Finding> serviceWithoutSummary() {
        return service.stream()
                .filter(finding -> !finding.is(FindingCode.LARGE_OUTAGE))
                .toList();
    }
}
