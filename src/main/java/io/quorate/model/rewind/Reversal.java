package io.quorate.model.rewind;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import java.util.List;

/**
 * The errant transactions of a server, which have passed every check that needs no change.
 *
 * @param executed the server's GTID set when it was checked
 * @param start at or before the first errant transaction
 * @param target the server's GTID state after the rewind
 * @param tables the net effect of the rewind, by table
 * @param isUndone whether the rows have their earlier values already, as after an interrupted rewind
 */
public record Reversal(
        GtidSet executed, BinlogCoordinates start, RewindTarget target, List<TableEffect> tables, boolean isUndone)
        implements Reversibility {

    /** The most row changes that a rewind undoes. */
    public static final int MAX_ROW_CHANGES = 20_000;

    /** The largest total size of the errant transactions' events. */
    public static final int MAX_MEBIBYTES = 16;

    /** The most rows of a table without a key. Every search reads the whole table. */
    public static final long MAX_ROWS_WITHOUT_KEY = 10_000_000;

    public boolean hasRowsToUndo() {
        return !isUndone && tables.stream().anyMatch(table -> table.deleted + table.restored + table.changedBack > 0);
    }

    public Reversal withTarget(RewindTarget newTarget) {
        return new Reversal(executed, start, newTarget, tables, isUndone);
    }

    /** @param samples describe the first rows. They quote user data, and must not be logged */
    public record TableEffect(String name, int deleted, int restored, int changedBack, List<String> samples) {

        public int rowCount() {
            return deleted + restored + changedBack;
        }
    }
}
