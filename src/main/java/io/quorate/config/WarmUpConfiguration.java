package io.quorate.config;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.util.List;

/**
 * The configuration of the simulated failover that warms up the JVM. It is built from the defaults
 * and never from the node's files, so it has no hooks, credentials, audit files, exports or key-value stores.
 */
public final class WarmUpConfiguration {

    private WarmUpConfiguration() {}

    public static Configuration create() {
        Configuration config = Configuration.defaults()
                .with(BackendKeys.BACKEND_DB, "sqlite")
                .with(TopologyKeys.MYSQL_TOPOLOGY_USER, "warmup")
                .with(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of("*"))
                .with(RecoveryKeys.FAILURE_AGREEMENT, "quorum");
        return Normalization.normalize(config, new Findings(List.of()))
                .with(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, "");
    }
}
