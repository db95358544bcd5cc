package io.quorate.prepare;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;

/** One action on one server. */
sealed interface Step {

    InstanceKey server();

    /** An SQL statement or comment, without any password. */
    String text();

    /** @param sql differs from the text only if it contains a password */
    record Statement(InstanceKey server, String text, Secret sql) implements Step {
        Statement(InstanceKey server, String sql) {
            this(server, sql, Secret.of(sql));
        }
    }

    record AwaitGtidTransactions(InstanceKey server) implements Step {
        @Override
        public String text() {
            return "-- wait until no transaction without a GTID is running";
        }
    }

    /** Waits until the channel is connected, and has applied what the source had logged when the wait began. */
    record AwaitSource(InstanceKey server, String channel, InstanceKey source) implements Step {
        @Override
        public String text() {
            return "-- wait until it has caught up with " + source;
        }
    }
}
