package io.quorate.model;

/**
 * A condition that prevents a reachable replica from applying transactions, stopping its SQL thread or accepting
 * writes.
 */
public enum Blockage {
    /** Every further replication statement on the channel waits behind the unfinished {@code STOP REPLICA}. */
    STOP_PENDING("an earlier STOP REPLICA has not finished"),
    APPLIER_WAITING("the SQL thread is waiting for a lock or for disk space"),
    /** The source side of semi-sync is enabled on the replica, so each applied commit waits for an acknowledgement. */
    SEMI_SYNC_WAIT("the SQL thread is waiting for a semi-sync acknowledgement"),
    LONG_TRANSACTION("the SQL thread is applying a long transaction"),
    /** {@code FLUSH TABLES WITH READ LOCK}, or MariaDB's {@code BACKUP STAGE BLOCK_COMMIT}. */
    GLOBAL_READ_LOCK("a session holds a global read lock"),
    /** MySQL rejects {@code STOP REPLICA} with error 3857; DML is not affected. */
    BACKUP_LOCK("a session holds LOCK INSTANCE FOR BACKUP"),
    TABLE_LOCK("a session holds LOCK TABLES");

    private final String description;

    Blockage(String description) {
        this.description = description;
    }

    /** A clause for messages. */
    public String describe() {
        return description;
    }

    /** Whether a client's session causes the blockage by holding a lock. */
    public boolean isLock() {
        return this == GLOBAL_READ_LOCK || this == BACKUP_LOCK || this == TABLE_LOCK;
    }

    /**
     * Whether stopping the SQL thread would hang or fail. A global read lock or a table lock has that effect only once
     * the SQL thread waits for the lock, which is reported as {@code APPLIER_WAITING}.
     */
    public boolean preventsStop() {
        return this != GLOBAL_READ_LOCK && this != TABLE_LOCK;
    }
}
