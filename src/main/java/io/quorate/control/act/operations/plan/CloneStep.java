package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.time.Duration;

/** A step in replacing a server's data with a copy of a donor. */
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
    }

    /** The step that deletes the server's data. */
    sealed interface ReplaceData extends CloneStep, DestructiveStep {

        InstanceKey donor();

        /** Copying terabytes takes hours. */
        @Override
        default Duration timeout() {
            return Duration.ofDays(2);
        }
    }

    /** Runs the {@code CopyProcesses} hooks, and checks that the server then has the donor's transactions. */
    record RunCopyHooks(InstanceKey key, InstanceKey donor) implements ReplaceData {
        @Override
        public String describe() {
            return "DELETE ALL ITS DATA and copy " + donor + " with the CopyProcesses hooks";
        }
    }

    /**
     * Replaces all data of the server with a clone of the donor. Completes when the server has restarted and is
     * read-only. If no supervisor process restarts mysqld after the clone, an operator must start it.
     */
    record CloneInstance(InstanceKey key, InstanceKey donor) implements ReplaceData {
        @Override
        public String describe() {
            return "DELETE ALL ITS DATA, clone " + donor + ", and restart";
        }
    }
}
