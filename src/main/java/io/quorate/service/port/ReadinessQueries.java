package io.quorate.service.port;

import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.act.recovery.plan.readiness.Survival;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.nodes.NodesReport;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.api.v2.ReadinessDocument.FleetReadiness;
import io.quorate.service.api.v2.ReadinessDocument.UnmatchedFilterDocument;
import io.quorate.service.api.v2.RecoveryExplanationDocument;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The port for predictions about recoveries. Results come from this node's view, without querying any server.
 * Thread-safe.
 */
public interface ReadinessQueries {

    /** For a node that monitors no servers. */
    ReadinessQueries NONE = new ReadinessQueries() {
        @Override
        public Optional<ReadinessDocument> readiness(ClusterView cluster) {
            return Optional.empty();
        }

        @Override
        public Optional<RecoveryExplanationDocument> explainRecovery(ClusterView cluster) {
            return Optional.empty();
        }

        @Override
        public FleetReadiness readiness(FleetView fleet) {
            return FleetReadiness.of(Instant.EPOCH, List.of(), List.of());
        }
    };

    /**
     * Whether the cluster would recover from a failure of its primary, with the planned steps. Empty on a node that
     * monitors no servers.
     */
    Optional<ReadinessDocument> readiness(ClusterView cluster);

    /** Which combined failures the cluster would survive. Plans a failover for each, so it costs more than {@link #readiness}. */
    default List<Survival> survival(ClusterView cluster) {
        return List.of();
    }

    /** Why the cluster is or is not being recovered. Empty on a node that monitors no servers. */
    Optional<RecoveryExplanationDocument> explainRecovery(ClusterView cluster);

    /** A readiness summary of every cluster, and the recovery filter entries that match no cluster. */
    FleetReadiness readiness(FleetView fleet);

    /** The configured proxies, alert receivers, roles and filters that name a cluster which is not known. */
    default List<UnmatchedFilterEntry> unmatchedClusterEntries() {
        return List.of();
    }

    /** The configured entries that would no longer match the cluster if it had the given alias. */
    default List<UnmatchedFilterDocument> entriesLostByRename(ClusterView cluster, String newAlias) {
        return List.of();
    }

    /** The status of the nodes, and their votes on failures. */
    default NodesReport nodesReport() {
        return NodesReport.NONE;
    }

    /**
     * Evaluates the cluster's real and simulated failures. Empty on a node that monitors no servers.
     *
     * @param view the view that has the cluster; with a later one, a failover that has ended since would seem to block itself
     */
    default Optional<ReadinessEvaluator> evaluator(FleetView view, ClusterView cluster) {
        return Optional.empty();
    }

    default DurabilityPolicy durability(ClusterView cluster) {
        return DurabilityPolicy.UNMANAGED;
    }

    /** Why {@code onReturn=rewind} might not rewind a crashed primary; empty if nothing is known to be in the way. */
    default Optional<RewindForecast> rewindForecast(ClusterView cluster) {
        return Optional.empty();
    }

    /** {@code ReplacePrimaryThatCannotWrite}, or the cluster's own value. */
    default boolean replacesPrimaryThatCannotWrite(ClusterView cluster) {
        return false;
    }

    /** Whether the filters or the cluster's policy select the cluster's primary for automatic failover. */
    default boolean isFailoverOn(ClusterView cluster) {
        return false;
    }
}
