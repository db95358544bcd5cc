package io.quorate.consensus.statemachine.tags;

import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.GtidsOff;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecordEntry.RetainedGtids;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecordEntry.UnreachedByProxy;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.RelaxedSyncing;
import io.quorate.model.RepairProgress;
import io.quorate.model.ServerRecord;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.intent.WritesToRestore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The tag of each {@link RecordEntry}, and what a restore and a request do with that entry. Three rules hold for every row: a
 * backup contains the entry; a restore never overwrites or removes the stored entry, even with {@code --replace}; and
 * {@code apply} and {@code export} leave it alone. {@link ReservedStatuses} is the same table for server statuses.
 */
public final class ReservedTags {

    /** Occurs in stores up to log format 7. It proves nothing, so the migration and a restore drop it. */
    public static final String OBSOLETE = "lossless-until";

    /** What a restore does with the backup's entry if the server lacks one. */
    public enum OnRestore {
        /** The entry is a doubt about the server's data or a record, and orders no work. */
        ADD,
        /** The server stays unfit for promotion, but the copy is not resumed. */
        ADD_AS_FAILED_COPY,
        /** The leader would act on the entry, although the server may have changed in any way since the backup. */
        DROP
    }

    /** What a request or an import may do with the tag. */
    public enum OnRequest {
        NOTHING,
        REMOVE,
        /** The entry names a job. It may be removed unless that job is still open. */
        REMOVE_AFTER_JOB,
        /** Only the entry shows whether a rewind has undone rows. It stays while the server has the errant GTIDs. */
        REMOVE_AFTER_REWIND,
        SET_OR_REMOVE
    }

    /** @param name also the stored name of the entry's type */
    public record Row(String name, Class<? extends RecordEntry> type, OnRestore onRestore, OnRequest onRequest) {}

    private static final List<Row> ROWS = List.of(
            new Row(IncompleteData.TAG, IncompleteData.class, OnRestore.ADD, OnRequest.SET_OR_REMOVE),
            new Row(DataError.TAG, DataError.class, OnRestore.ADD, OnRequest.REMOVE),
            new Row(ReusedGtids.TAG, ReusedGtids.class, OnRestore.ADD, OnRequest.REMOVE),
            new Row(PendingCopy.TAG, PendingCopy.class, OnRestore.ADD_AS_FAILED_COPY, OnRequest.REMOVE_AFTER_REWIND),
            new Row("last-copy", LastCopy.class, OnRestore.ADD, OnRequest.NOTHING),
            // Without this entry, a failover would not check that the successor has every acknowledged commit.
            new Row(Acknowledgers.TAG, Acknowledgers.class, OnRestore.ADD, OnRequest.NOTHING),
            new Row(LostCommits.TAG, LostCommits.class, OnRestore.ADD, OnRequest.REMOVE),
            new Row(RelaxedSyncing.TAG, RelaxedSyncing.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row(ClearedSuperReadOnly.TAG, ClearedSuperReadOnly.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row(GtidsOff.TAG, GtidsOff.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row(UncomparedGtids.TAG, UncomparedGtids.class, OnRestore.ADD, OnRequest.REMOVE),
            new Row("intact-restart", IntactRestart.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row(PrimaryRole.TAG, PrimaryRole.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row("writable-before-restart", WritableBeforeRestart.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row(PendingSemiSync.TAG, PendingSemiSync.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row("replaced-source", ReplacedSource.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row(WritesToRestore.TAG, WritesToRestore.class, OnRestore.DROP, OnRequest.REMOVE),
            new Row("restart-pending", PendingRestart.class, OnRestore.DROP, OnRequest.REMOVE_AFTER_JOB),
            new Row(RepairProgress.TAG, RepairProgress.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row(OriginalNetTimeout.TAG, OriginalNetTimeout.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row(ReconnectIntent.TAG, ReconnectIntent.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row("unreached-by-proxy", UnreachedByProxy.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row(IsolationFence.TAG, IsolationFence.class, OnRestore.DROP, OnRequest.NOTHING),
            new Row("gtid-kept", RetainedGtids.class, OnRestore.DROP, OnRequest.NOTHING));

    private static final Map<String, Row> BY_NAME =
            ROWS.stream().collect(Collectors.toUnmodifiableMap(Row::name, Function.identity()));

    private static final Map<Class<?>, Row> BY_TYPE =
            ROWS.stream().collect(Collectors.toUnmodifiableMap(Row::type, Function.identity()));

    private ReservedTags() {}

    public static List<Row> rows() {
        return ROWS;
    }

    public static Optional<Row> find(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    public static Row of(Class<? extends RecordEntry> type) {
        return Objects.requireNonNull(BY_TYPE.get(type));
    }

    public static boolean contains(String name) {
        return BY_NAME.containsKey(name) || name.equals(OBSOLETE);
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

    /** All tags of a server, as the API shows them. */
    public static SortedMap<String, String> view(Annotations server) {
        return view(server.tagTexts(), server.record());
    }

    /** A stored text takes precedence, because the entry of that name was read from it. */
    public static SortedMap<String, String> view(SortedMap<String, String> storedTags, ServerRecord record) {
        if (record.entries().isEmpty()) {
            return storedTags;
        }
        SortedMap<String, String> tags = new TreeMap<>(storedTags);
        record.entries()
                .forEach(entry -> tags.computeIfAbsent(of(entry.getClass()).name(), _ -> TagText.format(entry)));
        return Collections.unmodifiableSortedMap(tags);
    }

    /** Adds the entries that are still stored as text. */
    public static ServerRecord addTo(ServerRecord record, InstanceKey server, Map<String, String> storedTags) {
        ServerRecord complete = record;
        for (Map.Entry<String, String> tag : storedTags.entrySet()) {
            complete = TagText.parse(tag.getKey(), tag.getValue())
                    .or(() -> TagText.standIn(server, tag.getKey(), tag.getValue()))
                    .map(complete::with)
                    .orElse(complete);
        }
        return complete;
    }
}
