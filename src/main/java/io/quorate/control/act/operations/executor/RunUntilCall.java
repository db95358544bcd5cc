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
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs a stopped replica up to given coordinates in its source's binary log. */
final class RunUntilCall {

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    private final ServerWriter connection;
    private final Tasks tasks;
    private final Supplier<Verdict> mayWait;

    RunUntilCall(ServerWriter connection, Tasks tasks, Supplier<Verdict> mayWait) {
        this.mayWait = mayWait;
        this.connection = connection;
        this.tasks = tasks;
    }

    /**
     * If the replica does not reach the coordinates, both replication threads have been stopped. However, if {@code mayWait} ends
     * the wait and the SQL thread has made no progress for {@code STALL_TIMEOUT}, only the I/O thread is stopped.
     */
    void run(Step.RunUntil step, BinlogCoordinates targetCoordinates, LoginRetry.Hook login)
            throws ServerException, StepFailure {
        if (hasReached(readExecutedCoordinates(step), targetCoordinates)) {
            return;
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
                return;
            }
            if (login.retryIfDenied(status)) {
                continue;
            }
            try {
                requireRunning(channel.orElseThrow(() -> new StepFailure("it no longer has a source")));
                if (deadline.isExpired()) {
                    throw new StepFailure("it has reached " + channel.get().executedCoordinates() + " instead of "
                            + targetCoordinates);
                }
            } catch (StepFailure failure) {
                // STOP REPLICA would block on a stuck SQL thread and delay the failover, so only the I/O thread is
                // stopped then.
                boolean isStuck = !mayWait.get().isAllowed() && stallDeadline.isExpired();
                connection.stopReplication(step.channel(), isStuck ? ReplicationThreads.IO : ReplicationThreads.BOTH);
                throw failure;
            }
            tasks.sleep(StepCalls.POLL_INTERVAL);
        }
    }

    private void requireRunning(ReplicationChannel channel) throws StepFailure {
        StepCalls.requireNoThreadError(channel);
        if (channel.sqlThread() == ThreadState.STOPPED) {
            throw new StepFailure("its SQL thread has stopped at " + channel.executedCoordinates());
        }
        StepFailure.require(mayWait.get());
    }

    private Optional<BinlogCoordinates> readExecutedCoordinates(Step.RunUntil step) throws ServerException {
        return connection.readStatus().channel(step.channel()).map(ReplicationChannel::executedCoordinates);
    }

    private static boolean hasReached(Optional<BinlogCoordinates> executed, BinlogCoordinates targetCoordinates) {
        return executed.filter(coordinates -> coordinates.compareTo(targetCoordinates) >= 0)
                .isPresent();
    }
}
