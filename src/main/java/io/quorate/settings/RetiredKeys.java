package io.quorate.settings;

/**
 * Names that occur in old files although the programs that read them had dropped them long ago, or that make no sense
 * here. Their values are not looked at, whatever their type: no file may fail because of them.
 */
final class RetiredKeys {

    private static final String DROPPED = "Dropped by orchestrator long ago.";

    static final Area AREA = new Area("Accepted without effect");

    static {
        AREA.flag("DatabaselessMode__experimental", false).noMeaning(DROPPED).says("Run without a database.");
        AREA.flag("BufferBinlogEvents", false).noMeaning(DROPPED).says("Buffer binary log reads.");
        AREA.count("BinlogFileHistoryDays", 1).noMeaning(DROPPED).says("Retention of binary log history.");
        AREA.text("MaintenanceOwner").noMeaning(DROPPED).says("Default owner of a maintenance.");
        AREA.flag("ReadLongRunningQueries", false).noMeaning(DROPPED).says("List long-running queries.");
        AREA.count("DiscoveryPollSeconds", 1).noMeaning(DROPPED).says("Interval of the discovery scheduler.");
        AREA.count("RecoveryPollSeconds", 10).noMeaning(DROPPED).says("Interval of the recovery scheduler.");
        AREA.flag("RaftEnabledSingleNode", false)
                .from(Origin.PERCONA)
                .noMeaning("A Raft cluster with one member always elects that member.")
                .says("Allow a Raft cluster of one node.");
        AREA.count("ActiveNodeExpireSeconds", 5).noMeaning(DROPPED).says("Lease time of the active node.");
        AREA.count("AuditPageSize", 20).noMeaning(DROPPED).says("Audit records on a page.");
        AREA.count("SlaveStartPostWaitMilliseconds", 0).noMeaning(DROPPED).says("Pause after starting a replica.");
        AREA.count("MySQLTopologyMaxPoolConnections", 3).noMeaning(DROPPED).says("Connections to each server.");
        AREA.count("MaintenancePurgeDays", 7).noMeaning(DROPPED).says("Retention of maintenance records.");
        AREA.count("MaintenanceExpireMinutes", 10).noMeaning(DROPPED).says("Maximum duration of maintenance.");
        AREA.count("HttpTimeoutSeconds", 60).noMeaning(DROPPED).says("Timeout of agent requests.");
        AREA.flag("AgentAutoDiscover", false).noMeaning(DROPPED).says("Probe the servers that agents report.");
        AREA.count("PseudoGTIDCoordinatesHistoryHeuristicMinutes", 2)
                .noMeaning(DROPPED)
                .says("Length of the Pseudo-GTID coordinate history.");
        AREA.flag("PseudoGTIDPreferIndependentMultiMatch", false)
                .noMeaning(DROPPED)
                .says("Match each replica on its own.");
        AREA.count("MaxOutdatedKeysToShow", 0).noMeaning(DROPPED).says("Outdated entries listed on a page.");
        AREA.flag("StatusSimpleHealth", true).noMeaning(DROPPED).says("Short answers of the status check.");
        AREA.texts("EnableAdaptor", "testdb")
                .from(Origin.HAM4DB)
                .noMeaning("Only MySQL and MariaDB are monitored.")
                .says("Database types to monitor.");
        AREA.flag("AutoDiscover", false)
                .from(Origin.HAM4DB)
                .noMeaning("Sources and replicas are always followed; the ignore filters narrow that down.")
                .says("Follow sources and replicas of a server.");
        AREA.texts("MonitorType", "Graphite")
                .from(Origin.HAM4DB)
                .noMeaning("`GraphiteAddr` decides.")
                .says("Metrics destinations.");
        AREA.flag("rmem", true)
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("Keep log and vote in memory only.");
        AREA.text("haddr")
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("HTTP address.");
        AREA.text("raddr")
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("Raft address.");
        AREA.text("rdir")
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("Directory of the log and the list of peers.");
        AREA.text("rjoin")
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("HTTP addresses of nodes to join.");
        AREA.text("iface")
                .from(Origin.HRAFTD)
                .noMeaning("An option of `quorate kv`, not of a file.")
                .says("Network interface whose address is this node's.");
        AREA.text("hadv")
                .from(Origin.HRAFTD)
                .noMeaning("hraftd ignores it too.")
                .says("Advertised HTTP address.");
        AREA.text("radv")
                .from(Origin.HRAFTD)
                .noMeaning("hraftd ignores it too.")
                .says("Advertised Raft address.");
    }

    private RetiredKeys() {}
}
