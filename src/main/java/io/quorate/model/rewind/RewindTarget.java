package io.quorate.model.rewind;

import io.quorate.model.gtid.GtidSet;

/**
 * The GTID state that a rewind gives its server.
 *
 * @param gtids the transactions that stay; never empty
 * @param resetFileNumber the number of the first binary log file after the reset. It tells the reset server from an empty
 *     installation, which also has no GTIDs
 * @param keylessBalance a sum of how often the changed rows of the tables without a key occurred before the undo. Only that
 *     number tells a further attempt whether one of several equal rows has been undone
 */
public record RewindTarget(GtidSet gtids, long resetFileNumber, long keylessBalance) {

    public RewindTarget(GtidSet gtids, long resetFileNumber) {
        this(gtids, resetFileNumber, 0);
    }
}
