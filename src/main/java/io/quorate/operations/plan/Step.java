package io.quorate.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * One thing to do on one server, or to wait for there. A closed set; whoever carries steps out gives a {@link Cases}.
 * Channel names are those of {@link io.quorate.model.ReplicationChannel#name()}, empty for the default channel.
 */
public sealed interface Step {

    /** How long a statement may take that has no limit of its own. */
    Duration STATEMENT_LIMIT = Duration.ofSeconds(30);

    /** The server it is done on. */
    InstanceKey key();

    /** What is done, without the server's name: "stop the I/O thread". */
    String describe();

    /** Whether the server is another one afterwards; if so, it is done only while the plan's author still may. */
    default boolean changes() {
        return true;
    }

    /** After this time it counts as failed. */
    default Duration limit() {
        return STATEMENT_LIMIT;
    }

    <T> T match(Cases<T> cases);

    /** A function for each kind of step, so that the compiler finds a missing one. */
    interface Cases<T> {
        T stop(StopReplication step);

        T start(StartReplication step);

        T awaitApplied(AwaitRelayLogsApplied step);

        T awaitExecuted(AwaitExecuted step);

        T awaitReplicating(AwaitReplicating step);

        T awaitSource(AwaitSource step);

        T readPositions(ReadPositions step);

        T readLogEnd(ReadLogEnd step);

        T runUntil(RunUntil step);

        T changeSource(ChangeSource step);

        T borrowAccount(BorrowAccount step);

        T detach(DetachSource step);

        T reset(ResetReplication step);

        T setReadOnly(SetReadOnly step);

        T setSemiSync(SetSemiSync step);

        T perform(Perform step);

        T correlate(Correlate step);

        T returnToSource(ReturnToSource step);
    }

    /** Those of moves that go by what stands in logs. */
    sealed interface OfMatching extends Step permits Correlate, ReturnToSource {}

    /** Which of a channel's two threads. */
    enum Threads {
        BOTH("replication"),
        IO("the I/O thread"),
        SQL("the SQL thread");

        private final String words;

        Threads(String words) {
            this.words = words;
        }
    }

    /**
     * No error when it does not run.
     *
     * @param limit longer than a thread takes that is waiting for a host which does not answer: MySQL stops it within two
     *     seconds as a rule, MariaDB when {@code slave_net_timeout} is over, a minute. {@link #briefly} does not wait for that
     */
    record StopReplication(InstanceKey key, String channel, Threads threads, Duration limit) implements Step {

        public StopReplication(InstanceKey key, String channel, Threads threads) {
            this(key, channel, threads, Duration.ofSeconds(70));
        }

        /** Given up after two or three seconds; the server itself goes on with it. */
        public static StopReplication briefly(InstanceKey key, String channel, Threads threads) {
            return new StopReplication(key, channel, threads, Duration.ofMillis(500));
        }

        @Override
        public String describe() {
            return "stop " + threads.words + on(channel);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.stop(this);
        }
    }

    /**
     * No error when it runs.
     *
     * @param isWary whether the source may hang, and must not keep the threads from being stopped then: see {@link #warily}
     */
    record StartReplication(InstanceKey key, String channel, Threads threads, boolean isWary) implements Step {

        public StartReplication(InstanceKey key, String channel, Threads threads) {
            this(key, channel, threads, false);
        }

        /** Below a server that took writes a moment ago, and may die in the next one: the others must not be lost to it. */
        public static StartReplication warily(InstanceKey key, String channel) {
            return new StartReplication(key, channel, Threads.BOTH, true);
        }

        @Override
        public String describe() {
            return "start " + threads.words + on(channel);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.start(this);
        }
    }

    /** Until all that the relay logs hold has been executed; the SQL thread must run. */
    record AwaitRelayLogsApplied(InstanceKey key, String channel, Duration limit) implements Step {
        @Override
        public String describe() {
            return "wait until its relay logs are applied" + on(channel) + atMost(limit);
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.awaitApplied(this);
        }
    }

    /** Until the server has executed all of the set. */
    record AwaitExecuted(InstanceKey key, GtidSet set, Duration limit) implements Step {
        @Override
        public String describe() {
            return "wait until it has executed " + set.toLine() + atMost(limit);
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.awaitExecuted(this);
        }
    }

    /**
     * Until both threads run and the I/O thread is connected; fails as soon as one of them stops with an error.
     *
     * @param trial how long threads that run are watched, at most, where the source has something that the replica lacks:
     *     its first transaction may stop them again; zero when running threads are enough
     */
    record AwaitReplicating(InstanceKey key, String channel, Duration limit, Duration trial) implements Step {

        /** For recoveries, which have no time to lose. */
        public AwaitReplicating(InstanceKey key, String channel, Duration limit) {
            this(key, channel, limit, Duration.ZERO);
        }

        /** For operators, who want to know that it works. */
        public static AwaitReplicating onTrial(InstanceKey key, String channel, Duration limit) {
            return new AwaitReplicating(key, channel, limit, Duration.ofSeconds(1));
        }

        @Override
        public String describe() {
            return "verify replication" + on(channel) + atMost(limit);
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.awaitReplicating(this);
        }
    }

    /**
     * Until the server that is to be its source has executed all that this one had when it was read: MariaDB refuses to
     * replicate from a source that is behind.
     */
    record AwaitSource(InstanceKey key, InstanceKey source, Duration limit) implements Step {
        @Override
        public String describe() {
            return "wait until " + source + " has caught up with it" + atMost(limit);
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.awaitSource(this);
        }
    }

    /** Reads replication status and executed transactions; the reading is part of the report. */
    record ReadPositions(InstanceKey key) implements Step {
        @Override
        public String describe() {
            return "read replication position";
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.readPositions(this);
        }
    }

    /** Reads where the server's own binary log ends. */
    record ReadLogEnd(InstanceKey key) implements Step {
        @Override
        public String describe() {
            return "read binlog coordinates";
        }

        @Override
        public boolean changes() {
            return false;
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.readLogEnd(this);
        }
    }

    /**
     * Lets a stopped replica go on to this place in its source's log and no further; done at once when it is there or
     * beyond. The SQL thread has stopped afterwards, the I/O thread runs. Fails as soon as a thread stops with an error.
     */
    record RunUntil(InstanceKey key, String channel, Position until, Duration limit) implements Step {
        @Override
        public String describe() {
            return "replicate up to " + until.describe() + on(channel) + atMost(limit);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.runUntil(this);
        }
    }

    /**
     * The channel must be stopped; credentials and TLS settings stay.
     *
     * @param isReceiverOnly only host and port change. MySQL allows that while the SQL thread runs, and keeps the relay logs
     */
    record ChangeSource(
            InstanceKey key,
            String channel,
            InstanceKey source,
            Positioning positioning,
            Optional<Position> position,
            boolean isReceiverOnly)
            implements Step {

        /** For a MySQL channel that already uses auto-positioning and whose I/O thread is stopped. */
        public static ChangeSource ofReceiver(InstanceKey key, String channel, InstanceKey source) {
            return new ChangeSource(key, channel, source, Positioning.ORACLE_GTID, Optional.empty(), true);
        }

        /** By GTID: the replica itself knows where to go on. */
        public static ChangeSource byGtid(
                InstanceKey key, String channel, InstanceKey source, Positioning positioning) {
            return new ChangeSource(key, channel, source, positioning, Optional.empty(), false);
        }

        /** By file and position; switches GTID positioning off. */
        public static ChangeSource at(InstanceKey key, String channel, InstanceKey source, Position position) {
            return new ChangeSource(key, channel, source, Positioning.FILE_AND_POSITION, Optional.of(position), false);
        }

        @Override
        public String describe() {
            return "replicate from " + source + on(channel)
                    + position.map(p -> " starting at " + p.describe()).orElse(", by GTID");
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.changeSource(this);
        }
    }

    /**
     * A server that was never a replica gets the replication account of another one, and its
     * connection options. Done as well when the other one does not tell its account: this one may have one from
     * earlier days.
     *
     * @param lenderChannel the channel that is copied
     */
    record BorrowAccount(InstanceKey key, String channel, InstanceKey lender, String lenderChannel) implements Step {
        @Override
        public String describe() {
            return "copy the replication account of " + lender + on(channel);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.borrowAccount(this);
        }
    }

    /** Makes the source's name unusable ({@code //host}), so that the replica cannot follow it; reversible by hand. */
    record DetachSource(InstanceKey key, String channel, InstanceKey source) implements Step {
        @Override
        public String describe() {
            return "detach it from " + source.reattached() + on(channel);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.detach(this);
        }
    }

    /** Forgets the channel's source, relay logs included. The channel must be stopped. */
    record ResetReplication(InstanceKey key, String channel) implements Step {
        @Override
        public String describe() {
            return "reset replication" + on(channel);
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.reset(this);
        }
    }

    /**
     * Closing {@code withSuper} refuses privileged accounts too; opening clears both, super first.
     *
     * @param isForced for a former primary: whoever keeps it from being closed is disconnected without an answer, and it
     *     waits for no acknowledgements any more
     */
    record SetReadOnly(InstanceKey key, boolean readOnly, boolean withSuper, Duration limit, boolean isForced)
            implements Step {

        /** One that waits, and gives up when its time is over. */
        public SetReadOnly(InstanceKey key, boolean readOnly, boolean withSuper, Duration limit) {
            this(key, readOnly, withSuper, limit, false);
        }

        @Override
        public String describe() {
            String closed = withSuper ? "make it super-read-only" : "make it read-only";
            return readOnly ? closed : "make it writable";
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.setReadOnly(this);
        }
    }

    /** Switches one side of semi-synchronous replication. */
    record SetSemiSync(InstanceKey key, Side side, boolean enabled) implements Step {

        /** The one that waits for acknowledgements, or the one that gives them. */
        public enum Side {
            SOURCE,
            REPLICA
        }

        @Override
        public String describe() {
            return (enabled ? "enable" : "disable") + " semi-sync as " + (side == Side.SOURCE ? "source" : "replica");
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.setSemiSync(this);
        }
    }

    /** Something that is not about which source the server follows. */
    record Perform(InstanceKey key, ServerAction action) implements Step {
        @Override
        public String describe() {
            return action.describe();
        }

        @Override
        public Duration limit() {
            return action.limit();
        }

        @Override
        public <T> T match(Cases<T> cases) {
            return cases.perform(this);
        }
    }

    private static String on(String channel) {
        return channel.isEmpty() ? "" : " on channel '" + channel + "'";
    }

    private static String atMost(Duration limit) {
        return limit.toMillis() % 1000 == 0
                ? " (at most " + limit.toSeconds() + " s)"
                : " (at most " + limit.toMillis() + " ms)";
    }
}
