package io.quorate.setup.prepare;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.setup.prepare.Server.Channel;
import io.quorate.setup.prepare.Server.Definition.Kind;
import java.util.Optional;
import java.util.Set;

/** One action on one server. */
sealed interface PreparationStep {

    InstanceKey server();

    /** An SQL statement or comment, without any password. */
    String text();

    default boolean isComment() {
        return text().startsWith("--");
    }

    /** Observes a channel, and changes nothing. */
    sealed interface Watch extends PreparationStep {
        String channel();

        InstanceKey source();
    }

    /** Runs only if a new reading of all servers shows no obstacle. */
    sealed interface Checked extends PreparationStep {
        Optional<String> obstacle(Fleet planned, Fleet current);
    }

    /** @param sql differs from the text only if it contains a password */
    record Statement(InstanceKey server, String text, Secret sql) implements PreparationStep {
        Statement(InstanceKey server, String sql) {
            this(server, sql, Secret.of(sql));
        }
    }

    record AwaitGtidTransactions(InstanceKey server) implements PreparationStep {
        @Override
        public String text() {
            return "-- wait until no transaction without a GTID is running";
        }
    }

    /** Waits until the channel is connected, and has applied what the source had logged when the wait began. */
    record AwaitSource(InstanceKey server, String channel, InstanceKey source) implements Watch {
        @Override
        public String text() {
            return "-- wait until it has caught up with " + source;
        }
    }

    /** Waits until the channel has caught up or has advanced. */
    record AwaitProgress(InstanceKey server, String channel, InstanceKey source) implements Watch {
        @Override
        public String text() {
            return "-- verify that it replicates from " + source;
        }
    }

    /** Fails if GTID positioning would fetch transactions again that the channel has passed. */
    record CompareGtids(InstanceKey server, String channel, InstanceKey source) implements Watch {
        @Override
        public String text() {
            return "-- compare its GTIDs with those of " + source;
        }
    }

    /** Fails unless the servers are still empty, and hold the same definitions. */
    record CompareContents(InstanceKey server, InstanceKey source) implements Checked {
        @Override
        public Optional<String> obstacle(Fleet planned, Fleet current) {
            return new ContentsComparison(current.server(server), current.server(source))
                    .obstacle(Set.of(Kind.COMMON, Kind.VERSIONED, Kind.PLANNED));
        }

        @Override
        public String text() {
            return "-- compare its accounts and system tables with those of " + source;
        }
    }

    /** Fails if the replica has been promoted since the plan was made. */
    record SetReplicaReadOnly(InstanceKey server) implements Checked {
        @Override
        public Optional<String> obstacle(Fleet planned, Fleet current) {
            return current.signOfPromotion(current.server(server))
                    .map(sign -> "it may have been promoted meanwhile: " + sign);
        }

        @Override
        public String text() {
            return "SET GLOBAL read_only = ON";
        }
    }

    /** Fails if another named server is writable. */
    record SetPrimaryWritable(InstanceKey server) implements Checked {
        @Override
        public Optional<String> obstacle(Fleet planned, Fleet current) {
            return current.servers().stream()
                    .filter(other -> other.isWritable() && !other.key().equals(server))
                    .findFirst()
                    .map(other -> other.key() + " is writable, and would be a second primary");
        }

        @Override
        public String text() {
            return "SET GLOBAL read_only = OFF";
        }
    }

    /** Runs only if {@link BinlogReset} admits it on a new reading. */
    record ResetBinaryLogs(InstanceKey server, String text) implements Checked {
        @Override
        public Optional<String> obstacle(Fleet planned, Fleet current) {
            return new BinlogReset(server, planned).checkBeforeErasing(current).map(Refusal::message);
        }
    }

    /** See {@link GtidSwitch}. */
    record SwitchToGtids(InstanceKey server, Channel channel, InstanceKey source, String text)
            implements PreparationStep {}
}
