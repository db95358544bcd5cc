package io.quorate.operations.plan;

import io.quorate.model.InstanceKey;
import java.time.Duration;

/** A step in using the clone plugin to replace a server's data. */
public sealed interface CloneStep extends Step {

    /**
     * Installs the clone plugin on the donor if necessary, and checks that the account has the privilege to clone from
     * it. The operation does not lock the donor, because the donor may be the primary and the lock would prevent its
     * failover.
     */
    record PrepareCloneDonor(InstanceKey key, InstanceKey donor) implements CloneStep {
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
     * read-only. If no supervisor process restarts mysqld after the clone, an operator must start it.
     */
    record CloneInstance(InstanceKey key, InstanceKey donor) implements CloneStep {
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
