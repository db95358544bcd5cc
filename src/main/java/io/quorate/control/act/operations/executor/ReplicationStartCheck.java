package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks that replication works on a replica that was just started. Both threads must run. If the step has a
 * {@code settleTime}, they must also keep running while the replica applies its first transactions.
 */
final class ReplicationStartCheck {

    /** While the replica is not connected, its source is pinged every half second. */
    private static final int POLLS_PER_PING = 25;

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The check fails after this many consecutive failed pings. A single failure may be a lost packet or a busy server.
     */
    private static final int MAX_FAILED_PINGS = 2;

    private final ServerConnections connections;
    private final ServerGateway connection;
    private final Tasks tasks;

    /** @param connection the connection to the replica */
    ReplicationStartCheck(ServerConnections connections, ServerGateway connection, Tasks tasks) {
        this.connections = connections;
        this.connection = connection;
        this.tasks = tasks;
    }

    void await(Step.AwaitReplicating step, LoginRetry.Hook login) throws ServerException, StepFailure {
        Deadline deadline = tasks.deadline(step.timeout());
        int failedPings = 0;
        for (int polls = 1; ; polls++) {
            ReplicationStatus status = connection.readStatus();
            Optional<ReplicationChannel> channel = status.channel(step.channel());
            if (channel.filter(ReplicationStartCheck::isConnectedAndAccepted).isPresent()) {
                awaitFirstTransaction(step, status, channel.get());
                return;
            }
            if (login.retryIfDenied(status)) {
                continue;
            }
            if (channel.isPresent()) {
                StepCalls.requireNoThreadError(channel.get());
            }
            if (deadline.isExpired()) {
                String ioError = channel.map(ReplicationChannel::ioError)
                        .filter(ReplicationError::isPresent)
                        .map(error -> ": I/O error " + error)
                        .orElse("");
                throw new StepFailure("it does not replicate yet" + ioError);
            }
            if (channel.isPresent() && polls % POLLS_PER_PING == 0) {
                InstanceKey source = channel.get().source();
                failedPings = isReachable(source) ? 0 : failedPings + 1;
                if (failedPings == MAX_FAILED_PINGS) {
                    throw new StepFailure("it does not replicate yet, because " + source + " is unreachable");
                }
            }
            tasks.sleep(StepCalls.POLL_INTERVAL);
        }
    }

    /**
     * Whether both threads run and the source has accepted the replica's position.
     *
     * <p>The I/O thread counts as running even before the source has checked the GTID position. {@code Source_Log_File}
     * tells the difference: a change of source clears it, and the source sends a file name only after it has accepted
     * the position.
     */
    private static boolean isConnectedAndAccepted(ReplicationChannel channel) {
        return channel.isReplicating()
                && !(channel.usesGtid() && channel.readCoordinates().isEmpty());
    }

    private boolean isReachable(InstanceKey source) {
        try (ServerGateway pingConnection = connections.openForPing(source)) {
            return pingConnection.answersPing(PING_TIMEOUT);
        }
    }

    /**
     * Watches the replica for up to the settle time, until it has applied a transaction that it lacked. Fails
     * if a thread stops meanwhile. A delayed replica is not watched, because it applies nothing until its delay
     * has passed.
     */
    private void awaitFirstTransaction(
            Step.AwaitReplicating step, ReplicationStatus initialStatus, ReplicationChannel channel)
            throws ServerException, StepFailure {
        if (step.settleTime().isZero() || !channel.configuredDelay().isZero()) {
            return;
        }
        Deadline deadline = tasks.deadline(step.settleTime());
        Optional<Predicate<ReplicationStatus>> progressCondition = progressCondition(initialStatus, channel);
        while (progressCondition.isPresent() && !deadline.isExpired()) {
            tasks.sleep(StepCalls.POLL_INTERVAL);
            ReplicationStatus currentStatus = connection.readStatus();
            Optional<ReplicationChannel> currentChannel = currentStatus.channel(step.channel());
            if (currentChannel.isPresent()) {
                StepCalls.requireNoThreadError(currentChannel.get());
            }
            progressCondition = progressCondition.filter(hasProgressed -> !hasProgressed.test(currentStatus));
        }
    }

    /**
     * Returns a predicate that becomes true once the replica has applied a transaction that it lacks now. Empty if the
     * replica lacks nothing, or if the source's position is unknown.
     */
    private Optional<Predicate<ReplicationStatus>> progressCondition(
            ReplicationStatus initialStatus, ReplicationChannel channel) {
        ServerGateway source = connections.to(channel.source());
        try {
            Optional<Predicate<ReplicationStatus>> gtidProgressCondition = gtidProgressCondition(initialStatus, source);
            return gtidProgressCondition.isPresent() || channel.usesGtid()
                    ? gtidProgressCondition
                    : positionProgressCondition(channel, source);
        } catch (ServerException e) {
            return Optional.empty();
        }
    }

    private static Optional<Predicate<ReplicationStatus>> gtidProgressCondition(
            ReplicationStatus initialStatus, ServerGateway source) throws ServerException {
        Optional<GtidSet> sourceExecuted = source.readStatus().executed();
        return initialStatus
                .executed()
                .flatMap(executedBefore -> sourceExecuted
                        .map(set -> set.subtract(executedBefore))
                        .filter(missingGtids -> !missingGtids.isEmpty())
                        .map(missingGtids -> currentStatus -> currentStatus
                                .executed()
                                .filter(executedAfter -> hasAppliedSomeMissingGtids(
                                        missingGtids, executedAfter.subtract(executedBefore)))
                                .isPresent()));
    }

    /**
     * Whether the replica has applied at least one missing transaction of each server UUID (on MariaDB, any
     * transaction). Waiting for all missing transactions would take too long on a lagging replica. Each UUID is tested
     * so that the source's errant transactions, which have a separate UUID and may fail to apply, are covered too.
     */
    private static boolean hasAppliedSomeMissingGtids(GtidSet missingGtids, GtidSet newGtids) {
        return missingGtids.fold(
                missingSet -> newGtids.fold(
                        newlyExecuted -> newlyExecuted.sources().containsAll(missingSet.sources()), mariaDb -> false),
                mariaDb -> !newGtids.isEmpty());
    }

    private static Optional<Predicate<ReplicationStatus>> positionProgressCondition(
            ReplicationChannel channel, ServerGateway source) throws ServerException {
        BinlogCoordinates executedBefore = channel.executedCoordinates();
        return source.readBinlogEnd()
                .filter(end -> end.compareTo(executedBefore) > 0)
                .map(end -> currentStatus -> currentStatus
                        .channel(channel.name())
                        .filter(currentChannel ->
                                !currentChannel.executedCoordinates().equals(executedBefore))
                        .isPresent());
    }
}
