package io.quorate.control.act.jobs.plan.rolling;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;

/** Decides whether a restarted replica has caught up. */
public final class RestartCatchUp {

    private RestartCatchUp() {}

    /**
     * A lag of zero proves nothing right after a restart, because the I/O thread may have fetched nothing yet. So the
     * replica must also have executed what its source had. A delayed replica only needs to be within its delay.
     *
     * @param source an earlier probe of the replica's source, taken after the restart
     */
    public static boolean isComplete(Instance replica, Instance source, Duration reasonableLag) {
        Duration limit = reasonableLag.plus(replica.configuredDelay());
        return replica.isReplicating()
                && replica.lag().fold(lag -> lag.compareTo(limit) <= 0, () -> false)
                && (!replica.configuredDelay().isZero() || hasExecuted(replica, source));
    }

    private static boolean hasExecuted(Instance replica, Instance source) {
        ReplicationChannel channel = replica.channel().orElseThrow();
        BinlogCoordinates end = source.binaryLog().coordinates();
        boolean hasReachedEnd = !end.isEmpty()
                && (channel.executedCoordinates().equals(end)
                        || channel.executedCoordinates().isAfter(end));
        return hasReachedEnd
                || (channel.usesGtid()
                        && source.executedGtids()
                                .flatMap(wanted -> replica.executedGtids().filter(has -> has.contains(wanted)))
                                .isPresent());
    }
}
