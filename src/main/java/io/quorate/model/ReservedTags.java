package io.quorate.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The tags that Quorate sets itself, and what a restore and a request do with each. Three rules hold for every row: a
 * backup contains the tag; a restore never overwrites or removes the stored tag, even with {@code --replace}; and
 * {@code apply} and {@code export} leave the tag alone. {@link ReservedStatuses} is the same table for server statuses.
 */
public final class ReservedTags {

    /** Marks a primary that a node without a quorum has set read-only. */
    public static final String ISOLATION_FENCE = "isolation-fence";

    /** Occurs only in stores up to log format 7, on a failed primary. It proves nothing, and is removed at the rejoin. */
    public static final String LOSSLESS_UNTIL_TAG = "lossless-until";

    /** Marks a replica whose I/O thread Quorate stops and starts. */
    public static final String FORCED_RECONNECT_TAG = "forced-reconnect";

    /** Marks a server to which a proxy could not send connections. The value lists those proxies. */
    public static final String UNREACHED_BY_PROXY_TAG = "unreached-by-proxy";

    /** Marks the target of a takeover that may still replicate from the old primary, which the value names. */
    public static final String REPLACED_SOURCE_TAG = "replaced-source";

    /** Marks a primary that is read-only only because it has restarted. The value, if any, lists GTIDs that it had while writable. */
    public static final String WAS_WRITABLE_TAG = "writable-before-restart";

    /** What a restore does with the backup's tag if the server lacks that tag. */
    public enum OnRestore {
        /** The tag is a doubt about the server's data or a record, and orders no work. */
        ADD,
        /** The server stays unfit for promotion, but the copy is not resumed. */
        ADD_AS_FAILED_COPY,
        /** The leader would act on the tag, although the server may have changed in any way since the backup. */
        DROP
    }

    /** What a request or an import may do with the tag. */
    public enum OnRequest {
        NOTHING,
        REMOVE,
        /** The value identifies a job. The tag may be removed unless that job is still open. */
        REMOVE_AFTER_JOB,
        /** Only the tag shows whether a rewind has undone rows. It stays while the server has the errant GTIDs. */
        REMOVE_AFTER_REWIND,
        SET_OR_REMOVE
    }

    public record Row(String name, OnRestore onRestore, OnRequest onRequest) {}

    private static final List<Row> ROWS = List.of(
            new Row(ReplicationGap.TAG, OnRestore.ADD, OnRequest.SET_OR_REMOVE),
            new Row(DataErrors.TAG, OnRestore.ADD, OnRequest.REMOVE),
            new Row(LostTransactions.REUSED_TAG, OnRestore.ADD, OnRequest.REMOVE),
            new Row("copy-pending", OnRestore.ADD_AS_FAILED_COPY, OnRequest.REMOVE_AFTER_REWIND),
            new Row("last-copy", OnRestore.ADD, OnRequest.NOTHING),
            // Without this record, a failover would not check that the successor has every acknowledged commit.
            new Row(Acknowledgers.TAG, OnRestore.ADD, OnRequest.NOTHING),
            new Row(LostCommits.TAG, OnRestore.ADD, OnRequest.REMOVE),
            new Row(RelaxedSyncing.TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(LostTransactions.INTACT_TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(LOSSLESS_UNTIL_TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(PrimaryRole.TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(WAS_WRITABLE_TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(SemiSyncSettings.PENDING_TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(REPLACED_SOURCE_TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(PendingUndo.TAG, OnRestore.DROP, OnRequest.REMOVE),
            new Row(PendingRestart.TAG, OnRestore.DROP, OnRequest.REMOVE_AFTER_JOB),
            new Row(RepairProgress.TAG, OnRestore.DROP, OnRequest.NOTHING),
            new Row(OriginalNetTimeout.TAG, OnRestore.DROP, OnRequest.NOTHING),
            new Row(FORCED_RECONNECT_TAG, OnRestore.DROP, OnRequest.NOTHING),
            new Row(UNREACHED_BY_PROXY_TAG, OnRestore.DROP, OnRequest.NOTHING),
            new Row(ISOLATION_FENCE, OnRestore.DROP, OnRequest.NOTHING),
            new Row("gtid-kept", OnRestore.DROP, OnRequest.NOTHING));

    private static final Map<String, Row> BY_NAME =
            ROWS.stream().collect(Collectors.toUnmodifiableMap(Row::name, Function.identity()));

    private ReservedTags() {}

    public static List<Row> rows() {
        return ROWS;
    }

    public static Optional<Row> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    public static boolean contains(String name) {
        return BY_NAME.containsKey(name);
    }

    /**
     * The row with this name, ignoring case and surrounding white space. Quorate reads only the exact name, so a tag
     * such as {@code Incomplete-Data} would look like a safeguard and have no effect.
     */
    public static Optional<Row> findSimilar(String name) {
        return ROWS.stream()
                .filter(row -> row.name().equalsIgnoreCase(name.strip()))
                .findFirst();
    }
}
