package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One fact in a {@link ServerRecord}. The component names of every entry are stored. The manual knows each kind by the name of
 * its tag, which messages therefore quote.
 */
public interface RecordEntry {

    /** Replication to the server has failed with one of the {@link DataErrors}. */
    record DataError(int number) implements RecordEntry {
        public static final String TAG = "data-error";
    }

    /**
     * The primary has reused GTIDs. This is stored because it cannot be detected again after another restart.
     *
     * @param gtids those that were reused when this was recorded; empty if they are unknown
     * @param lostByHolder the lost transactions that each replica held then. The tag's text leaves them out
     */
    record ReusedGtids(Optional<GtidSet> gtids, SortedMap<InstanceKey, GtidSet> lostByHolder) implements RecordEntry {
        public static final String TAG = "reused-gtids";

        public ReusedGtids {
            lostByHolder = Collections.unmodifiableSortedMap(new TreeMap<>(lostByHolder));
        }

        public ReusedGtids(Optional<GtidSet> gtids) {
            this(gtids, Collections.emptySortedMap());
        }
    }

    /**
     * The primary has restarted during its failover with every transaction that its replicas had received. A failover that sets
     * the primary read-only stores this in advance.
     *
     * @param startId the {@link BinlogStart#id()} of that restart
     */
    record IntactRestart(String startId) implements RecordEntry {}

    /**
     * The primary is read-only only because it has restarted.
     *
     * @param gtids transactions that it had while it was writable; empty if they are unknown
     */
    record WritableBeforeRestart(Optional<GtidSet> gtids) implements RecordEntry {}

    /** The settings still to be applied to a new primary, which had too few semi-sync replicas at its promotion. */
    record PendingSemiSync(SemiSyncSettings settings) implements RecordEntry {
        public static final String TAG = "semi-sync-pending";
    }

    /** Shows that the target of a takeover may still replicate from the old primary. Only log formats before 9 store it. */
    record ReplacedSource(InstanceKey source) implements RecordEntry {}

    /**
     * A job is about to restart the server, or is restarting it. The server therefore leaves its primary's {@link Acknowledgers}
     * before it goes down.
     *
     * @param job the job's label on this cluster, for display
     * @param work empty if the entry stems from a tag that names no job
     */
    record PendingRestart(String job, Optional<JobRef> work) implements RecordEntry {}

    /** The {@code replica_net_timeout} that a recovery has lowered. */
    record OriginalNetTimeout(long seconds) implements RecordEntry {
        public static final String TAG = "original-net-timeout";
    }

    /**
     * Quorate is stopping and starting the replica's I/O thread. If this node crashes, the next leader restarts the thread and
     * restores the timeout.
     *
     * @param netTimeoutSeconds the replica's original {@code replica_net_timeout}
     * @param wasSqlThreadStopped if false, two stopped threads show that an operator has stopped the replica since
     */
    record ReconnectIntent(InstanceKey source, long netTimeoutSeconds, boolean wasSqlThreadStopped)
            implements RecordEntry {
        public static final String TAG = "forced-reconnect";
    }

    /** The proxies that could not send connections to the server. */
    record UnreachedByProxy(SortedSet<String> proxies) implements RecordEntry {
        public UnreachedByProxy {
            proxies = Collections.unmodifiableSortedSet(new TreeSet<>(proxies));
        }
    }

    /**
     * A node without a quorum has set the primary read-only.
     *
     * @param binlogEnd where the server's binary log ended; any later write or restart makes this entry obsolete
     * @param hadSemiSync whether the source side of semi-sync was enabled; fencing suspends it to release the waiting commits
     */
    record IsolationFence(String binlogEnd, boolean hadSemiSync) implements RecordEntry {
        public static final String TAG = "isolation-fence";

        public boolean isStillValidFor(Instance server) {
            return server.isReadOnly()
                    && server.binaryLog().coordinates().toString().equals(binlogEnd);
        }
    }

    /** The GTIDs to restore after a reset of the binary logs. Stored before the reset, and removed after the restore. */
    record RetainedGtids(GtidSet gtids) implements RecordEntry {}
}
