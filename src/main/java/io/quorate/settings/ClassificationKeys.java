package io.quorate.settings;

import java.util.List;
import java.util.Map;

/** Keys that classify servers: alias, location, lag and priorities. */
public final class ClassificationKeys {

    static final Area AREA = new Area("Classification and health of servers");

    public static final Key<String> REPLICATION_LAG_QUERY = AREA.text("ReplicationLagQuery")
            .doc("Query on a replica that returns its lag in seconds, such as one on a heartbeat table."
                    + " Replaces the lag that the server reports.");
    public static final Key<Map<String, String>> CLUSTER_NAME_TO_ALIAS = AREA.mapping("ClusterNameToAlias")
            .requiresRestart()
            .doc("Maps regular expressions on the cluster name to aliases. The first match applies.");
    public static final Key<String> DETECT_CLUSTER_ALIAS_QUERY =
            AREA.text("DetectClusterAliasQuery").doc("Query on the primary that returns the alias of its cluster.");
    public static final Key<String> DETECT_CLUSTER_DOMAIN_QUERY = AREA.text("DetectClusterDomainQuery")
            .doc("Query on the primary that returns the domain name that clients connect to.");
    public static final Key<String> DETECT_INSTANCE_ALIAS_QUERY =
            AREA.text("DetectInstanceAliasQuery").doc("Query that returns the alias of the server itself.");
    public static final Key<String> DETECT_PROMOTION_RULE_QUERY = AREA.text("DetectPromotionRuleQuery")
            .doc("Query that returns the server's promotion rule: `prefer`, `neutral`, `prefer_not`," + " `must_not`.");
    public static final Key<String> DATA_CENTER_PATTERN = AREA.pattern("DataCenterPattern")
            .doc("Regular expression on the host name; its first group is the data center.");
    public static final Key<String> REGION_PATTERN =
            AREA.pattern("RegionPattern").doc("Regular expression on the host name; its first group is the region.");
    public static final Key<String> PHYSICAL_ENVIRONMENT_PATTERN = AREA.pattern("PhysicalEnvironmentPattern")
            .doc("Regular expression on the host name; its first group is the environment.");
    public static final Key<String> DETECT_DATA_CENTER_QUERY =
            AREA.text("DetectDataCenterQuery").doc("Query that returns the data center; overrides the pattern.");
    public static final Key<String> DETECT_REGION_QUERY =
            AREA.text("DetectRegionQuery").doc("Query that returns the region; overrides the pattern.");
    public static final Key<String> DETECT_PHYSICAL_ENVIRONMENT_QUERY = AREA.text("DetectPhysicalEnvironmentQuery")
            .doc("Query that returns the environment; overrides the pattern.");
    public static final Key<String> DETECT_SEMI_SYNC_ENFORCED_QUERY = AREA.text("DetectSemiSyncEnforcedQuery")
            .doc("Query that returns the server's semi-sync priority; 0 = asynchronous, higher values"
                    + " are preferred.");
    public static final Key<Boolean> SUPPORT_FUZZY_POOL_HOSTNAMES = AREA.flag("SupportFuzzyPoolHostnames", true)
            .requiresRestart()
            .doc("Accept unambiguous short host names for pool members.");
    public static final Key<Integer> INSTANCE_POOL_EXPIRY_MINUTES = AREA.nonNegativeInteger(
                    "InstancePoolExpiryMinutes", 60)
            .requiresRestart()
            .doc("How long a submitted pool is valid.");
    public static final Key<List<String>> OSC_IGNORE_HOSTNAME_FILTERS = AREA.hostPatterns("OSCIgnoreHostnameFilters")
            .requiresRestart()
            .doc("Replicas never suggested as control replicas for online schema changes.");
    public static final Key<Boolean> VERIFY_REPLICATION_FILTERS = AREA.flag("VerifyReplicationFilters", false)
            .doc("Refuse to move a replica without replication filters below a server that has such filters.");
    public static final Key<Boolean> LOWER_REPLICA_VERSION_ALLOWED = AREA.flag("LowerReplicaVersionAllowed", false)
            .from(Origin.PERCONA)
            .doc("Allow replication from a source of a newer major version; dry runs show a warning.");
    public static final Key<Integer> REASONABLE_REPLICATION_LAG_SECONDS = AREA.integer(
                    "ReasonableReplicationLagSeconds", 10)
            .doc("Lag above this, excluding any configured delay, is reported as a problem.");
    public static final Key<Integer> REASONABLE_MAINTENANCE_REPLICATION_LAG_SECONDS = AREA.integer(
                    "ReasonableMaintenanceReplicationLagSeconds", 20)
            .doc("Maximum lag of a replica for a manual move. Also how long a planned takeover waits"
                    + " for a lagging replica.");

    private ClassificationKeys() {}
}
