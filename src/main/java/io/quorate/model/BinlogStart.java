package io.quorate.model;

import io.quorate.model.gtid.GtidSet;

/**
 * The beginning of the binary log file that a server was writing when the probe first connected to it. A server opens a
 * new file when it starts, so shortly after a restart this shows which transactions survived. If the log has been rotated
 * since, the set also holds newer transactions; it never holds fewer than the server started with.
 *
 * @param previous {@code Previous_gtids} of the file; {@code Gtid_list} on MariaDB
 */
public record BinlogStart(String file, GtidSet previous) {}
