package io.quorate.control.act.operations.plan;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;

/**
 * Coordinates in a source's binary log. Some coordinates are known only after replication has stopped. Such a position
 * refers to the result of an earlier step of the plan and is resolved during execution.
 */
public sealed interface Position {

    /** A description such as "the end of db1:3306's binary log". */
    String describe();

    /** Coordinates that are known at planning time. */
    record Fixed(BinlogCoordinates coordinates) implements Position {
        @Override
        public String describe() {
            return coordinates.toString();
        }
    }

    /** The replica's executed coordinates in its source's binary log, read by a {@link Step.ReadPositions}. */
    record ExecutedBy(InstanceKey replica, String channel) implements Position {
        @Override
        public String describe() {
            return "the executed position of " + replica;
        }
    }

    /** The end of the server's own binary log, read by a {@link Step.ReadLogEnd}. */
    record EndOfLog(InstanceKey server) implements Position {
        @Override
        public String describe() {
            return "the end of " + server + "'s binary log";
        }
    }

    /** The replica's position in the binary log of a new source, found by a {@link Correlate} step. */
    record CorrelatedWith(InstanceKey replica, InstanceKey source) implements Position {
        @Override
        public String describe() {
            return "the position of " + replica + " in the binary log of " + source;
        }
    }
}
