package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;

/** A step of storing the configured replication password in a channel. No step holds the password. */
public sealed interface PasswordStep extends Step {

    /**
     * Checks the configured account, and records that Quorate is about to stop the I/O thread. A failover or the next
     * leader then starts the thread again, if the operation cannot.
     */
    record Begin(InstanceKey key, String channel, InstanceKey source) implements PasswordStep {
        @Override
        public String describe() {
            return "check the configured replication account on " + source;
        }
    }

    /**
     * Stores the password. The I/O thread must be stopped, and the SQL thread running.
     *
     * @param restartsSqlThread true on MariaDB, where the step fails unless the relay logs are applied
     */
    record Store(InstanceKey key, String channel, boolean restartsSqlThread) implements PasswordStep {
        @Override
        public String describe() {
            return "store the configured replication password";
        }
    }

    /** Removes the record of {@link Begin}. */
    record End(InstanceKey key) implements PasswordStep {
        @Override
        public String describe() {
            return "record that the I/O thread has been restarted";
        }
    }
}
