package io.quorate.control.diagnose.analysis;

/**
 * A weakness in how a topology is set up, whether or not anything has failed. A server can have any number of warnings,
 * which are reported in this order and never trigger an action. {@link StructureRules} defines the conditions.
 */
public enum StructureWarning {
    NO_LOGGING_REPLICAS(
            "NoLoggingReplicasStructureWarning",
            "a primary has several replicas, but none logs replicated transactions, so none can take over"),
    NO_FAILOVER_SUPPORT(
            "NoFailoverSupportStructureWarning",
            "a primary's replicas use no GTID, Pseudo-GTID or binlog server, so those that are behind cannot be "
                    + "repointed"),
    STATEMENT_AND_MIXED_LOGGING_REPLICAS(
            "StatementAndMixedLoggingReplicasStructureWarning",
            "a primary's replicas log in STATEMENT and in MIXED format"),
    STATEMENT_AND_ROW_LOGGING_REPLICAS(
            "StatementAndRowLoggingReplicasStructureWarning",
            "a primary's replicas log in STATEMENT and in ROW format"),
    MIXED_AND_ROW_LOGGING_REPLICAS(
            "MixedAndRowLoggingReplicasStructureWarning", "a primary's replicas log in MIXED and in ROW format"),
    MULTIPLE_MAJOR_VERSIONS_LOGGING_REPLICAS(
            "MultipleMajorVersionsLoggingReplicasStructureWarning",
            "among a primary's replicas that write binary logs, the release series (such as 8.0 and" + " 8.4) differ"),
    DIFFERENT_GTID_MODES("DifferentGTIDModesStructureWarning", "`gtid_mode` differs between a server and its replicas"),
    ERRANT_GTID(
            "ErrantGTIDStructureWarning", "a replica of this server has errant transactions and is not in downtime"),
    NO_WRITABLE_PRIMARY("NoWriteableMasterStructureWarning", "the primary is read-only"),
    NOT_ENOUGH_VALID_SEMI_SYNC_REPLICAS(
            "NotEnoughValidSemiSyncReplicasStructureWarning",
            "a primary fell back to asynchronous replication because it has too few semi-sync replicas");

    private final String apiName;
    private final String meaning;

    StructureWarning(String apiName, String meaning) {
        this.apiName = apiName;
        this.meaning = meaning;
    }

    /** Orchestrator's name for the warning. Clients match on it. */
    public String apiName() {
        return apiName;
    }

    /** A short description of the warning, shown to operators. */
    public String meaning() {
        return meaning;
    }
}
