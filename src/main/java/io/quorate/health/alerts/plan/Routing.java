package io.quorate.health.alerts.plan;

import io.quorate.model.ClusterFilter;
import io.quorate.model.alerts.Alert;
import io.quorate.model.alerts.Receiver;
import io.quorate.model.findings.FindingCode;

/** Decides whether a receiver gets an alert. */
final class Routing {

    private final Receiver.Route route;
    private final ClusterFilter clusters;

    Routing(Receiver receiver) {
        this.route = receiver.route();
        this.clusters = ClusterFilter.of(route.clusters());
    }

    boolean accepts(Alert alert) {
        // The summary names clusters of the whole fleet.
        if (alert.is(FindingCode.LARGE_OUTAGE) && !route.clusters().contains("*")) {
            return false;
        }
        return isSevereEnough(alert)
                && (alert.isAboutService()
                        ? route.includesService()
                        : clusters.matches(alert.clusterName(), alert.cluster()));
    }

    boolean isSevereEnough(Alert alert) {
        return alert.severity().compareTo(route.minSeverity()) >= 0;
    }
}
