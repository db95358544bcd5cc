package io.quorate.adapters.mysql;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.TopologyKeys;

/** A query that users can configure. Its result is the first column of its only row; NULL or no row means "not set". */
@SuppressWarnings("ImmutableEnumChecker") // keys are immutable
public enum UserQuery {
    /** Returns the lag in seconds. */
    LAG(ClassificationKeys.REPLICATION_LAG_QUERY),
    /** Probes never run this query; they only check whether it is configured. */
    REPLICATION_CREDENTIALS(TopologyKeys.REPLICATION_CREDENTIALS_QUERY),
    CLUSTER_ALIAS(ClassificationKeys.DETECT_CLUSTER_ALIAS_QUERY),
    CLUSTER_DOMAIN(ClassificationKeys.DETECT_CLUSTER_DOMAIN_QUERY),
    INSTANCE_ALIAS(ClassificationKeys.DETECT_INSTANCE_ALIAS_QUERY),
    PROMOTION_RULE(ClassificationKeys.DETECT_PROMOTION_RULE_QUERY),
    DATA_CENTER(ClassificationKeys.DETECT_DATA_CENTER_QUERY),
    REGION(ClassificationKeys.DETECT_REGION_QUERY),
    ENVIRONMENT(ClassificationKeys.DETECT_PHYSICAL_ENVIRONMENT_QUERY),
    SEMI_SYNC_PRIORITY(ClassificationKeys.DETECT_SEMI_SYNC_ENFORCED_QUERY),
    PSEUDO_GTID(PseudoGtidKeys.DETECT_PSEUDO_GTID_QUERY);

    private final Key<String> key;

    UserQuery(Key<String> key) {
        this.key = key;
    }

    public Key<String> key() {
        return key;
    }

    /**
     * Whether the previous result stays valid when the query fails. It does for all queries except the lag, whose old
     * value would be stale.
     */
    public boolean keepsLastResultOnFailure() {
        return this != LAG;
    }
}
