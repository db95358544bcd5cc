package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Restarts;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The transactions that a primary had written as of {@code readAt}.
 *
 * @param executed empty without GTIDs
 * @param binlogEnd the end of its binary log; empty if it has none
 * @param isFinal whether the failover had stopped the primary's writes, and no restart can have lost one, so that these include every acknowledged commit
 */
public record LastWrites(
        Optional<GtidSet> executed, Optional<BinlogCoordinates> binlogEnd, Instant readAt, boolean isFinal) {

    /** From the primary's last successful probe; empty if there was none. */
    static Optional<LastWrites> of(Observation lastObservation) {
        return lastObservation
                .instance()
                .flatMap(primary -> lastObservation
                        .lastSeen()
                        .map(probeStartedAt -> of(primary, probeStartedAt.plus(lastObservation.latency()))));
    }

    /** From the probe before the last successful one; empty unless this node has made both. */
    static Optional<LastWrites> beforeLastProbe(Observation lastObservation) {
        return lastObservation
                .continuity()
                .previousPosition()
                .map(position -> new LastWrites(
                        position.executed(),
                        Optional.of(position.binlogEnd()),
                        position.readAt(),
                        /* isFinal= */ false));
    }

    private static LastWrites of(Instance primary, Instant readAt) {
        return new LastWrites(
                primary.executedGtids(), Optional.of(primary.binaryLog().coordinates()), readAt, /* isFinal= */ false);
    }

    /**
     * The writes in a form that can be compared with a replica's progress. Purged transactions are omitted unless a
     * replica uses GTID positioning, because a replica restored from a backup may have them without listing them.
     */
    Optional<ReplicationProgress> progress(Member primary, CandidateSet replicas) {
        if (replicas.areComparedByCoordinates()) {
            return binlogEnd
                    .filter(coordinates -> !coordinates.isEmpty())
                    .map(coordinates -> new ReplicationProgress.BinlogPosition(primary.key(), coordinates));
        }
        return replicas.candidates().stream()
                        .anyMatch(replica -> replica.channel().usesGtid())
                ? executed.map(ReplicationProgress.Transactions::new)
                : unpurgedGtids(primary);
    }

    Optional<ReplicationProgress> unpurgedGtids(Member primary) {
        Optional<GtidSet> purged =
                primary.instance().flatMap(instance -> instance.gtid().purged());
        return executed.map(executedGtids -> purged.map(executedGtids::subtract).orElse(executedGtids))
                .map(ReplicationProgress.Transactions::new);
    }

    /**
     * How the next binary log of a read-only primary begins if a restart loses nothing. Empty if an earlier restart may have lost
     * transactions that a replica holds.
     */
    public Optional<BinlogStart> startAfterIntactRestart(Member primary, List<Member> replicas) {
        Instance server = primary.instance().orElse(null);
        GtidSet gtids = executed.orElse(null);
        if (server == null
                || gtids == null
                || !replicas.stream().allMatch(replica -> holdsNoMoreThan(gtids, replica, primary))) {
            return Optional.empty();
        }
        return binlogEnd
                .filter(end -> !end.isEmpty()
                        && end.file().equals(server.binaryLog().coordinates().file()))
                .map(end -> new BinlogStart(end.nextFile(), gtids));
    }

    private static boolean holdsNoMoreThan(GtidSet gtids, Member replica, Member primary) {
        Instance server = primary.instance().orElseThrow();
        return replica.observation()
                        .lastSeen()
                        .filter(seenAt -> !Restarts.mayHaveStartedAfter(primary.observation(), seenAt))
                        .isPresent()
                && replica.instance()
                        .flatMap(LostTransactions::receivedGtids)
                        .filter(received -> LostTransactions.missingFrom(gtids, server, received)
                                .isEmpty())
                        .isPresent();
    }
}
