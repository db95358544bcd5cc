package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.hostPatterns;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.number;
import static io.quorate.config.catalogue.Draft.pattern;
import static io.quorate.config.catalogue.Draft.patterns;
import static io.quorate.config.catalogue.Draft.texts;
import static io.quorate.config.catalogue.Draft.word;

import java.time.temporal.ChronoUnit;
import java.util.List;

/** Which servers are found and probed, how often, and by which name they are known. */
final class DiscoveryKeys {

    static final List<Key> KEYS = List.of(
            count("InstancePollSeconds", 5)
                    .atLeast(1)
                    .restart()
                    .says("Interval of full probes of each server. Pings (`PulseMilliseconds`) detect failed"
                            + " sources sooner."),
            count("ReasonableInstanceCheckSeconds", 1)
                    .says("The last probe result becomes stale when a probe has run for `InstancePollSeconds`"
                            + " plus this time."),
            count("StuckReplicaSeconds", 90)
                    .from(Origin.QUORATE)
                    .says("Report `StuckReplica` when a running replica with pending work makes no progress for"
                            + " this long; 0 = off. The default exceeds `replica_net_timeout`, after which a replica"
                            + " reconnects automatically."),
            count("DiscoveryMaxConcurrency", 300)
                    .atLeast(1)
                    .restart()
                    .says("How many probes may run at the same time."),
            count("DiscoveryQueueCapacity", 100_000)
                    .restart()
                    .noMeaning("Each server has its own rhythm; there is no common queue to be filled.")
                    .says("Capacity of the discovery queue."),
            integer("DiscoveryQueueMaxStatisticsSize", 120)
                    .noMeaning("See `DiscoveryQueueCapacity`.")
                    .says("Number of per-second samples of the discovery queue."),
            count("DiscoveryCollectionRetentionSeconds", 120)
                    .restart()
                    .atLeast(1)
                    .says("Retention of per-probe discovery metrics."),
            texts("DiscoverySeeds")
                    .restart()
                    .says("Servers to discover at start-up, `host:port`. One per topology is enough."),
            flag("DiscoverByShowSlaveHosts", false)
                    .restart()
                    .says("Find replicas with `SHOW REPLICAS`, which gives their ports but requires"
                            + " `report_host`. The process list is used if this is off or the result is empty."),
            hostPatterns("DiscoveryIgnoreReplicaHostnameFilters").says("Replicas that discovery skips."),
            hostPatterns("DiscoveryIgnoreMasterHostnameFilters").says("Sources that discovery skips."),
            hostPatterns("DiscoveryIgnoreHostnameFilters").says("Servers that are never probed."),
            patterns("DiscoveryIgnoreReplicationUsernameFilters")
                    .from(Origin.PERCONA)
                    .says("Replicas whose replication user matches are not monitored."),
            flag("EnableDiscoveryFiltersLogs", true)
                    .from(Origin.PERCONA)
                    .notYet()
                    .says("Log each server skipped for its replication account."),
            count("UnseenInstanceForgetHours", 240).says("A server not seen for this long is forgotten."),
            number("DeadInstancePollSecondsMultiplyFactor", 1)
                    .atLeast(1)
                    .from(Origin.PERCONA)
                    .notYet()
                    .says("Backoff factor for probes of an unreachable server."),
            count("DeadInstancePollSecondsMax", 300)
                    .in(ChronoUnit.SECONDS)
                    .from(Origin.PERCONA)
                    .notYet()
                    .says("Maximum backoff interval, at least `InstancePollSeconds`. If unset, it is raised to"
                            + " match."),
            count("DeadInstanceDiscoveryMaxConcurrency", 0)
                    .from(Origin.PERCONA)
                    .restart()
                    .noMeaning("Servers that do not answer never hold up the others.")
                    .notYet()
                    .says("Maximum concurrent probes of unreachable servers."),
            flag("DeadInstanceDiscoveryLogsEnabled", false)
                    .from(Origin.PERCONA)
                    .notYet()
                    .says("Log when a server becomes unreachable, is retried or returns."),
            word("HostnameResolveMethod", "default", "", "none", "default", "cname", "ip", "addr")
                    .restart()
                    .otherwise("default")
                    .says("How host names are normalized: `none` and `default` keep the name, `cname` follows a"
                            + " CNAME, `ip` resolves it to an address, `addr` uses reverse DNS."),
            word(
                            "MySQLHostnameResolveMethod",
                            "@@hostname",
                            "",
                            "none",
                            "default",
                            "hostname",
                            "@@hostname",
                            "report_host",
                            "@@report_host")
                    .restart()
                    .otherwise("none")
                    .says("Variable that gives a server's name: `hostname` or `report_host`. `none` = the name"
                            + " used to connect."),
            flag("SkipBinlogServerUnresolveCheck", true)
                    .notYet()
                    .says("Do not check the stored names of binlog servers again."),
            integer("ExpiryHostnameResolvesMinutes", 60)
                    .restart()
                    .says("How long a resolved name is cached; at least 1."),
            pattern("RejectHostnameResolvePattern")
                    .restart()
                    .says("Resolved names that match are discarded, and the previous name is kept."),
            count("SnapshotTopologiesIntervalHours", 0)
                    .restart()
                    .says("Interval of topology snapshots, which `topology/…?at=` displays; 0 = off."));

    private DiscoveryKeys() {}
}
