package io.quorate.sim;

/** Events of copies and erasures. A product that refused every copy would reach none of the results. */
public enum ErasureCoverage {
    // Results
    /** A server was erased, filled and attached, and its record was removed. */
    FINISHED_COPY,
    FINISHED_CLONE,
    FINISHED_HOOK,
    ADD_REPLICA,
    REBUILD,
    AUTOMATIC_REBUILD,
    /** Another leader than the one that began a copy finished it. */
    RESUMED_COPY,
    BINARY_LOG_RESET,
    REJOIN_BY_REWIND,
    AUTOMATIC_REWIND,
    /** Another leader than the one that began a rewind finished it. */
    RESUMED_REWIND,
    /** An erased server had rows that no other server had, and an export held them. */
    EXPORTED_ROWS,
    DISCARDED_ROWS,

    // Circumstances
    REUSED_ADDRESS,
    /** A primary reused GTIDs, and a replica has other rows under them. */
    DIVERGED_REPLICA,
    INCOMPLETE_SERVER,
    ROWS_ONLY_IN_RELAY_LOG,
    UNMONITORED_REPLICA,
    SECOND_CHANNEL,
    /** A server changed, or the leader failed, at a step between the plan and the erasure. */
    DISTURBED_STEP,
    UNSUCCESSFUL_FAILOVER,
    RESTORE,
    RESTORE_WITH_REPLACE,
    /** The backup that was restored holds the record of a copy. */
    RESTORE_OF_COPY_RECORD
}
