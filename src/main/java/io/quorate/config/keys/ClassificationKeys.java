package io.quorate.config.keys;

import java.util.List;
import java.util.Map;

/** Keys that classify servers: alias, location, lag and priorities. */
public final class ClassificationKeys {

    static final Area AREA = new Area("Classification and health of servers");

    public static final Key<String> REPLICATION_LAG_QUERY = AREA.text("ReplicationLagQuery")
            .doc("Query that returns a replica's lag in seconds, for example from a heartbeat table. The"
                    + " result replaces the lag that the server reports.");
    public static final Key<Map<String, String>> CLUSTER_NAME_TO_ALIAS = AREA.mapping("ClusterNameToAlias")
            .requiresRestart()
            .doc("Maps regular expressions to cluster aliases. Each expression is matched against the"
                    + " cluster name. The first match applies.");
    public static final Key<String> DETECT_CLUSTER_ALIAS_QUERY =
            AREA.text("DetectClusterAliasQuery").doc("Query that returns the cluster's alias. It runs on the primary.");
    public static final Key<String> DETECT_CLUSTER_DOMAIN_QUERY = AREA.text("DetectClusterDomainQuery")
            .doc("Query that returns the domain name to which clients connect. It runs on the primary.");
    public static final Key<String> DETECT_INSTANCE_ALIAS_QUERY =
            AREA.text("DetectInstanceAliasQuery").doc("Query that returns the alias of the server itself.");
    public static final Key<String> DETECT_PROMOTION_RULE_QUERY = AREA.text("DetectPromotionRuleQuery")
            .doc("Query that returns the server's promotion rule: `prefer`, `neutral`, `prefer_not`," + " `must_not`.");
    public static final Key<String> DATA_CENTER_PATTERN = AREA.pattern("DataCenterPattern")
            .doc("Regular expression for host names. Its first capturing group is the data center.");
    public static final Key<Map<String, String>> DATA_CENTERS = AREA.mapping("DataCenters")
            .from(Origin.QUORATE)
            .doc("Maps a server, as `host` or `host:port`, to its data center; overrides `DataCenterPattern`."
                    + " `quorate prepare` writes the entries.");
    public static final Key<String> REGION_PATTERN = AREA.pattern("RegionPattern")
            .doc("Regular expression for host names. Its first capturing group is the region.");
    public static final Key<String> PHYSICAL_ENVIRONMENT_PATTERN = AREA.pattern("PhysicalEnvironmentPattern")
            .doc("Regular expression for host names. Its first capturing group is the environment.");
    public static final Key<String> DETECT_DATA_CENTER_QUERY = AREA.text("DetectDataCenterQuery")
            .doc("Query that returns the data center; overrides `DataCenters` and `DataCenterPattern`.");
    public static final Key<String> DETECT_REGION_QUERY =
            AREA.text("DetectRegionQuery").doc("Query that returns the region; overrides `RegionPattern`.");
    public static final Key<String> DETECT_PHYSICAL_ENVIRONMENT_QUERY = AREA.text("DetectPhysicalEnvironmentQuery")
            .doc("Query that returns the environment; overrides `PhysicalEnvironmentPattern`.");
    public static final Key<String> DETECT_SEMI_SYNC_ENFORCED_QUERY = AREA.text("DetectSemiSyncEnforcedQuery")
            .doc("Query that returns the server's semi-sync priority. Replicas with higher values are"
                    + " preferred as semi-sync replicas; 0 means that the replica stays asynchronous.");
    public static final Key<Boolean> SUPPORT_FUZZY_POOL_HOSTNAMES = AREA.flag("SupportFuzzyPoolHostnames", true)
            .requiresRestart()
            .doc("Accept unambiguous short host names for the members of a pool (a named list of servers).");
    public static final Key<Integer> INSTANCE_POOL_EXPIRY_MINUTES = AREA.nonNegativeInteger(
                    "InstancePoolExpiryMinutes", 60)
            .requiresRestart()
            .doc("How long a pool that was submitted through the API stays valid.");
    public static final Key<List<String>> OSC_IGNORE_HOSTNAME_FILTERS = AREA.hostPatterns("OSCIgnoreHostnameFilters")
            .requiresRestart()
            .doc("Replicas to omit when an online schema change tool asks which replicas to check for lag.");
    public static final Key<Boolean> VERIFY_REPLICATION_FILTERS = AREA.flag("VerifyReplicationFilters", true)
            .derivedDefault(
                    false, "with `AllowFilteredPromotion`", values -> values.get(RecoveryKeys.ALLOW_FILTERED_PROMOTION))
            .doc("Refuse to attach a replica that has no replication filters to a source that has filters.");
    public static final Key<Boolean> LOWER_REPLICA_VERSION_ALLOWED = AREA.flag("LowerReplicaVersionAllowed", false)
            .from(Origin.PERCONA)
            .doc("Allow replication from a source of a newer major version; dry runs show a warning.");
    public static final Key<Integer> REASONABLE_REPLICATION_LAG_SECONDS = AREA.integer(
                    "ReasonableReplicationLagSeconds", 10)
            .doc("Lag above this, excluding any configured delay, is reported as a problem.");
    public static final Key<Integer> REASONABLE_MAINTENANCE_REPLICATION_LAG_SECONDS = AREA.integer(
                    "ReasonableMaintenanceReplicationLagSeconds", 20)
            .doc("A replica that lags by more than this cannot be moved manually. This is also how long a"
                    + " planned takeover waits for a lagging replica.");

    private ClassificationKeys() {}

    /** Whether any key gives servers a data center. */
    public static boolean detectsDataCenters(Values values) {
        return !values.get(DETECT_DATA_CENTER_QUERY).isEmpty()
                || !values.get(DATA_CENTER_PATTERN).isEmpty()
                || !values.get(DATA_CENTERS).isEmpty();
    }
}
