package io.quorate.model.rewind;

import io.quorate.model.gtid.GtidSet;

/**
 * The GTID state that a rewind gives its server.
 *
 * @param gtids the transactions that stay; never empty
 * @param resetFileNumber the number of the first binary log file after the reset. It tells the reset server from an empty
 *     installation, which also has no GTIDs
 */
public record RewindTarget(GtidSet gtids, long resetFileNumber) {}
