package io.quorate.model;

/**
 * Why a server without a source does not commit writes, as its own threads and counters show. A wait for semi-sync is
 * part of {@link SemiSync}. The constants are declared from the most specific to the least. None of them
 * justifies a failover without a {@link WriteCheckResult}.
 */
public enum CommitStall {
    DISK_FULL("its commits wait for disk space"),
    /** Writes that need no new space may still commit. */
    TABLES_FULL("inserts fail because the disk of its tables is full"),
    /** Even the query for the position of the binary log hangs. */
    BINARY_LOG("its binary log is blocked by a stalled disk or a very large transaction"),
    STORAGE("its commits wait for a stalled disk or a very large transaction"),
    LOCK("its writes wait for a lock, such as that of LOCK TABLES, a backup or a schema change"),
    /** The cause is unknown, and can be the application. */
    INSERTS_FAIL("inserts keep failing with an error, and nothing else is committed");

    private final String description;

    CommitStall(String description) {
        this.description = description;
    }

    /** Whether the cause may be the server's storage. */
    public boolean isStorageFault() {
        return this != LOCK && this != INSERTS_FAIL;
    }

    /** Whether the server may be unable to create a file. */
    public boolean suggestsFullDisk() {
        return this == DISK_FULL || this == TABLES_FULL || this == INSERTS_FAIL;
    }

    /** A clause about the server. */
    public String describe() {
        return description;
    }
}
