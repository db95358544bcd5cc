package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.MetadataChange.SetAliasOverride;
import io.quorate.control.act.operations.run.OperationReport.FinishedRun;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a cluster's manually set alias when its primary becomes a replica in another cluster. The other cluster gets
 * the alias, unless it already has a manual alias.
 * Detected aliases need no move, because they are read from the servers.
 */
final class ClusterAliasMover {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterAliasMover.class);

    private final OperationServices services;

    ClusterAliasMover(OperationServices services) {
        this.services = services;
    }

    /**
     * Moves the alias if the finished operation joined one cluster to another. Blocks until the change is committed or
     * has failed. A failure does not affect the operation's result.
     */
    void moveAliasIfJoined(FinishedRun report) {
        report.operation()
                .joiningServer()
                .filter(key -> report.isDone())
                .ifPresent(key -> report.prediction()
                        .sources()
                        .getOrDefault(key, Optional.empty())
                        .ifPresent(source -> moveAlias(key, source)));
    }

    private void moveAlias(InstanceKey formerPrimary, InstanceKey source) {
        Map<String, String> overrides = services.log().state().metadata().aliasOverrides();
        String formerCluster = formerPrimary.toString();
        String alias = overrides.getOrDefault(formerCluster, "");
        String cluster = services.view().clusterOf(source).map(Topology::name).orElseGet(source::toString);
        if (alias.isEmpty() || cluster.equals(formerCluster) || overrides.containsKey(cluster)) {
            return;
        }
        try {
            services.tasks().await(services.log().propose(new SetAliasOverride(cluster, alias)));
            services.tasks().await(services.log().propose(new SetAliasOverride(formerCluster, "")));
        } catch (RuntimeException e) {
            LOG.debug("Failed to move the cluster alias of {} to {}: {}", formerCluster, cluster, e.getMessage());
        }
    }
}
