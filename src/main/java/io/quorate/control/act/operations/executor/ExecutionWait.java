package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import java.time.Duration;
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
    private final Supplier<Verdict> mayWait;

    /** @param mayWait asked after each slice of the wait */
    ExecutionWait(ServerGateway connection, Supplier<Verdict> mayWait) {
        this.connection = connection;
        this.mayWait = mayWait;
    }

    void await(Step.AwaitRelayLogsApplied step) throws ServerException, StepFailure {
        Duration remainingTime = step.timeout();
        while (!connection.awaitRelayLogsApplied(step.channel(), CallDeadline.shorter(remainingTime, SLICE))) {
            remainingTime = remainingTime.minus(SLICE);
            if (remainingTime.isNegative() || remainingTime.isZero() || !isApplying(step.channel())) {
                throw new StepFailure("its relay logs are still not applied");
            }
            StepFailure.require(mayWait.get());
        }
    }

    private boolean isApplying(String channel) throws ServerException {
        return connection
                .readStatus()
                .channel(channel)
                .filter(replicationChannel -> replicationChannel.sqlThread().isRunning())
                .isPresent();
    }

    void await(Step.AwaitExecuted step, LoginRetry.Hook login) throws ServerException, StepFailure {
        Duration remainingTime = step.timeout();
        int disconnectedSlices = 0;
        while (!connection.awaitExecuted(step.set(), CallDeadline.shorter(remainingTime, SLICE))) {
            remainingTime = remainingTime.minus(SLICE);
            if (remainingTime.isNegative() || remainingTime.isZero()) {
                throw new StepFailure("it has not executed the transactions yet");
            }
            StepFailure.require(mayWait.get());
            ReplicationStatus status = connection.readStatus();
            if (login.retryIfDenied(status)) {
                continue;
            }
            // Give up early only with a single channel. With several, a broken channel may not be the channel that
            // delivers the GTID set.
            if (status.channels().size() == 1) {
                ReplicationChannel channel = status.channels().get(0);
                if (!channel.sqlThread().isRunning() && channel.sqlError().isPresent()) {
                    StepCalls.requireNoThreadError(channel);
                }
                disconnectedSlices = isDisconnectedAndIdle(channel, status) ? disconnectedSlices + 1 : 0;
                if (disconnectedSlices == MAX_DISCONNECTED_SLICES) {
                    throw new StepFailure(
                            "its I/O thread cannot read from " + channel.source() + ": " + channel.ioError());
                }
            }
        }
    }

    private static boolean isDisconnectedAndIdle(ReplicationChannel channel, ReplicationStatus status) {
        boolean isApplied = status.executed()
                .flatMap(executed -> channel.retrievedGtids().map(executed::contains))
                .orElseGet(channel::isSqlThreadUpToDate);
        return isApplied && !channel.ioThread().isRunning() && channel.ioError().isPresent();
    }
}
