package io.quorate.model;

/** What keeps a reachable replica from applying transactions, from stopping its SQL thread, or from taking writes. */
public enum Blockage {
    /** Every further replication statement on the channel queues behind the unfinished one. */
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

    /** Whether stopping the SQL thread would hang or fail. The other locks have that effect only once it waits for them. */
    public boolean preventsStop() {
        return this != GLOBAL_READ_LOCK && this != TABLE_LOCK;
    }
}
