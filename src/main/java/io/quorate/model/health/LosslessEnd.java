package io.quorate.model.health;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReservedTags;
import io.quorate.model.Restarts;
import io.quorate.model.TagFields;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The record that a failed primary's commits waited for replicas up to its failure. Stored in a tag of that server. A
 * failover that loses nothing then shows that no client saw its remaining transactions succeed.
 *
 * @param binlogFile the last file that the primary was seen to write
 * @param probedAt when its last successful probe began
 * @param replicatedUpTo how far a replica had applied its binary log. Errant transactions can only follow that position
 * @param successorsGtids what the successor had at its promotion; empty until the failover has shown that these include
 *     every acknowledged commit
 * @param releasedGtids the primary's GTID set after a fence, if only fences have ended commits that the successor lacks
 * @param needsRelease whether a probe has found errant transactions before any restart, so that a later restart proves nothing
 */
public record LosslessEnd(
        String binlogFile,
        Instant probedAt,
        Optional<BinlogCoordinates> replicatedUpTo,
        Optional<GtidSet> successorsGtids,
        Optional<GtidSet> releasedGtids,
        boolean needsRelease) {

    public static final String TAG = ReservedTags.LOSSLESS_UNTIL;

    public static Optional<LosslessEnd> of(Member formerPrimary) {
        return Optional.ofNullable(formerPrimary.annotations().tags().get(TAG)).flatMap(LosslessEnd::parse);
    }

    /** Empty for a value that {@link #toTag} did not write. */
    public static Optional<LosslessEnd> parse(String tag) {
        Map<String, String> fields = TagFields.parse(tag);
        try {
            return Optional.of(new LosslessEnd(
                    fields.getOrDefault("file", ""),
                    Instant.parse(fields.getOrDefault("probed", "")),
                    Optional.ofNullable(fields.get("replicatedFile"))
                            .map(file -> BinlogCoordinates.binary(
                                    file, Long.parseLong(fields.getOrDefault("replicatedPosition", "")))),
                    Optional.ofNullable(fields.get("gtids")).flatMap(GtidSet::tryParse),
                    Optional.ofNullable(fields.get("released")).flatMap(GtidSet::tryParse),
                    Boolean.parseBoolean(fields.get("needsRelease"))));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /** The value of the tag. It is stored, so fields may be added but not changed. */
    public String toTag() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", binlogFile);
        fields.put("probed", probedAt);
        replicatedUpTo.ifPresent(coordinates -> {
            fields.put("replicatedFile", coordinates.file());
            fields.put("replicatedPosition", coordinates.position());
        });
        successorsGtids.ifPresent(gtids -> fields.put("gtids", gtids.toLine()));
        releasedGtids.ifPresent(gtids -> fields.put("released", gtids.toLine()));
        fields.put("needsRelease", needsRelease);
        return TagFields.format(fields);
    }

    /**
     * Adds the commits that a fence has released without a client. Adds nothing if another errant transaction had committed before,
     * as after an operator has disabled semi-sync, or after {@code KILL QUERY} on MariaDB.
     */
    public LosslessEnd withRelease(GtidSet committedBefore, GtidSet after) {
        return isAccountedFor(committedBefore) && !isAccountedFor(after)
                ? new LosslessEnd(
                        binlogFile, probedAt, replicatedUpTo, successorsGtids, Optional.of(after), needsRelease)
                : this;
    }

    public LosslessEnd needingRelease() {
        return new LosslessEnd(
                binlogFile, probedAt, replicatedUpTo, successorsGtids, releasedGtids, /* needsRelease= */ true);
    }

    private boolean isAccountedFor(GtidSet transactions) {
        return Stream.of(successorsGtids, releasedGtids)
                .flatMap(Optional::stream)
                .anyMatch(known -> known.contains(transactions));
    }

    /**
     * Whether no client saw these errant transactions of a returned primary succeed.
     *
     * @param primary the cluster's current primary, or one of its replicas
     * @param firstStart the binary log file that the server began at its first start after the failure, if that is known
     */
    public static boolean provesUnacknowledged(
            Member formerPrimary, GtidSet errant, Instance primary, Optional<BinlogStart> firstStart) {
        return !LostTransactions.isTaggedWithReusedGtids(formerPrimary)
                && of(formerPrimary)
                        .filter(end ->
                                end.covers(errant, formerPrimary.observation(), firstStart) && end.hasNoLossOn(primary))
                        .isPresent();
    }

    /** Whether the current primary has every commit that the failed one has acknowledged. */
    public boolean hasNoLossOn(Instance primary) {
        return successorsGtids
                .flatMap(required -> primary.gtid().executed().map(held -> UnreplicatedTransactions.of(required, held)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    /**
     * Whether these transactions waited for replicas until a fence released them, or until the server stopped. After a restart, it
     * may have taken writes without semi-sync.
     */
    private boolean covers(GtidSet transactions, Observation returned, Optional<BinlogStart> firstStart) {
        boolean wereReleased = includes(releasedGtids, transactions);
        return hasKeptRunning(returned)
                ? wereReleased
                : (wereReleased || !needsRelease) && includes(firstStart.map(BinlogStart::previousGtids), transactions);
    }

    private static boolean includes(Optional<GtidSet> set, GtidSet transactions) {
        return set.filter(gtids -> gtids.getClass() == transactions.getClass() && gtids.contains(transactions))
                .isPresent();
    }

    /** Whether the server has not restarted since its failure, and its commits still wait for replicas. */
    public boolean continuesOn(Observation returned) {
        return hasKeptRunning(returned) && isSemiSyncOn(returned);
    }

    /** Whether the server has given up semi-sync without a restart, so that clients may have seen commits succeed. */
    public boolean isRefutedBy(Observation returned) {
        return hasKeptRunning(returned) && !isSemiSyncOn(returned);
    }

    /** Whether the server has not restarted, and has errant transactions that no recorded fence has released. */
    public boolean hasUnexplainedCommits(Observation returned) {
        return successorsGtids.isPresent()
                && hasKeptRunning(returned)
                && returned.instance()
                        .flatMap(server -> server.gtid().executed())
                        .filter(executed -> !isAccountedFor(executed))
                        .isPresent();
    }

    private static boolean isSemiSyncOn(Observation returned) {
        return returned.instance()
                .filter(server -> SemiSyncVerdict.of(server).guaranteedCount() > 0)
                .isPresent();
    }

    /** Each start begins a new file, but so does a rotation. */
    private boolean hasKeptRunning(Observation returned) {
        return returned.instance()
                .filter(server -> server.binaryLog().coordinates().file().equals(binlogFile)
                        || (returned.lastSeen().isPresent() && !Restarts.mayHaveStartedAfter(returned, probedAt)))
                .isPresent();
    }

    /** Whether this is the next file after {@link #binlogFile}, which leaves no room for a second restart. */
    public boolean isFollowedBy(String file) {
        return !file.isEmpty() && fileNumber(file) == fileNumber(binlogFile) + 1;
    }

    private static long fileNumber(String file) {
        return BinlogCoordinates.binary(file, 0).fileNumber();
    }
}
