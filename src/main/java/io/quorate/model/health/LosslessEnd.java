package io.quorate.model.health;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ReservedTags;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;

/**
 * The record that a failed primary's commits waited for replicas up to its failure. Stored in a tag of that server. A
 * failover that loses nothing then shows that no client saw its remaining transactions succeed.
 *
 * @param binlogFile the last file that the primary was seen to write
 * @param successorsGtids what the successor had at its promotion; empty until the failover has shown that these include
 *     every acknowledged commit
 */
public record LosslessEnd(String binlogFile, Optional<GtidSet> successorsGtids) {

    public static final String TAG = ReservedTags.LOSSLESS_UNTIL;

    private static final String SEPARATOR = ";";

    public static Optional<LosslessEnd> of(Member formerPrimary) {
        return Optional.ofNullable(formerPrimary.annotations().tags().get(TAG)).map(LosslessEnd::parse);
    }

    public static LosslessEnd parse(String tag) {
        String[] parts = tag.split(SEPARATOR, 2);
        return new LosslessEnd(parts[0], parts.length < 2 ? Optional.empty() : GtidSet.tryParse(parts[1]));
    }

    public String toTag() {
        return binlogFile
                + successorsGtids.map(gtids -> SEPARATOR + gtids.toLine()).orElse("");
    }

    /**
     * Whether no client saw these errant transactions of a returned primary succeed.
     *
     * @param primary the cluster's current primary, or one of its replicas
     * @param start the start of one of the returned primary's binary log files. Only the one after {@link #binlogFile} is proof
     */
    public static boolean provesUnacknowledged(
            Member formerPrimary, GtidSet errant, Instance primary, Optional<BinlogStart> start) {
        return !LostTransactions.isTaggedWithReusedGtids(formerPrimary)
                && of(formerPrimary)
                        .flatMap(end -> formerPrimary
                                .instance()
                                .filter(returned -> end.covers(errant, returned, start) && end.hasNoLossOn(primary)))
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
     * Whether commits waited for replicas when the returned server wrote these transactions. Each start begins a new file, so a
     * later file than the next one leaves room for a time in which the server took writes without semi-sync.
     */
    private boolean covers(GtidSet transactions, Instance returned, Optional<BinlogStart> fileStart) {
        return continuesOn(returned)
                || fileStart
                        .filter(start -> isFollowedBy(start.file()))
                        .filter(start -> start.previousGtids().getClass() == transactions.getClass()
                                && start.previousGtids().contains(transactions))
                        .isPresent();
    }

    /** Whether the server has not restarted since its failure, and its commits still wait for replicas. */
    public boolean continuesOn(Instance returned) {
        return isWrittenBy(returned) && SemiSyncVerdict.of(returned).guaranteedCount() > 0;
    }

    /** Whether the server has given up semi-sync without a restart, so that clients may have seen commits succeed. */
    public boolean isRefutedBy(Instance returned) {
        return isWrittenBy(returned) && !continuesOn(returned);
    }

    private boolean isWrittenBy(Instance server) {
        return server.binaryLog().coordinates().file().equals(binlogFile);
    }

    /** Whether the server's first start after its failure has begun this file. */
    public boolean isFollowedBy(String file) {
        return !file.isEmpty() && fileNumber(file) == fileNumber(binlogFile) + 1;
    }

    private static long fileNumber(String file) {
        return BinlogCoordinates.binary(file, 0).fileNumber();
    }
}
