package io.quorate.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Plurals;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * An action on a server's logs, GTID history or settings that does not change its source. {@link Step.Perform} wraps an
 * action as a step.
 */
public sealed interface ServerAction {

    /** A description without the server's name, such as "rotate the binary log". */
    String describe();

    default Duration timeout() {
        return Step.STATEMENT_TIMEOUT;
    }

    <T> T accept(Visitor<T> visitor);

    /** Has one method for each action, so that the compiler detects an unhandled action. */
    interface Visitor<T> {
        T setDelay(SetDelay action);

        T skip(SkipTransaction action);

        T injectEmpty(InjectEmpty action);

        T removeErrantGtids(RemoveErrantGtids action);

        T setPurged(SetPurged action);

        T flush(FlushBinaryLogs action);

        T purge(PurgeBinaryLogs action);

        T killQuery(KillQuery action);

        T setOfflineMode(SetOfflineMode action);

        T renewAccount(RenewAccount action);

        T setSlavePosFromBinlog(SetSlavePosFromBinlog action);

        T setSlavePosFromCoordinates(SetSlavePosFromCoordinates action);

        T compareWithSource(CompareWithSource action);

        T releaseCommits(ReleaseCommits action);

        T disconnectClients(DisconnectClients action);

        T prepareCloneDonor(PrepareCloneDonor action);

        T cloneInstance(CloneInstance action);

        T configureSemiSync(ConfigureSemiSync action);

        T switchEvents(SwitchEvents action);
    }

    /**
     * Sets the replication delay; zero removes it. The SQL thread must be stopped, and on MariaDB the I/O thread too.
     */
    record SetDelay(String channel, Duration delay) implements ServerAction {
        @Override
        public String describe() {
            return delay.isZero()
                    ? "remove the replication delay"
                    : "set the replication delay to " + delay.toSeconds() + " s";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.setDelay(this);
        }
    }

    /**
     * Skips the transaction that stopped the channel's SQL thread. The transaction is identified at execution time, and
     * is skipped by GTID if it has one, otherwise with the skip counter. Does nothing if the error is gone.
     *
     * @param errorNumber the error seen at planning time; the action fails if the current error differs
     * @param byGtid whether the server can skip only by GTID ({@code gtid_mode=ON})
     */
    record SkipTransaction(String channel, int errorNumber, boolean byGtid) implements ServerAction {
        @Override
        public String describe() {
            return "skip the transaction that fails with error " + errorNumber;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.skip(this);
        }
    }

    /** Sets the source-side semi-sync variables. */
    record ConfigureSemiSync(SemiSyncSettings settings) implements ServerAction {
        @Override
        public String describe() {
            return "set semi-sync to wait " + settings.timeout().toMillis() + " ms for "
                    + Plurals.of(settings.waitForReplicas(), "replica");
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.configureSemiSync(this);
        }
    }

    /** Enables scheduled events on a primary, or disables them on a server that gives up that role. */
    record SwitchEvents(List<ScheduledEvents.Name> events, boolean isEnabled) implements ServerAction {
        public SwitchEvents {
            events = List.copyOf(events);
        }

        @Override
        public String describe() {
            return (isEnabled ? "enable" : "disable") + " scheduled events " + events;
        }

        @Override
        public Duration timeout() {
            return Step.STATEMENT_TIMEOUT.plusSeconds(events.size());
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.switchEvents(this);
        }
    }

    /** Commits an empty transaction with the GTID. Does nothing if the GTID has already been executed. */
    record InjectEmpty(Gtid gtid) implements ServerAction {
        @Override
        public String describe() {
            return "commit an empty transaction as " + gtid;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.injectEmpty(this);
        }
    }

    /**
     * Deletes all binary logs and removes the errant GTIDs from {@code gtid_executed}. Replication must be stopped. The
     * GTIDs to keep are saved first, because {@code gtid_executed} is empty between the reset and the restore.
     */
    record RemoveErrantGtids(GtidSet errant) implements ServerAction {
        @Override
        public String describe() {
            return "reset its binary logs and remove " + errant.toLine() + " from gtid_executed";
        }

        @Override
        public Duration timeout() {
            return Duration.ofMinutes(2);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.removeErrantGtids(this);
        }
    }

    /** Sets {@code gtid_purged}. Fails unless {@code gtid_executed} is empty. */
    record SetPurged(GtidSet set) implements ServerAction {
        @Override
        public String describe() {
            return "set gtid_purged to " + set.toLine();
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.setPurged(this);
        }
    }

    /** Rotates the binary log the given number of times. */
    record FlushBinaryLogs(int times) implements ServerAction {
        @Override
        public String describe() {
            return times == 1 ? "rotate the binary log" : "rotate the binary log " + times + " times";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.flush(this);
        }
    }

