package io.quorate.app.soak;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.Set;

/** A condition found in production that a soak round may select at random. {@link RoundSetup} applies it. */
enum Circumstance {
    /** One replica ignores the application's table, and sends no semi-sync acknowledgements. */
    FILTER(25),
    /**
     * One replica holds {@code FLUSH TABLES WITH READ LOCK} until the new primary commits a write. The lock is
     * released sooner only if the failover needs that replica's transactions or acknowledgements.
     */
    READ_LOCK(15),
    /** As {@link #READ_LOCK}, with {@code LOCK INSTANCE FOR BACKUP}, or {@code BACKUP STAGE BLOCK_DDL} on MariaDB. */
    BACKUP_LOCK(18),
    /** One replica has logged a local {@code FLUSH PRIVILEGES}. */
    ERRANT_GTID(25),
    /** Semi-sync with a timeout of an hour. */
    LOSSLESS_SEMI_SYNC(45),
    TWO_ACKNOWLEDGEMENTS(50),
    /** Semi-sync that falls back to asynchronous replication after the default ten seconds. */
    SEMI_SYNC_WITH_TIMEOUT(25),
    /** The replication account requires TLS. */
    TLS(30),
    NAMED_CHANNEL(30),
    RESTARTED_REPLICA(10),
    /** The primary was restarted within a downtime, and its replicas have reconnected. */
    RESTARTED_PRIMARY(8),
    /** The primary was restarted within a downtime, but the replicas still wait to retry and show the old error. */
    STALE_IO_ERRORS(40),
    /** The primary's network stalled for 0.7 s just before the fault. */
    RECENT_STALL(20),
    HIGH_LATENCY_PRIMARY(12),
    HIGH_LATENCY_REPLICA(15),
    /** The port of a dead server accepts and closes connections, as a proxy does, instead of refusing them. */
    PROXY(25),
    /** Before the fault, a second takeover promotes the original primary again. */
    TAKEOVER_AND_FAILBACK(30),
    /**
     * The most recently demoted primary is restored from an older backup and keeps its {@code server_id}. Quorate must
     * refuse to rejoin that server. The soak then attaches it as a preferred replica, and Quorate must diagnose and
     * tag it as incomplete.
     */
    RESTORED_FROM_OLDER_COPY(25),
    /**
     * The target of the first takeover keeps its data and GTID position, but its binary logs are empty. On MariaDB,
     * Quorate may refuse to rejoin another server below it.
     */
    RESET_BINARY_LOGS(25),
    /**
     * MariaDB: the application also writes in GTID domain 1, and domain 2 is idle. If a server replays the old
     * transactions of domain 2, a row reverts to an earlier value.
     */
    SEVERAL_DOMAINS(60),
    /** Every server purges its binary logs before the takeovers and before the fault. */
    PURGED_LOGS(25),
    /**
     * The most recently demoted primary still has the settings of a primary, stored with {@code SET PERSIST}.
     * Readiness must report {@code read_only = OFF}. With lossless semi-sync, the server also restarts, and Quorate
     * must disable its source-side semi-sync.
     */
    PERSISTED_SETTINGS(35),
    /** The nodes are suspended until all I/O threads have given up on the dead primary. */
    EXHAUSTED_RETRIES(60),
    /** One replica restarts from a snapshot, as after a power loss. */
    REPLICA_POWER_LOSS(12),
    /** One replica also replicates from another cluster. That channel must keep its source and keep applying. */
    MULTI_SOURCE(30),
    /** See {@link SessionDefaults}. */
    UNUSUAL_GLOBALS(25);

    private final int percent;

    Circumstance(int percent) {
        this.percent = percent;
    }

    /** The probability, in percent, that a compatible round selects this circumstance. */
    int percent() {
        return percent;
    }

    /** False if this circumstance conflicts with the others, or leaves too few replicas to acknowledge a commit. */
    boolean isCompatibleWith(Set<Circumstance> selectedCircumstances, Fault fault, ServerDistribution distribution) {
        boolean isLossless = selectedCircumstances.contains(LOSSLESS_SEMI_SYNC);
        return switch (this) {
            case BACKUP_LOCK ->
                !selectedCircumstances.contains(READ_LOCK) && distribution != ServerDistribution.MYSQL_5_7;
            case LOSSLESS_SEMI_SYNC -> LosslessSemiSync.isAvailable(distribution);
            case TWO_ACKNOWLEDGEMENTS ->
                isLossless && !distribution.isMariaDb() && !selectedCircumstances.contains(FILTER);
            case SEMI_SYNC_WITH_TIMEOUT -> LosslessSemiSync.isAvailable(distribution) && !isLossless;
            case STALE_IO_ERRORS ->
                (fault == Fault.PRIMARY_UNREACHABLE_FROM_NODES || fault == Fault.PRIMARY_STALLS_BRIEFLY)
                        && !isLossless
                        && !selectedCircumstances.contains(SEMI_SYNC_WITH_TIMEOUT)
                        && !selectedCircumstances.contains(RESTARTED_PRIMARY);
            // A round has at most one replica that must not be promoted.
            case RESTORED_FROM_OLDER_COPY ->
                !selectedCircumstances.contains(FILTER) && !selectedCircumstances.contains(TWO_ACKNOWLEDGEMENTS);
            case MULTI_SOURCE ->
                !selectedCircumstances.contains(FILTER)
                        && !selectedCircumstances.contains(TWO_ACKNOWLEDGEMENTS)
                        && !selectedCircumstances.contains(RESTORED_FROM_OLDER_COPY);
            case SEVERAL_DOMAINS -> distribution.isMariaDb();
            case PERSISTED_SETTINGS -> !distribution.isMariaDb() && distribution != ServerDistribution.MYSQL_5_7;
            // MariaDB 11.4 takes the retry count only as a start-up option.
            case EXHAUSTED_RETRIES ->
                !distribution.isMariaDb()
                        && Set.of(Fault.PRIMARY_KILLED, Fault.PRIMARY_PARTITIONED, Fault.PRIMARY_AND_REPLICA_KILLED)
                                .contains(fault);
            default -> true;
        };
    }
}
