package io.quorate.control.act.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;

/** A step that acts on a server's client connections. */
public sealed interface ClientStep extends Step {

    /** Kills the connection's current statement but not the connection. */
    record KillQuery(InstanceKey key, long connectionId) implements ClientStep {
        @Override
        public String describe() {
            return "kill the query of connection " + connectionId;
        }
    }

    /** Disconnects all clients except replicas and Quorate, so that they reconnect to the new primary. */
    record DisconnectClients(InstanceKey key) implements ClientStep {
        @Override
        public String describe() {
            return "disconnect its clients";
        }
    }

    /** Ends the binlog dump thread that serves the replica. A running replica reconnects at once. */
    record DisconnectReplica(InstanceKey key, Instance replica) implements ClientStep {
        @Override
        public String describe() {
            return "disconnect " + replica.key();
        }
    }

    /**
     * Replaces {@link ReleaseCommits} on MariaDB while no write is possible, because a second commit group holds the
     * binary log's mutex as it waits for the first.
     *
     * @param receivedGtids what an acknowledging replica has received
     */
    record EndSemiSyncWait(InstanceKey key, GtidSet receivedGtids) implements ClientStep {
        @Override
        public String describe() {
            return "end the wait of the commits that a replica has received";
        }
    }

    /**
     * Commits a no-op write to release commits that are waiting for a semi-sync acknowledgement. An acknowledgement of
     * any later write also releases the earlier commits. With GTID positioning, a new write is the only way to get that
     * acknowledgement: the source does not resend the waiting transactions to a replica that has just enabled
     * semi-sync.
     */
    record ReleaseCommits(InstanceKey key) implements ClientStep {

        /** The table does not exist, but the statement is still written to the binary log. */
        public static final String STATEMENT = "FLUSH TABLES `_quorate_`.`none`";

        @Override
        public String describe() {
            return "commit a no-op write whose acknowledgement releases the waiting commits";
        }

        /** Allows time for the no-op write itself to be acknowledged by a semi-sync replica. */
        @Override
        public Duration timeout() {
            return Duration.ofSeconds(5);
        }
    }
}
