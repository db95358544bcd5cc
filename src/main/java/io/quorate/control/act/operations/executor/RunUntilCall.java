package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs a stopped replica up to given coordinates in its source's binary log. */
final class RunUntilCall {

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    private final ServerWriter connection;
    private final Tasks tasks;
    private final Supplier<Optional<String>> reasonToStop;

    RunUntilCall(ServerWriter connection, Tasks tasks, Supplier<Optional<String>> reasonToStop) {
        this.reasonToStop = reasonToStop;
        this.connection = connection;
        this.tasks = tasks;
    }

    /**
     * Returns why the replica did not reach the coordinates; empty if it did.
     *
     * <p>When it returns a reason, both replication threads have been stopped. However, if {@code reasonToStop} ends
     * the wait and the SQL thread has made no progress for {@code STALL_TIMEOUT}, only the I/O thread is stopped.
     */
    Optional<String> run(Step.RunUntil step, BinlogCoordinates targetCoordinates, LoginRetry.Hook login)
            throws ServerException {
        if (hasReached(readExecutedCoordinates(step), targetCoordinates)) {
            return Optional.empty();
        }
        Deadline deadline = tasks.deadline(step.timeout());
        connection.startUntil(step.channel(), targetCoordinates);
        Optional<BinlogCoordinates> lastCoordinates = Optional.empty();
        Deadline stallDeadline = tasks.deadline(STALL_TIMEOUT);
        while (true) {
            ReplicationStatus status = connection.readStatus();
            Optional<ReplicationChannel> channel = status.channel(step.channel());
            if (!lastCoordinates.equals(channel.map(ReplicationChannel::executedCoordinates))) {
                lastCoordinates = channel.map(ReplicationChannel::executedCoordinates);
                stallDeadline = tasks.deadline(STALL_TIMEOUT);
            }
            if (hasReached(channel.map(ReplicationChannel::executedCoordinates), targetCoordinates)) {
                return Optional.empty();
            }
            if (login.retryIfDenied(status)) {
                continue;
            }
            Optional<String> failureReason = channel.isEmpty()
                    ? Optional.of("it no longer has a source")
                    : channel.flatMap(StepCalls::threadError)
                            .or(() -> sqlThreadStopReason(channel.get()))
                            .or(reasonToStop);
            if (failureReason.isPresent() || deadline.isExpired()) {
                // STOP REPLICA would block on a stuck SQL thread and delay the failover, so only the I/O thread is
                // stopped then.
                boolean isStuck = reasonToStop.get().isPresent() && stallDeadline.isExpired();
                connection.stopReplication(step.channel(), isStuck ? ReplicationThreads.IO : ReplicationThreads.BOTH);
                return Optional.of(failureReason.orElse("it has reached "
                        + channel.map(c -> c.executedCoordinates().toString()).orElse("no position") + " instead of "
                        + targetCoordinates));
            }
            tasks.sleep(StepCalls.POLL_INTERVAL);
        }
    }

    private static Optional<String> sqlThreadStopReason(ReplicationChannel channel) {
        return channel.sqlThread() == ThreadState.STOPPED
                ? Optional.of("its SQL thread has stopped at " + channel.executedCoordinates())
                : Optional.empty();
    }

    private Optional<BinlogCoordinates> readExecutedCoordinates(Step.RunUntil step) throws ServerException {
        return connection.readStatus().channel(step.channel()).map(ReplicationChannel::executedCoordinates);
    }

    private static boolean hasReached(Optional<BinlogCoordinates> executed, BinlogCoordinates targetCoordinates) {
        return executed.filter(coordinates -> coordinates.compareTo(targetCoordinates) >= 0)
                .isPresent();
    }
}
