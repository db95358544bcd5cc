package io.quorate.service.port;

import io.quorate.api.v2.ReadinessDocument;
import io.quorate.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.api.v2.WhyDocument;
import io.quorate.model.nodes.NodesReport;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the surface asks about recoveries that have not begun. Answered from what this node sees, without asking a server;
 * may be called from any thread.
 */
public interface ReadinessQueries {

    /** Of a node that watches no servers, and so knows no clusters. */
    ReadinessQueries NONE = new ReadinessQueries() {
        @Override
        public Optional<ReadinessDocument> readiness(ClusterView cluster) {
            return Optional.empty();
        }

        @Override
        public Optional<WhyDocument> why(ClusterView cluster) {
            return Optional.empty();
        }

        @Override
        public FleetReadiness readiness(FleetView fleet) {
            return FleetReadiness.of(Instant.EPOCH, List.of(), List.of());
        }
    };

    /** Whether the cluster would survive its primary, with all that would be done; empty where no servers are watched. */
    Optional<ReadinessDocument> readiness(ClusterView cluster);

    /** Why it is, or is not, being recovered; empty where no servers are watched. */
    Optional<WhyDocument> why(ClusterView cluster);

    /** All clusters in a few words each, and filters that find nothing. */
    FleetReadiness readiness(FleetView fleet);

    /** The status of the nodes, and their votes on failures. */
    default NodesReport nodes() {
        return NodesReport.NONE;
    }
}
