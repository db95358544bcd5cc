package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Waits until a replica has executed a GTID set or applied its relay logs. Fails early if replication breaks. */
final class ExecutionWait {

    /** The wait is split into slices of this length, and the replica's state is checked after each slice. */
    private static final Duration SLICE = Duration.ofSeconds(2);

    /**
     * The wait fails after this many consecutive slices in which the I/O thread is disconnected with an error and the
     * SQL thread has nothing left to apply.
     */
    private static final int MAX_DISCONNECTED_SLICES = 3;

    private final ServerGateway connection;
    private final Supplier<Optional<String>> reasonToStop;

    /** @param reasonToStop called after each slice of the wait; a non-empty result ends the wait with that reason */
    ExecutionWait(ServerGateway connection, Supplier<Optional<String>> reasonToStop) {
        this.connection = connection;
        this.reasonToStop = reasonToStop;
    }

    /** Waits until the relay logs are applied. Returns why they were not; empty on success. */
    Optional<String> await(Step.AwaitRelayLogsApplied step) throws ServerException {
        Duration remainingTime = step.timeout();
        while (!connection.awaitRelayLogsApplied(step.channel(), CallDeadline.shorter(remainingTime, SLICE))) {
            remainingTime = remainingTime.minus(SLICE);
            if (remainingTime.isNegative() || remainingTime.isZero() || !isApplying(step.channel())) {
                return Optional.of("its relay logs are still not applied");
            }
            Optional<String> reason = reasonToStop.get();
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    private boolean isApplying(String channel) throws ServerException {
        return connection
                .readStatus()
                .channel(channel)
                .filter(replicationChannel -> replicationChannel.sqlThread().isRunning())
                .isPresent();
    }

    /** Waits until the step's GTID set is executed. Returns why it was not; empty on success. */
    Optional<String> await(Step.AwaitExecuted step, LoginRetry.Hook login) throws ServerException {
        Duration remainingTime = step.timeout();
        int disconnectedSlices = 0;
        while (!connection.awaitExecuted(step.set(), CallDeadline.shorter(remainingTime, SLICE))) {
            remainingTime = remainingTime.minus(SLICE);
            if (remainingTime.isNegative() || remainingTime.isZero()) {
                return Optional.of("it has not executed the transactions yet");
            }
            Optional<String> reason = reasonToStop.get();
            if (reason.isPresent()) {
                return reason;
            }
            ReplicationStatus status = connection.readStatus();
            if (login.retryIfDenied(status)) {
                continue;
            }
            // Give up early only with a single channel. With several, a broken channel may not be the channel that
            // delivers the GTID set.
            if (status.channels().size() == 1) {
                ReplicationChannel channel = status.channels().get(0);
                if (!channel.sqlThread().isRunning() && channel.sqlError().isPresent()) {
                    return StepCalls.threadError(channel);
                }
                disconnectedSlices = isDisconnectedAndIdle(channel, status) ? disconnectedSlices + 1 : 0;
                if (disconnectedSlices == MAX_DISCONNECTED_SLICES) {
                    return Optional.of(
                            "its I/O thread cannot read from " + channel.source() + ": " + channel.ioError());
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isDisconnectedAndIdle(ReplicationChannel channel, ReplicationStatus status) {
        boolean isApplied = status.executed()
                .flatMap(executed -> channel.retrievedGtids().map(executed::contains))
                .orElseGet(channel::isSqlThreadUpToDate);
        return isApplied && !channel.ioThread().isRunning() && channel.ioError().isPresent();
    }
}
