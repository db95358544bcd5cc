package io.quorate.recovery.plan.failover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Optional;

/**
 * The transactions that a primary had written as of {@code readAt}. If the primary was already read-only at that
 * time, they include every commit that it acknowledged.
 *
 * @param executed empty without GTIDs
 * @param binlogEnd the end of its binary log; empty if it has none
 */
public record LastWrites(Optional<GtidSet> executed, Optional<BinlogCoordinates> binlogEnd, Instant readAt) {

    /** From the primary's last successful probe; empty if there was none. */
    static Optional<LastWrites> of(Observation lastObservation) {
        return lastObservation
                .instance()
                .flatMap(primary -> lastObservation
                        .lastSeen()
                        .map(probeStartedAt -> of(primary, probeStartedAt.plus(lastObservation.latency()))));
    }

    private static LastWrites of(Instance primary, Instant readAt) {
        return new LastWrites(
                primary.gtid().executed(), Optional.of(primary.binaryLog().coordinates()), readAt);
    }

    /**
     * The writes in a form that can be compared with a replica's progress. Purged transactions are omitted: replicas
     * received them long ago or never will, and a replica restored from a backup may not list them.
     */
    Optional<ReplicationProgress> progress(Member primary, boolean byCoordinates) {
        if (byCoordinates) {
            return binlogEnd
                    .filter(coordinates -> !coordinates.isEmpty())
                    .map(coordinates -> new ReplicationProgress.BinlogPosition(primary.key(), coordinates));
        }
        Optional<GtidSet> purged =
                primary.instance().flatMap(instance -> instance.gtid().purged());
        return executed.map(executedGtids -> purged.map(executedGtids::subtract).orElse(executedGtids))
                .map(ReplicationProgress.Transactions::new);
    }
}
