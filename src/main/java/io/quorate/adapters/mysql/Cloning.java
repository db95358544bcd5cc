package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;

/**
 * Replaces a server's data with a donor's, using MySQL's clone plugin (8.0.17 and later). Calls block and share the
 * connection, lock and timeout of their {@link ServerGateway}.
 */
public interface Cloning {

    /**
     * The tables whose rows a clone of this server would lack, each with its engine. An empty {@code Optional} means
     * that none were found but the account cannot see all tables.
     */
    Optional<List<String>> tablesNotCloned() throws ServerException;

    /**
     * The databases other than MySQL's own. An empty {@code Optional} means that none were found but the account cannot
     * see all databases.
     */
    Optional<List<String>> userDatabases() throws ServerException;

    /**
     * The status of the running or most recent clone onto this server; empty if there is none or the server does not
     * report it.
     */
    Optional<CloneStatus> status() throws ServerException;

    /** How much of the running or most recent clone has arrived, from 0 to 100. The server estimates the total. */
    int percentCopied() throws ServerException;

    /**
     * A row of {@code performance_schema.clone_status}.
     *
     * @param beginTime the start time as the server prints it; distinguishes one clone from another
     * @param error the server's error message; empty if there is none
     */
    record CloneStatus(String beginTime, State state, String error) {

        public enum State {
            /** A clone stays in this state until the server has restarted. */
            RUNNING,
            DONE,
            /** Unless the clone failed at its very start, the server has neither its old data nor the donor's. */
            FAILED
        }
    }

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends Cloning {

        /** Installs the plugin if it is missing, and checks that Quorate's account has {@code BACKUP_ADMIN}. */
        void prepareDonor(SuperReadOnlyPermit permit) throws ServerException;

        /** Limits clones onto this server until it restarts. Needs {@link #prepareRecipient}. */
        void limitBandwidth(int mebibytesPerSecond) throws ServerException;

        /** Installs the plugin if it is missing. Deletes no data. */
        void prepareRecipient(SuperReadOnlyPermit permit) throws ServerException;

        /**
         * Deletes this server's data and clones the donor. Clears {@code super_read_only} first and leaves it off. The
         * statement is never retried. The clone continues if the connection breaks, so use {@link #status} to learn its
         * outcome.
         *
         * @param serverUuid with {@code executed}, what the statement's own connection must find. Otherwise nothing is
         *     deleted, and the call throws.
         * @return true if the server restarts automatically; false if it has shut down and an operator must start it
         * @throws ServerException also if the connection breaks for any reason
         */
        boolean cloneFrom(InstanceKey donor, String serverUuid, GtidSet executed, SuperReadOnlyPermit permit)
                throws ServerException;
    }
}
