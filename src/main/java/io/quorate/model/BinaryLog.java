package io.quorate.model;

/**
 * A server's binary log settings and position.
 *
 * @param isEnabled {@code log_bin}; false also if the server has closed its binary log after an error
 * @param logsReplicaUpdates {@code log_replica_updates}
 * @param format {@code binlog_format}: ROW, MIXED or STATEMENT (INHERIT on binlog servers)
 * @param rowImage {@code binlog_row_image}; empty if the server lacks the variable
 * @param coordinates the end of the binary log; {@link BinlogCoordinates#NONE} if binary logging is off
 * @param filter the {@code binlog-do-db} and {@code binlog-ignore-db} options; empty if every schema is logged
 */
public record BinaryLog(
        boolean isEnabled,
        boolean logsReplicaUpdates,
        String format,
        String rowImage,
        BinlogCoordinates coordinates,
        String filter,
        BinlogReaders readers) {

    public static final BinaryLog DISABLED = new BinaryLog(false, false, "", "", BinlogCoordinates.NONE);

    /** Creates the settings of a binary log that only replicas read. */
    public BinaryLog(
            boolean isEnabled,
            boolean logsReplicaUpdates,
            String format,
            String rowImage,
            BinlogCoordinates coordinates,
            String filter) {
        this(isEnabled, logsReplicaUpdates, format, rowImage, coordinates, filter, BinlogReaders.NONE);
    }

    /** Creates the settings of a binary log that has no schema filter. */
    public BinaryLog(
            boolean isEnabled,
            boolean logsReplicaUpdates,
            String format,
            String rowImage,
            BinlogCoordinates coordinates) {
        this(isEnabled, logsReplicaUpdates, format, rowImage, coordinates, "");
    }

    /** Whether the server writes replicated transactions to its binary log, and so can be an intermediate source. */
    public boolean canBeIntermediateSource() {
        return isEnabled && logsReplicaUpdates;
    }

    /** 0 for STATEMENT, 1 for MIXED, 2 for ROW. A server that logs as STATEMENT cannot apply row events. */
    public int formatRank() {
        return switch (format) {
            case "STATEMENT" -> 0;
            case "MIXED" -> 1;
            default -> 2;
        };
    }
}
