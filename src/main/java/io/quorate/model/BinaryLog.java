package io.quorate.model;

/**
 * A server's own binary log.
 *
 * @param isEnabled {@code log_bin}
 * @param logsReplicaUpdates {@code log_replica_updates}: whether what it replicates is logged again for its replicas
 * @param format {@code binlog_format}: ROW, MIXED or STATEMENT (INHERIT on binlog servers)
 * @param rowImage {@code binlog_row_image}; empty when the server has none
 * @param coordinates where the next event goes; {@link BinlogCoordinates#NONE} without a log
 * @param filter the {@code binlog-do-db} and {@code binlog-ignore-db} options; empty when it logs every schema
 */
public record BinaryLog(
        boolean isEnabled,
        boolean logsReplicaUpdates,
        String format,
        String rowImage,
        BinlogCoordinates coordinates,
        String filter) {

    public static final BinaryLog DISABLED = new BinaryLog(false, false, "", "", BinlogCoordinates.NONE);

    /** Without a filter. */
    public BinaryLog(
            boolean isEnabled,
            boolean logsReplicaUpdates,
            String format,
            String rowImage,
            BinlogCoordinates coordinates) {
        this(isEnabled, logsReplicaUpdates, format, rowImage, coordinates, "");
    }

    /** Whether a replica of this server could itself have replicas. */
    public boolean canFeedReplicas() {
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
