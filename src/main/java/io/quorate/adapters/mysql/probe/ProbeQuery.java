package io.quorate.adapters.mysql.probe;

/** The queries of a probe, in the order in which they are sent. Each is one statement with one result set. */
enum ProbeQuery {
    /** The registered replicas. */
    REPLICAS(Category.OPTIONAL, "the list of replicas"),
    /** The global variables that a probe needs, as one row. */
    VARIABLES(Category.REQUIRED, "the global variables"),
    /** One row for each replication channel. */
    CHANNELS(Category.REQUIRED, "the replica status"),
    BINLOG_POSITION(Category.OPTIONAL, "the binary log status"),
    DUMP_THREADS(Category.OPTIONAL, "the binlog dump threads"),
    /**
     * Applier threads that wait for a lock, a semi-sync acknowledgement or disk space. Sent only while the replica has
     * a backlog.
     */
    WAITING_APPLIERS(Category.OPTIONAL, "the applier threads"),
    /** All threads. Sent only to a replica whose applier stands still, or on which a stop has timed out. */
    PENDING_STOPS(Category.OPTIONAL, "the pending stops"),
    /** Client threads whose commits wait, or whose statements have run for long. Sent only to a server without a source. */
    WAITING_COMMITS(Category.OPTIONAL, "the waiting commits"),
    /** Whether InnoDB cannot extend a table. Sent only to a server without a source, after a rollback and a log entry. */
    FULL_TABLES(Category.OPTIONAL, "the error log"),
    /** The errors of a parallel applier's workers. Sent only while a worker's error has stopped the coordinator. */
    WORKER_ERRORS(Category.OPTIONAL, "the errors of the applier workers"),
    /** Global, backup and table locks that sessions hold. Sent only to MySQL replicas. */
    HELD_LOCKS(Category.OPTIONAL, "the held locks"),
    /** The dump threads of semi-sync replicas. Sent only when {@link SemiSyncClients} needs them. */
    SEMI_SYNC_CLIENTS(Category.OPTIONAL, "the semi-sync clients"),
    SEMI_SYNC_STATUS(Category.OPTIONAL, "the semi-sync status"),
    /**
     * The scheduled events. They are read in every probe, because the replicas of a dead primary cannot tell which
     * events were enabled on it.
     */
    EVENTS(Category.OPTIONAL, "the scheduled events"),
    /** Members of the Group Replication group. */
    GROUP(Category.OPTIONAL, "the group members"),
    /** SQL nodes of an NDB cluster. */
    NDB_NODES(Category.OPTIONAL, "the NDB nodes"),

    /** Seconds since the server started. */
    UPTIME(Category.INFREQUENT, "the uptime"),
    /** The {@link StatusCounters}. On a server without a source they are read in every probe. */
    COUNTERS(Category.INFREQUENT, "the status counters"),
    /** The topology account's privileges. On a replica they are read in every probe, since a failover needs them. */
    GRANTS(Category.INFREQUENT, "the grants"),
    /** The stored replication account of each channel: its user name, and whether it has a password or certificate. */
    CREDENTIALS(Category.INFREQUENT, "the stored replication account"),
    /** The persisted variables whose correct value depends on whether the server is a primary or a replica. */
    PERSISTED(Category.INFREQUENT, "the persisted variables"),
    /** The names of the variables that the server has. Installing or removing a plugin changes them at run time. */
    VARIABLE_NAMES(Category.INFREQUENT, "the variable names");

    private enum Category {
        REQUIRED,
        OPTIONAL,
        INFREQUENT
    }

    private final Category category;
    private final String description;

    ProbeQuery(Category category, String description) {
        this.category = category;
        this.description = description;
    }

    /** Describes the result in error messages. */
    String description() {
        return description;
    }

    /** Whether diagnosis or the readiness check depends on the result. */
    boolean isEssential() {
        return switch (this) {
            case REPLICAS, BINLOG_POSITION, SEMI_SYNC_STATUS, GROUP, UPTIME, GRANTS -> true;
            default -> isRequired();
        };
    }

    /** Whether the probe fails if this query fails. */
    boolean isRequired() {
        return category == Category.REQUIRED;
    }

    /** Whether the result changes so rarely that it is normally queried just once a minute. */
    boolean isInfrequent() {
        return category == Category.INFREQUENT;
    }
}
