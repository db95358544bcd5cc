package io.quorate.http.v2.live;

import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import io.quorate.service.api.v2.FindingDocument;
import io.quorate.service.api.v2.FindingsDocument.FindingsEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notices changes of findings that no update of a cluster announces, such as a lost quorum, a block period that ends, or
 * a former primary that returns. Not thread-safe.
 */
final class FindingsWatcher {

    private final Consumer<FindingsEvent> onServiceChanged;
    private final Consumer<String> onClusterChanged;
    private Optional<FindingsEvent> lastEvent = Optional.empty();
    private Map<String, List<Finding>> lastFindingsByCluster = Map.of();

    /** @param onClusterChanged receives the cluster's name */
    FindingsWatcher(Consumer<FindingsEvent> onServiceChanged, Consumer<String> onClusterChanged) {
        this.onServiceChanged = onServiceChanged;
        this.onClusterChanged = onClusterChanged;
    }

    void compareWith(FindingsReport report) {
        Map<String, List<Finding>> findingsByCluster = new HashMap<>();
        report.clusters().forEach(cluster -> {
            findingsByCluster.put(cluster.name(), cluster.findings());
            if (!cluster.findings().equals(lastFindingsByCluster.get(cluster.name()))) {
                onClusterChanged.accept(cluster.name());
            }
        });
        lastFindingsByCluster = findingsByCluster;
        FindingsEvent event = new FindingsEvent(report.severity(), FindingDocument.listOf(report.service()));
        if (!lastEvent.equals(Optional.of(event))) {
            lastEvent = Optional.of(event);
            onServiceChanged.accept(event);
        }
    }
}