    /**
     * Deletes the binary logs before the file.
     *
     * @param maxReaders the action fails without deleting anything if more connections are reading the binary log;
     *     empty for no limit
     */
    record PurgeBinaryLogs(String file, OptionalInt maxReaders) implements ServerAction {
        @Override
        public String describe() {
            return "delete its binary logs before " + file
                    + (maxReaders.isPresent()
                            ? ", if no more than " + maxReaders.getAsInt() + " connection(s) read them"
                            : ", even if they are being read");
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.purge(this);
        }
    }

    /** Kills the connection's current statement but not the connection. */
    record KillQuery(long connectionId) implements ServerAction {
        @Override
        public String describe() {
            return "kill the query of connection " + connectionId;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.killQuery(this);
        }
    }

    /** Sets {@code offline_mode}, which disconnects and rejects all clients except administrators. */
    record SetOfflineMode(boolean isEnabled) implements ServerAction {
        @Override
        public String describe() {
            return isEnabled ? "enable offline_mode" : "disable offline_mode";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.setOfflineMode(this);
        }
    }

    /**
     * Sets the stopped channel's account from the server's {@code ReplicationCredentialsQuery}, or from MySQL's
     * connection metadata table.
     *
     * @param disablesTls whether TLS is disabled first; credentials that name a key enable it again
     */
    record RenewAccount(String channel, boolean disablesTls) implements ServerAction {

        public RenewAccount(String channel) {
            this(channel, false);
        }

        @Override
        public String describe() {
            return "set the replication account from the credentials on the server"
                    + (disablesTls ? ", without TLS, which its source does not offer" : "");
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.renewAccount(this);
        }
    }

    /**
     * Adds the GTIDs that a former MariaDB primary wrote to its {@code gtid_slave_pos}. Domains that are not in its
     * binary log keep their position.
     */
    record SetSlavePosFromBinlog() implements ServerAction {
        @Override
        public String describe() {
            return "add the GTIDs in its binary log to gtid_slave_pos";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.setSlavePosFromBinlog(this);
        }
    }

    /**
     * Sets {@code gtid_slave_pos} of a stopped MariaDB channel to the GTID position that matches its applied binlog
     * coordinates. The existing value cannot be trusted: after a restore from backup it is unrelated to the
     * coordinates, and it can be ahead of them while relay logs are unapplied.
     */
    record SetSlavePosFromCoordinates(String channel, InstanceKey source) implements ServerAction {

        @Override
        public String describe() {
            return "set gtid_slave_pos to its applied position in the binary log of " + source;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.setSlavePosFromCoordinates(this);
        }
    }

    /** Fails if the replica skips transactions of its source, or applies none of its backlog within the timeout. */
    record CompareWithSource(String channel, InstanceKey source, Duration progressTimeout) implements ServerAction {

        @Override
        public String describe() {
            return "compare its transactions with those of " + source + " (at most " + progressTimeout.toSeconds()
                    + " s)";
        }

        @Override
        public Duration timeout() {
            return progressTimeout.plus(Step.STATEMENT_TIMEOUT);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.compareWithSource(this);
        }
    }

    /**
     * Commits a no-op write to release commits that are waiting for a semi-sync acknowledgement. An acknowledgement of
     * any later write also releases the earlier commits. With GTID positioning, a new write is the only way to get that
     * acknowledgement: the source does not resend the waiting transactions to a replica that has just enabled
     * semi-sync.
     */
    record ReleaseCommits() implements ServerAction {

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

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.releaseCommits(this);
        }
    }

    /** Disconnects all clients except replicas and Quorate, so that they reconnect to the new primary. */
    record DisconnectClients() implements ServerAction {
        @Override
        public String describe() {
            return "disconnect its clients";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.disconnectClients(this);
        }
    }

    /**
     * Installs the clone plugin on the donor if necessary, and checks that the account has the privilege to clone from
     * it. The operation does not lock the donor, because the donor may be the primary and the lock would prevent its
     * failover.
     */
    record PrepareCloneDonor(InstanceKey donor) implements ServerAction {
        @Override
        public String describe() {
            return "check that " + donor + " can be a clone donor, installing the clone plugin if it is missing";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.prepareCloneDonor(this);
        }
    }

    /**
     * Replaces all data of the server with a clone of the donor. Completes when the server has restarted and is
     * read-only. A server without a supervisor process must be started manually.
     */
    record CloneInstance(InstanceKey donor) implements ServerAction {
        @Override
        public String describe() {
            return "DELETE ALL ITS DATA, clone " + donor + ", and restart";
        }

        /** Cloning terabytes takes hours. */
        @Override
        public Duration timeout() {
            return Duration.ofDays(2);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.cloneInstance(this);
        }
    }
}
