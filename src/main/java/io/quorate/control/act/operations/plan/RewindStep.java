package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.rewind.RewindTarget;
import java.time.Duration;

/** A step in removing a server's errant transactions without a copy. */
public sealed interface RewindStep extends Step {

    /** Undoes the rows, resets the binary logs, and gives the server its GTID set without the errant transactions. */
    record UndoErrant(InstanceKey key) implements RewindStep, DestructiveStep {
        @Override
        public String describe() {
            return "UNDO its errant transactions, DELETE ALL ITS BINARY LOGS, and keep its other GTIDs";
        }

        /** Allows for the largest rewind across a slow network. */
        @Override
        public Duration timeout() {
            return Duration.ofMinutes(10);
        }
    }

    /** Finishes an {@link UndoErrant} that was interrupted after the reset. Deletes nothing. */
    record RestoreGtids(InstanceKey key, RewindTarget target) implements RewindStep {
        @Override
        public String describe() {
            return "set its GTID set to " + target.gtids().toLine();
        }
    }
}
