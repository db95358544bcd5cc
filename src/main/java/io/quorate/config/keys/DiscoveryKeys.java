package io.quorate.config.keys;

import java.time.temporal.ChronoUnit;
import java.util.List;

/** Keys for discovery, probe intervals and host name resolution. */
public final class DiscoveryKeys {

    static final Area AREA = new Area("Discovery and names");

    public static final Key<Integer> INSTANCE_POLL_SECONDS = AREA.nonNegativeInteger("InstancePollSeconds", 5)
            .atLeast(1)
            .doc("Interval of full probes of each server. Pings (`PulseMilliseconds`) detect failed"
                    + " sources sooner.");
    public static final Key<Integer> REASONABLE_INSTANCE_CHECK_SECONDS = AREA.nonNegativeInteger(
                    "ReasonableInstanceCheckSeconds", 1)
            .doc("Extra time that a probe may take. If a probe runs for longer than `InstancePollSeconds`"
                    + " plus this time, the previous probe's result counts as stale. The minimum is 1.");
    public static final Key<Integer> STUCK_REPLICA_SECONDS = AREA.nonNegativeInteger("StuckReplicaSeconds", 90)
            .from(Origin.QUORATE)
            .doc("Report `StuckReplica` when a replica with pending work makes no progress for this long; 0"
                    + " = off. The default is longer than MySQL's `replica_net_timeout`, so a replica first has a"
                    + " chance to reconnect automatically.");
    public static final Key<Integer> DISCOVERY_MAX_CONCURRENCY = AREA.nonNegativeInteger("DiscoveryMaxConcurrency", 300)
            .atLeast(1)
            .requiresRestart()
            .doc("How many probes may run at the same time.");
    public static final Key<Integer> DISCOVERY_QUEUE_CAPACITY = AREA.nonNegativeInteger(
                    "DiscoveryQueueCapacity", 100_000)
            .requiresRestart()
            .noEffect("Each server has its own probe schedule; there is no queue.")
            .doc("Capacity of the discovery queue.");
    public static final Key<Integer> DISCOVERY_QUEUE_MAX_STATISTICS_SIZE = AREA.integer(
                    "DiscoveryQueueMaxStatisticsSize", 120)
            .noEffect("See `DiscoveryQueueCapacity`.")
            .doc("Number of per-second samples of the discovery queue.");
    public static final Key<Integer> DISCOVERY_COLLECTION_RETENTION_SECONDS = AREA.nonNegativeInteger(
                    "DiscoveryCollectionRetentionSeconds", 120)
            .requiresRestart()
            .atLeast(1)
            .doc("Retention of per-probe discovery metrics.");
    public static final Key<List<String>> DISCOVERY_SEEDS = AREA.textList("DiscoverySeeds")
            .requiresRestart()
            .doc("Servers to discover at start-up, `host:port`. One per topology is enough.");
    public static final Key<Boolean> DISCOVER_BY_SHOW_SLAVE_HOSTS = AREA.flag("DiscoverByShowSlaveHosts", false)
            .noEffect("Quorate always runs `SHOW REPLICAS`. It also searches the process list, to find replicas"
                    + " that do not set `report_host`.")
            .doc("Find replicas with `SHOW REPLICAS`.");
    public static final Key<List<String>> DISCOVERY_IGNORE_REPLICA_HOSTNAME_FILTERS =
            AREA.hostPatterns("DiscoveryIgnoreReplicaHostnameFilters").doc("Replicas that discovery skips.");
    public static final Key<List<String>> DISCOVERY_IGNORE_MASTER_HOSTNAME_FILTERS =
            AREA.hostPatterns("DiscoveryIgnoreMasterHostnameFilters").doc("Sources that discovery skips.");
    public static final Key<List<String>> DISCOVERY_IGNORE_HOSTNAME_FILTERS =
            AREA.hostPatterns("DiscoveryIgnoreHostnameFilters").doc("Servers that are never probed.");
    public static final Key<List<String>> DISCOVERY_IGNORE_REPLICATION_USERNAME_FILTERS = AREA.patterns(
                    "DiscoveryIgnoreReplicationUsernameFilters")
            .from(Origin.PERCONA)
            .doc("A replica is not monitored if its replication user matches one of these patterns.");
    public static final Key<Boolean> ENABLE_DISCOVERY_FILTERS_LOGS = AREA.flag("EnableDiscoveryFiltersLogs", true)
            .from(Origin.PERCONA)
            .doc("Log each server that is skipped because of `DiscoveryIgnoreReplicationUsernameFilters`.");
    public static final Key<Integer> UNSEEN_INSTANCE_FORGET_HOURS = AREA.nonNegativeInteger(
                    "UnseenInstanceForgetHours", 240)
            .doc("A server not seen for this long is forgotten.");
    public static final Key<Double> DEAD_INSTANCE_POLL_SECONDS_MULTIPLY_FACTOR = AREA.number(
                    "DeadInstancePollSecondsMultiplyFactor", 1)
            .atLeast(1)
            .from(Origin.PERCONA)
            .doc("Factor by which the probe interval of an unreachable server grows after each failed probe;"
                    + " 1 = no backoff. Does not apply to replication sources or to fenced (kept read-only) servers.");
    public static final Key<Integer> DEAD_INSTANCE_POLL_SECONDS_MAX = AREA.nonNegativeInteger(
                    "DeadInstancePollSecondsMax", 300)
            .withUnit(ChronoUnit.SECONDS)
            .from(Origin.PERCONA)
            .doc("Longest probe interval for an unreachable server. Must be at least `InstancePollSeconds`."
                    + " If this key is unset, it defaults to 300 or `InstancePollSeconds`, whichever is larger.");
    public static final Key<Integer> DEAD_INSTANCE_DISCOVERY_MAX_CONCURRENCY = AREA.nonNegativeInteger(
                    "DeadInstanceDiscoveryMaxConcurrency", 0)
            .from(Origin.PERCONA)
            .doc("How many scheduled probes of unreachable servers may run at the same time; 0 selects a"
                    + " limit of 150. Probes of sources and fenced servers do not count.");
    public static final Key<Boolean> DEAD_INSTANCE_DISCOVERY_LOGS_ENABLED = AREA.flag(
                    "DeadInstanceDiscoveryLogsEnabled", false)
            .from(Origin.PERCONA)
            .doc("Log when a server becomes unreachable, is retried or returns.");
    public static final Key<String> HOSTNAME_RESOLVE_METHOD = AREA.choice(
                    "HostnameResolveMethod", "default", "", "none", "default", "cname", "ip", "addr")
            .requiresRestart()
            .fallbackForInvalidValue("default")
            .doc("How host names are normalized. `none` and `default` leave the name unchanged. `ip`"
                    + " replaces the name with its IP address. `cname` resolves the name to an IP address, and"
                    + " then looks up that address in reverse DNS or the hosts file; if the lookup finds no name,"
                    + " the original name is kept. `addr` works like `cname`, and also looks up the name of a"
                    + " server that was specified by IP address.");
    public static final Key<String> MYSQL_HOSTNAME_RESOLVE_METHOD = AREA.choice(
                    "MySQLHostnameResolveMethod",
                    "@@hostname",
                    "",
                    "none",
                    "default",
                    "hostname",
                    "@@hostname",
                    "report_host",
                    "@@report_host")
            .requiresRestart()
            .fallbackForInvalidValue("none")
            .doc("MySQL variable from which Quorate reads a server's name: `hostname` or `report_host`. With"
                    + " `none`, Quorate keeps the name that it used to connect.");
    public static final Key<Boolean> SKIP_BINLOG_SERVER_UNRESOLVE_CHECK = AREA.flag(
                    "SkipBinlogServerUnresolveCheck", true)
            .doc("If a name was registered for a binlog server with `register-hostname-unresolve`, use that"
                    + " name without checking that it resolves to the binlog server.");
    public static final Key<Integer> EXPIRY_HOSTNAME_RESOLVES_MINUTES = AREA.integer(
                    "ExpiryHostnameResolvesMinutes", 60)
            .doc("How many minutes a resolved name is cached; the minimum is 1.");
    public static final Key<String> REJECT_HOSTNAME_RESOLVE_PATTERN = AREA.pattern("RejectHostnameResolvePattern")
            .doc("Quorate discards a resolved name that matches this pattern, and keeps the previous name.");
    public static final Key<Integer> SNAPSHOT_TOPOLOGIES_INTERVAL_HOURS = AREA.nonNegativeInteger(
                    "SnapshotTopologiesIntervalHours", 0)
            .requiresRestart()
            .doc("Interval at which topology snapshots are saved; 0 = off. The endpoint `topology/…?at=`"
                    + " displays a snapshot.");

    private DiscoveryKeys() {}
}
