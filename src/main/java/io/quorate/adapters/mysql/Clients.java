package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Blockage;
import io.quorate.model.BusyClient;
import io.quorate.model.Instance;
import io.quorate.model.LockWait;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The client connections and accounts of a server. Calls block and share the connection, lock and timeout of their
 * {@link ServerGateway}.
 */
public interface Clients {

    /**
     * Lists the connections that would delay setting the server read-only, or would lose their work as a result.
     * These are holders of table locks, and writing transactions that are at least {@code minAge} old. Table locks are
     * found only if the server reports them.
     */
    List<BusyClient> listBusyClients(Duration minAge) throws ServerException;

    /** Empty if the implementation cannot tell. */
    default Optional<ServerCapabilities> readCapabilities() throws ServerException {
        return Optional.empty();
    }

    /**
     * Whether any connection is setting the server read-only and waiting for commits to finish. No new commit can start
     * meanwhile.
     */
    boolean isSetReadOnlyPending() throws ServerException;

    /**
     * Whether a MariaDB semi-sync source has several commits that have not reached their wait, as on a stalled disk. No client may
     * be disconnected then. A killed session may lead a commit group, and would end the wait of clients that are still connected.
     */
    default boolean hasCommitsBeforeSemiSyncWait() throws ServerException {
        return false;
    }

    /**
     * Whether the user has the {@code REPLICATION SLAVE} privilege.
     *
     * @return empty if Quorate's account may not read {@code mysql.user}
     */
    Optional<Boolean> hasReplicationPrivilege(String user) throws ServerException;

    /**
     * Finds the lock or long transaction that blocks this replica. If there is one, the call takes about 120 ms longer,
     * to confirm it with a second read.
     *
     * @param hasBacklog whether the replica has unapplied relay logs; InnoDB's transactions are examined only then
     */
    Optional<Blockage> findBlockage(boolean hasBacklog) throws ServerException;

    /** The sessions for whose lock this replica's applier waits; empty if it waits for no lock. */
    default Optional<LockWait> findApplierLockWait() throws ServerException {
        return Optional.empty();
    }

    /** What the server is doing for the session; empty if the implementation cannot tell. */
    default Optional<SessionActivity> activityOf(long sessionId) throws ServerException {
        return Optional.empty();
    }

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends Clients {

        /**
         * Sets {@code offline_mode}, which disconnects and refuses all clients except administrators. Takes effect at once,
         * even while hanging commits prevent setting {@code read_only}. Not available on MariaDB.
         */
        void setOfflineMode(boolean enabled) throws ServerException;

        /**
         * Kills client connections so that the clients reconnect to the new primary. Spares replicas, system threads and
         * connections of Quorate's account.
         *
         * @return the number of connections killed
         */
        int disconnect() throws ServerException;

        /**
         * As {@link #disconnect}, but only for TCP connections from these hosts. Spares statements that have been running for
         * two seconds, because a write to a read-only server fails at once.
         */
        default int disconnectFrom(Collection<String> hosts) throws ServerException {
            return 0;
        }

        /**
         * Kills the binlog dump thread that serves the replica. If the server does not show its replicas' UUIDs, kills every
         * dump thread that has the replica's address and account.
         *
         * @return whether there was such a thread
         */
        default boolean disconnectReplica(Instance replica) throws ServerException {
            return false;
        }

        /**
         * Kills the replica's only I/O thread. Unlike {@code STOP REPLICA}, this closes the connection to the source at
         * once, even if the thread hangs in a write or an earlier stop has not finished.
         *
         * @return false if the account may not see or kill the thread, or if there is not exactly one
         */
        default boolean killReceiver() throws ServerException {
            return false;
        }

        /**
         * Ends the wait of MariaDB's commits for a semi-sync acknowledgement, so that they succeed. Does nothing if the
         * binary log has a transaction that is not in {@code receivedGtids}.
         *
         * @param receivedGtids the transactions that a semi-sync replica is known to have received
         * @return whether a wait was ended; always false for an implementation whose binary log a wait cannot block
         */
        default boolean endSemiSyncWait(GtidSet receivedGtids) throws ServerException {
            return false;
        }
    }
}
