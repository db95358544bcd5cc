package io.quorate.adapters.mysql;

import io.quorate.model.BinlogCoordinates;

/**
 * One event of a binary or relay log as {@code SHOW BINLOG EVENTS} prints it.
 *
 * @param coordinates the start of the event in the file it was read from
 * @param type such as {@code Query} or {@code Gtid}; type names differ between flavors
 * @param serverId the ID of the originating server
 * @param endLogPos {@code End_log_pos}. Unsuitable for paging: in a relay log it refers to the source's binary log, and
 *     MariaDB reports 0 for some events inside transactions. Use the next event's coordinates instead
 * @param text the {@code Info} column; its format differs between versions
 */
public record BinlogEvent(BinlogCoordinates coordinates, String type, long serverId, long endLogPos, String text) {}
