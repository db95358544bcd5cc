package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * One action or wait on one server. Channel names are those of {@link io.quorate.model.ReplicationChannel#name()}; the
 * default channel's name is empty. This file declares the steps that move and promote servers; the sub-interfaces group
 * the other steps by topic.
 */
public sealed interface Step
        permits Step.StopReplication,
                Step.StartReplication,
                Step.AwaitRelayLogsApplied,
                Step.AwaitExecuted,
                Step.AwaitReplicating,
                Step.AwaitSourceCatchUp,
                Step.ReadPositions,
                Step.ReadLogEnd,
                Step.RunUntil,
                Step.ChangeSource,
                Step.CopyAccount,
                Step.DetachSource,
                Step.ResetReplication,
                Step.SetReadOnly,
                Step.SetSemiSync,
                Step.PseudoGtidStep,
                BinlogStep,
                ChannelStep,
                ClientStep,
                PasswordStep,
                RewindStep,
                SettingStep,
                CloneStep {

    /** The default timeout of a step. */
    Duration STATEMENT_TIMEOUT = Duration.ofSeconds(30);

    InstanceKey key();

    /** A description without the server's name, such as "stop the I/O thread". */
    String describe();

    /**
     * Whether the step modifies the server. Such a step runs only while this node is still allowed to change the
     * server.
     */
    default boolean changesServer() {
        return true;
    }

    default Duration timeout() {
        return STATEMENT_TIMEOUT;
    }

    /** The steps used to move a replica by Pseudo-GTID. */
    sealed interface PseudoGtidStep extends Step permits Correlate, ReturnToSource {}

    enum Threads {
        BOTH("replication"),
        IO("the I/O thread"),
        SQL("the SQL thread");

        private final String description;

        Threads(String description) {
            this.description = description;
        }
    }

    /**
     * Stops replication threads; succeeds if they are already stopped.
     *
     * @param timeout how long to wait for the threads to stop. The default is long enough for a thread that is waiting
     *     for an unresponsive host: MySQL usually stops that thread within two seconds, but MariaDB waits for
     *     {@code slave_net_timeout} (one minute). See also {@link #withShortTimeout}.
     */
    record StopReplication(InstanceKey key, String channel, Threads threads, Duration timeout) implements Step {

        public StopReplication(InstanceKey key, String channel, Threads threads) {
            this(key, channel, threads, Duration.ofSeconds(70));
        }

        /**
         * Creates a step with a timeout of 500 ms. The executor adds its grace period, so the step fails after two to
         * three seconds. The {@code STOP REPLICA} statement then keeps running on the server.
         */
        public static StopReplication withShortTimeout(InstanceKey key, String channel, Threads threads) {
            return new StopReplication(key, channel, threads, Duration.ofMillis(500));
        }

        @Override
        public String describe() {
            return "stop " + threads.description + channelSuffix(channel);
        }
    }

    /**
     * Starts replication threads; succeeds if they are already running.
     *
     * @param sourceMayHang whether to lower the replica's network timeout while it connects, so that a hung source
     *     cannot block a later {@code STOP REPLICA}
     */
    record StartReplication(InstanceKey key, String channel, Threads threads, boolean sourceMayHang) implements Step {

        public StartReplication(InstanceKey key, String channel, Threads threads) {
            this(key, channel, threads, false);
        }

        /**
         * Creates a step that starts both threads with a lowered network timeout. If the source hangs while the replica
         * connects, the replica can still be stopped and repointed.
         */
        public static StartReplication withShortNetTimeout(InstanceKey key, String channel) {
            return new StartReplication(key, channel, Threads.BOTH, true);
        }

        @Override
        public String describe() {
            return "start " + threads.description + channelSuffix(channel);
        }
    }

    /** Waits until the relay logs have been applied. The SQL thread must be running. */
    record AwaitRelayLogsApplied(InstanceKey key, String channel, Duration timeout) implements Step {
        @Override
        public String describe() {
            return "wait until its relay logs are applied" + channelSuffix(channel) + timeoutSuffix(timeout);
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /** Waits until the server has executed the GTID set. */
    record AwaitExecuted(InstanceKey key, GtidSet set, Duration timeout) implements Step {
        @Override
        public String describe() {
            return "wait until it has executed " + set.toLine() + timeoutSuffix(timeout);
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /**
     * Waits until both threads run and the I/O thread is connected. Fails as soon as a thread stops with an error.
     *
     * @param settleTime the maximum time to keep watching the started threads of a replica that is behind its
     * source. The first transaction may fail and stop them again. Zero disables the watch.
     */
    record AwaitReplicating(InstanceKey key, String channel, Duration timeout, Duration settleTime) implements Step {

        /** Creates a step without a settle time, so that recoveries are not delayed. */
        public AwaitReplicating(InstanceKey key, String channel, Duration timeout) {
            this(key, channel, timeout, Duration.ZERO);
        }

        /**
         * Creates a step with a settle time of one second. For operator requests, where confirming that replication
         * works matters more than speed.
         */
        public static AwaitReplicating withSettleTime(InstanceKey key, String channel, Duration timeout) {
            return new AwaitReplicating(key, channel, timeout, Duration.ofSeconds(1));
        }

        @Override
        public String describe() {
            return "verify replication" + channelSuffix(channel) + timeoutSuffix(timeout);
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /**
     * Waits until the new source has executed all transactions that this server had at its last {@link ReadPositions}.
     * MariaDB refuses to replicate from a source that is behind the replica.
     */
    record AwaitSourceCatchUp(InstanceKey key, InstanceKey source, Duration timeout) implements Step {
        @Override
        public String describe() {
            return "wait until " + source + " has caught up with it" + timeoutSuffix(timeout);
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /** Reads the replication status and the executed GTIDs, and adds them to the report. */
    record ReadPositions(InstanceKey key) implements Step {
        @Override
        public String describe() {
            return "read replication position";
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /** Reads the end coordinates of the server's own binary log. */
    record ReadLogEnd(InstanceKey key) implements Step {
        @Override
        public String describe() {
            return "read binlog coordinates";
        }

        @Override
        public boolean changesServer() {
            return false;
        }
    }

    /**
     * Runs a stopped replica up to the given position in its source's binary log. Completes immediately if the replica
     * is already at or past that position. Afterwards the SQL thread is stopped and the I/O thread runs. Fails as soon
     * as a thread stops with an error.
     */
    record RunUntil(InstanceKey key, String channel, Position until, Duration timeout) implements Step {
        @Override
        public String describe() {
            return "replicate up to " + until.describe() + channelSuffix(channel) + timeoutSuffix(timeout);
        }
    }

    /**
     * Changes the source of a stopped channel, keeping its credentials and TLS settings.
     *
     * @param isHostAndPortOnly whether only the host and port change. MySQL allows that while the SQL thread runs, and
     *     keeps the relay logs.
     */
    record ChangeSource(
            InstanceKey key,
            String channel,
            InstanceKey source,
            Positioning positioning,
            Optional<Position> position,
            boolean isHostAndPortOnly)
            implements Step {

        /**
         * Creates a step that changes only the source's host and port. The channel must be a MySQL channel that already
         * uses auto-positioning, and its I/O thread must be stopped.
         */
        public static ChangeSource hostAndPortOnly(InstanceKey key, String channel, InstanceKey source) {
            return new ChangeSource(key, channel, source, Positioning.ORACLE_GTID, Optional.empty(), true);
        }

        public static ChangeSource byGtid(
                InstanceKey key, String channel, InstanceKey source, Positioning positioning) {
            return new ChangeSource(key, channel, source, positioning, Optional.empty(), false);
        }

        /** Positions by binlog coordinates, and disables GTID positioning. */
        public static ChangeSource at(InstanceKey key, String channel, InstanceKey source, Position position) {
            return new ChangeSource(key, channel, source, Positioning.FILE_AND_POSITION, Optional.of(position), false);
        }

        @Override
        public String describe() {
            if (source.equals(InstanceKey.NO_SOURCE)) {
                return "remove its source, and keep its replication account" + channelSuffix(channel);
            }
            return "replicate from " + source + channelSuffix(channel)
                    + position.map(p -> " starting at " + p.describe()).orElse(", by GTID");
        }
    }

    /**
     * Copies the replication account and connection options from another replica to a server that has no channel. The
     * step also succeeds if the account cannot be read, because this server may still have an account from an earlier
     * channel.
     *
     * @param accountChannel the channel to copy from
     * @param copiesOptions whether to create the channel with its options. Otherwise MySQL stores the account without listing a channel
     */
    record CopyAccount(
            InstanceKey key, String channel, InstanceKey accountSource, String accountChannel, boolean copiesOptions)
            implements Step {

        public CopyAccount(InstanceKey key, String channel, InstanceKey accountSource, String accountChannel) {
            this(key, channel, accountSource, accountChannel, /* copiesOptions= */ true);
        }

        @Override
        public String describe() {
            return "copy the replication account of " + accountSource + channelSuffix(channel);
        }
    }

    /** Prefixes the source's host with {@code //} so that the replica cannot connect. An operator can reverse this. */
    record DetachSource(InstanceKey key, String channel, InstanceKey source) implements Step {
        @Override
        public String describe() {
            return "detach it from " + source.reattached() + channelSuffix(channel);
        }
    }

    /** Runs {@code RESET REPLICA ALL}, which also deletes the relay logs. The channel must be stopped. */
    record ResetReplication(InstanceKey key, String channel) implements Step {
        @Override
        public String describe() {
            return "reset replication" + channelSuffix(channel);
        }
    }

    /**
     * Makes a server read-only or writable. Making it writable clears {@code super_read_only} and then
     * {@code read_only}.
     *
     * @param superReadOnly whether to set {@code super_read_only} too
     * @param isForced whether to kill the sessions that block the change and then disable semi-sync. Waiting commits
     *     then finish without being confirmed to their clients. Used on a former primary.
     */
    record SetReadOnly(InstanceKey key, boolean readOnly, boolean superReadOnly, Duration timeout, boolean isForced)
            implements Step {

        /** Creates an unforced step, which waits for blocking sessions until the timeout. */
        public SetReadOnly(InstanceKey key, boolean readOnly, boolean superReadOnly, Duration timeout) {
            this(key, readOnly, superReadOnly, timeout, false);
        }

        @Override
        public String describe() {
            String readOnlyText = superReadOnly ? "make it super-read-only" : "make it read-only";
            return readOnly ? readOnlyText : "make it writable";
        }
    }

    /** Enables or disables one side of semi-synchronous replication. */
    record SetSemiSync(InstanceKey key, Side side, boolean enabled) implements Step {

        public enum Side {
            SOURCE,
            REPLICA
        }

        @Override
        public String describe() {
            return (enabled ? "enable" : "disable") + " semi-sync as " + (side == Side.SOURCE ? "source" : "replica");
        }
    }

    private static String channelSuffix(String channel) {
        return channel.isEmpty() ? "" : " on channel '" + channel + "'";
    }

    private static String timeoutSuffix(Duration timeout) {
        return timeout.toMillis() % 1000 == 0
                ? " (at most " + timeout.toSeconds() + " s)"
                : " (at most " + timeout.toMillis() + " ms)";
    }
}
