package io.quorate.service.port;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import java.time.Instant;
import java.util.List;

/** The source of the findings that every interface shows. */
public interface FindingQueries {

    /** Reports no findings, and marks the report as incomplete. */
    FindingQueries NONE = () -> new FindingsReport(Instant.EPOCH, false, List.of(), List.of());

    /** Returns the current findings without waiting for I/O. */
    FindingsReport report();

    default List<Finding> ofService() {
        return report().service();
    }

    /** See {@link FindingsReport#serviceWithoutSummary}. */
    default List<Finding> ofServiceWithoutSummary() {
        return report().serviceWithoutSummary();
    }

    /**
     * The findings of one cluster, worst first. For the topology of a former primary or lost replica, these are the
     * findings of its cluster that concern the topology's servers.
     */
    default List<Finding> ofCluster(ClusterView cluster) {
        return report().clusters().stream()
                .filter(entry -> entry.name().equals(cluster.name()))
                .flatMap(entry -> entry.findings().stream())
                .toList();
    }
}
