package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.hostPatterns;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.mapping;
import static io.quorate.config.catalogue.Draft.pattern;
import static io.quorate.config.catalogue.Draft.text;

import java.util.List;

/** What is known about a server beyond its replication: alias, place, lag, priorities. */
final class ClassificationKeys {

    static final List<Key> KEYS = List.of(
            text("ReplicationLagQuery")
                    .restart()
                    .says("Query on a replica that returns its lag in seconds, such as one on a heartbeat table."
                            + " Replaces the lag that the server reports."),
            mapping("ClusterNameToAlias")
                    .restart()
                    .says("Maps regular expressions on the cluster name to aliases. The first match applies."),
            text("DetectClusterAliasQuery")
                    .restart()
                    .says("Query on the primary that returns the alias of its cluster."),
            text("DetectClusterDomainQuery")
                    .restart()
                    .says("Query on the primary that returns the domain name that clients connect to."),
            text("DetectInstanceAliasQuery").restart().says("Query that returns the alias of the server itself."),
            text("DetectPromotionRuleQuery")
                    .restart()
                    .says("Query that returns the server's promotion rule: `prefer`, `neutral`, `prefer_not`,"
                            + " `must_not`."),
            pattern("DataCenterPattern")
                    .restart()
                    .says("Regular expression on the host name; its first group is the data center."),
            pattern("RegionPattern")
                    .restart()
                    .says("Regular expression on the host name; its first group is the region."),
            pattern("PhysicalEnvironmentPattern")
                    .restart()
                    .says("Regular expression on the host name; its first group is the environment."),
            text("DetectDataCenterQuery").restart().says("Query that returns the data center; overrides the pattern."),
            text("DetectRegionQuery").restart().says("Query that returns the region; overrides the pattern."),
            text("DetectPhysicalEnvironmentQuery")
                    .restart()
                    .says("Query that returns the environment; overrides the pattern."),
            text("DetectSemiSyncEnforcedQuery")
                    .restart()
                    .says("Query that returns the server's semi-sync priority; 0 = asynchronous, higher values"
                            + " are preferred."),
            flag("SupportFuzzyPoolHostnames", true)
                    .restart()
                    .says("Accept unambiguous short host names for pool members."),
            count("InstancePoolExpiryMinutes", 60).restart().says("How long a submitted pool is valid."),
            hostPatterns("OSCIgnoreHostnameFilters")
                    .restart()
                    .says("Replicas never suggested as control replicas for online schema changes."),
            flag("VerifyReplicationFilters", false)
                    .says("Refuse to move a replica without filters below a server that has some."),
            flag("LowerReplicaVersionAllowed", false)
                    .from(Origin.PERCONA)
                    .says("Let a replica follow a source of a newer major version; dry runs warn of it."),
            integer("ReasonableReplicationLagSeconds", 10)
                    .says("Lag above this, excluding any configured delay, is reported as a problem."),
            integer("ReasonableMaintenanceReplicationLagSeconds", 20)
                    .says("Maximum lag of a replica for a manual move. Also how long a planned takeover waits"
                            + " for a lagging replica."));

    private ClassificationKeys() {}
}
