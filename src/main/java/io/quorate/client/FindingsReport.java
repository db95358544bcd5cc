package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A node's verdict on the clusters and on Quorate itself.
 *
 * @param now the time on the node that answered
 * @param severity the worst severity among the findings that are not silenced
 * @param isComplete false if findings may be missing, for example because the node is starting or has no quorum
 * @param service the findings about Quorate itself, such as a lost quorum
 * @param clusters worst first
 */
public record FindingsReport(
        Optional<Instant> now,
        Severity severity,
        boolean isComplete,
        List<Finding> service,
        List<ClusterFindings> clusters,
        JsonNode document) {

    public FindingsReport {
        service = List.copyOf(service);
        clusters = List.copyOf(clusters);
    }

    /**
     * The findings of one cluster, including those of its former primaries and lost replicas.
     *
     * @param name the {@code host:port} of the cluster's primary
     */
    public record ClusterFindings(String name, String alias, Severity severity, List<Finding> findings) {

        public ClusterFindings {
            findings = List.copyOf(findings);
        }

        static ClusterFindings of(JsonNode json) {
            return new ClusterFindings(
                    json.path("name").asText(),
                    json.path("alias").asText(),
                    Severity.of(json.path("severity").asText()),
                    Fields.list(json.path("findings"), Finding::of));
        }
    }

    /** The findings of the service and of all clusters, worst first. Silenced findings come last. */
    public List<Finding> all() {
        List<Finding> all = new ArrayList<>(service);
        clusters.forEach(cluster -> all.addAll(cluster.findings()));
        all.sort(Comparator.comparing(Finding::isSilenced).thenComparing(Finding::severity, Comparator.reverseOrder()));
        return all;
    }

    public static FindingsReport of(JsonNode json) {
        return new FindingsReport(
                Fields.time(json.path("now")),
                Severity.of(json.path("severity").asText()),
                json.path("isComplete").asBoolean(true),
                Fields.list(json.path("service"), Finding::of),
                Fields.list(json.path("clusters"), ClusterFindings::of),
                json);
    }
}
