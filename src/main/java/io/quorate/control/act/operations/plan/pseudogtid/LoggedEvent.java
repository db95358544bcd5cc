package io.quorate.control.act.operations.plan.pseudogtid;

import io.quorate.model.BinlogCoordinates;

/**
 * One event of a binary or relay log, as {@code SHOW BINLOG EVENTS} prints it.
 *
 * @param coordinates the start of the event in the log that it was read from
 * @param serverId the ID of the originating server, which replicas preserve
 * @param text the {@code Info} column
 * @param endPosition {@code End_log_pos}, which in a relay log refers to the source's binary log; 0 if not reported
 */
public record LoggedEvent(BinlogCoordinates coordinates, String type, long serverId, String text, long endPosition) {

    /** For example, {@code bin.000003:120 Query of server 7}. Omits the text, because a statement can quote rows. */
    @Override
    public String toString() {
        return coordinates + " " + type + " of server " + serverId;
    }
}
