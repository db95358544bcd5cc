package io.quorate.operations.executor;

import io.quorate.model.ReplicationChannel;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.Step;
import java.time.Duration;
import java.util.Optional;

/** Waits until a replica has executed a GTID set, and gives up early when replication is broken. */
final class ExecutionWait {

    private static final Duration SLICE = Duration.ofSeconds(2);

    /** Consecutive slices without a connection to the source and without anything to apply. */
    private static final int MOST_DISCONNECTED = 3;

    private ExecutionWait() {}

    /** Why the set was not executed; empty when it was. */
    static Optional<String> await(ServerGateway line, Step.AwaitExecuted step) throws ServerException {
        Duration left = step.limit();
        int disconnected = 0;
        while (!line.awaitExecuted(step.set(), left.compareTo(SLICE) < 0 ? left : SLICE)) {
            left = left.minus(SLICE);
            if (left.isNegative() || left.isZero()) {
                return Optional.of("it has not executed the transactions yet");
            }
            ReplicationStatus status = line.readStatus();
            // With several channels it is not known which one delivers the set.
            if (status.channels().size() == 1) {
                ReplicationChannel channel = status.channels().get(0);
                if (!channel.sqlThread().isRunning() && channel.sqlError().isPresent()) {
                    return StepCalls.whyStopped(channel);
                }
                disconnected = isStarved(channel, status) ? disconnected + 1 : 0;
                if (disconnected == MOST_DISCONNECTED) {
                    return Optional.of(
                            "its I/O thread cannot read from " + channel.source() + ": " + channel.ioError());
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isStarved(ReplicationChannel channel, ReplicationStatus status) {
        boolean isApplied = status.executed()
                .flatMap(executed -> channel.retrievedGtids().map(executed::contains))
                .orElseGet(channel::isSqlThreadUpToDate);
        return isApplied && !channel.ioThread().isRunning() && channel.ioError().isPresent();
    }
}
