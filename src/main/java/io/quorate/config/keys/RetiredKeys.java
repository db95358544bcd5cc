package io.quorate.config.keys;

/**
 * Keys that occur in old configuration files, but that orchestrator dropped long ago or that do not apply to Quorate.
 * Their values are ignored, whatever their type, so that they cannot make a file invalid.
 */
final class RetiredKeys {

    private static final String DROPPED = "Dropped by orchestrator long ago.";

    private static final String ALWAYS_ON = "This is always on in a lossless cluster.";

    static final Area AREA = new Area("Accepted without effect");

    static {
        AREA.flag("DurabilityRefusePossibleLoss", true)
                .from(Origin.QUORATE)
                .noEffect(ALWAYS_ON)
                .doc("Refuse a failover that may lose commits.");
        AREA.flag("DurabilityReopenPrimary", true)
                .from(Origin.QUORATE)
                .noEffect(ALWAYS_ON)
                .doc("Make a primary writable that restarts with all its transactions.");
        AREA.flag("DatabaselessMode__experimental", false).noEffect(DROPPED).doc("Run without a database.");
        AREA.flag("BufferBinlogEvents", false).noEffect(DROPPED).doc("Buffer binary log reads.");
        AREA.nonNegativeInteger("BinlogFileHistoryDays", 1).noEffect(DROPPED).doc("Retention of binary log history.");
        AREA.text("MaintenanceOwner").noEffect(DROPPED).doc("Default owner of a maintenance lock.");
        AREA.flag("ReadLongRunningQueries", false).noEffect(DROPPED).doc("List long-running queries.");
        AREA.nonNegativeInteger("DiscoveryPollSeconds", 1)
                .noEffect(DROPPED)
                .doc("Interval of the discovery scheduler.");
        AREA.nonNegativeInteger("RecoveryPollSeconds", 10).noEffect(DROPPED).doc("Interval of the recovery scheduler.");
        AREA.flag("RaftEnabledSingleNode", false)
                .from(Origin.PERCONA)
                .noEffect("A Raft cluster with one member always elects that member.")
                .doc("Allow a Raft cluster of one node.");
        AREA.nonNegativeInteger("ActiveNodeExpireSeconds", 5).noEffect(DROPPED).doc("Lease time of the active node.");
        AREA.nonNegativeInteger("AuditPageSize", 20).noEffect(DROPPED).doc("Audit records on a page.");
        AREA.nonNegativeInteger("SlaveStartPostWaitMilliseconds", 0)
                .noEffect(DROPPED)
                .doc("Pause after starting a replica.");
        AREA.nonNegativeInteger("MySQLTopologyMaxPoolConnections", 3)
                .noEffect(DROPPED)
                .doc("Connections to each server.");
        AREA.nonNegativeInteger("MaintenancePurgeDays", 7).noEffect(DROPPED).doc("Retention of maintenance records.");
        AREA.nonNegativeInteger("MaintenanceExpireMinutes", 10)
                .noEffect(DROPPED)
                .doc("Maximum duration of maintenance.");
        AREA.nonNegativeInteger("HttpTimeoutSeconds", 60).noEffect(DROPPED).doc("Timeout of agent requests.");
        AREA.flag("AgentAutoDiscover", false).noEffect(DROPPED).doc("Probe the servers that agents report.");
        AREA.nonNegativeInteger("PseudoGTIDCoordinatesHistoryHeuristicMinutes", 2)
                .noEffect(DROPPED)
                .doc("Length of the Pseudo-GTID coordinate history.");
        AREA.flag("PseudoGTIDPreferIndependentMultiMatch", false)
                .noEffect(DROPPED)
                .doc("Match each replica separately by Pseudo-GTID.");
        AREA.nonNegativeInteger("MaxOutdatedKeysToShow", 0).noEffect(DROPPED).doc("Outdated entries listed on a page.");
        AREA.flag("StatusSimpleHealth", true).noEffect(DROPPED).doc("Return a short response from the status check.");
        AREA.textList("EnableAdaptor", "testdb")
                .from(Origin.HAM4DB)
                .noEffect("Only MySQL and MariaDB are monitored.")
                .doc("Database types to monitor.");
        AREA.flag("AutoDiscover", false)
                .from(Origin.HAM4DB)
                .noEffect("Quorate always discovers sources and replicas; use the ignore filters to exclude servers.")
                .doc("Discover the sources and replicas of a server.");
        AREA.textList("MonitorType", "Graphite")
                .from(Origin.HAM4DB)
                .noEffect("Metrics are sent to Graphite if `GraphiteAddr` is set.")
                .doc("Metrics destinations.");
        AREA.flag("rmem", true)
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("Keep the Raft log and vote in memory only.");
        AREA.text("haddr")
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("HTTP address.");
        AREA.text("raddr")
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("Raft address.");
        AREA.text("rdir")
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("Directory of the log and the list of peers.");
        AREA.text("rjoin")
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("HTTP addresses of nodes to join.");
        AREA.text("iface")
                .from(Origin.HRAFTD)
                .noEffect("Works only as a command-line option of `quorate kv`.")
                .doc("Network interface that provides this node's address.");
        AREA.text("hadv").from(Origin.HRAFTD).noEffect("hraftd ignores it too.").doc("Advertised HTTP address.");
        AREA.text("radv").from(Origin.HRAFTD).noEffect("hraftd ignores it too.").doc("Advertised Raft address.");
    }

    private RetiredKeys() {}
}
