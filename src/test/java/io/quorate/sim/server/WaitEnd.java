package io.quorate.sim.server;

/** The ways in which a commit's wait for semi-sync ends without a replica. {@code SemiSyncWaitEndIT} shows them on real servers. */
public enum WaitEnd {
    /** {@code KILL QUERY}; only on MariaDB. */
    KILLED_STATEMENT,
    /** An operator disables semi-sync or uninstalls its plugin, and enables it again. */
    SEMI_SYNC_DISABLED,
    /** The timeout expires, or an operator turns {@code wait_no_replica} off. Semi-sync stays enabled, but inactive. */
    FALLBACK,
    /** The first part of a shutdown. MariaDB closes most of the connections first, which the model does not rely on. */
    SHUTDOWN
}
