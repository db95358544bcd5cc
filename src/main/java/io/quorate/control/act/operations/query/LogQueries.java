package io.quorate.control.act.operations.query;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.EquivalentCoordinates;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Read-only queries for single events in binary and relay logs. They take no locks, may be called from any thread and
 * must not block. Failures are returned as refusals, not as exceptions.
 */
public interface LogQueries {

    /**
     * A log event.
     *
     * @param next the start of the following event; empty if there is none or it was not read
     */
    record Entry(BinlogCoordinates coordinates, String text, Optional<BinlogCoordinates> next) {}

    /** Returns the last Pseudo-GTID entry. Searches the binary logs first, then the applied relay logs. */
    CompletionStage<Checked<Entry>> lastPseudoGtid(InstanceKey key);

    /** The newest event in a server's binary log with exactly this text. */
    CompletionStage<Checked<Entry>> findEventByText(InstanceKey key, String text);

    /** Returns the last relay log event that the replica has applied. */
    CompletionStage<Checked<Entry>> lastExecutedEvent(InstanceKey key);

    /**
     * Translates binlog coordinates of one server to those of another by Pseudo-GTID.
     *
     * @param coordinates coordinates on the first server; if empty, the end of its binary log is used
     */
    CompletionStage<Checked<BinlogCoordinates>> correlate(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> coordinates);

    /**
     * Locates an event in the relay logs of two replicas of the same source. Returns its start on the first replica,
     * its start on the other replica, and the start of the other replica's next event.
     *
     * @param coordinates coordinates in the first replica's relay logs; if empty, its executed position is used
     */
    CompletionStage<Checked<List<BinlogCoordinates>>> correlateRelayLogs(
            InstanceKey key, InstanceKey other, Optional<BinlogCoordinates> coordinates);

    /** Returns the equivalent coordinates on other servers that this node recorded during earlier moves. */
    List<EquivalentCoordinates.ServerCoordinates> equivalentCoordinates(
            InstanceKey server, BinlogCoordinates coordinates);
}
