package io.quorate.operations.executor;

import io.quorate.concurrent.Deadline;
import io.quorate.concurrent.Tasks;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks that replication works on a replica that was just started. Both threads must run. If the step has a settle
 * time, they must also keep running while the replica applies its first transactions.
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

    /** Returns why the replica does not replicate; empty if it does. */
    Optional<String> await(Step.AwaitReplicating step) throws ServerException {
        Deadline deadline = tasks.deadline(step.timeout());
        int failedPings = 0;
        for (int polls = 1; ; polls++) {
            ReplicationStatus status = connection.readStatus();
            Optional<ReplicationChannel> channel = status.channel(step.channel());
            if (channel.filter(ReplicationStartCheck::isAccepted).isPresent()) {
                return awaitFirstTransaction(step, status, channel.get());
            }
            Optional<String> stopped = channel.flatMap(StepCalls::whyStopped);
            if (stopped.isPresent() || deadline.isOver()) {
                String ioError = channel.map(ReplicationChannel::ioError)
                        .filter(ReplicationError::isPresent)
                        .map(error -> ": I/O error " + error)
                        .orElse("");
                return Optional.of(stopped.orElse("it does not replicate yet" + ioError));
            }
            if (channel.isPresent() && polls % POLLS_PER_PING == 0) {
                InstanceKey source = channel.get().source();
                failedPings = answers(source) ? 0 : failedPings + 1;
                if (failedPings == MAX_FAILED_PINGS) {
                    return Optional.of("it does not replicate yet, because " + source + " is unreachable");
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
    private static boolean isAccepted(ReplicationChannel channel) {
        return channel.isReplicating()
                && !(channel.usesGtid() && channel.readCoordinates().isEmpty());
    }

    private boolean answers(InstanceKey source) {
        try (ServerGateway pingConnection = connections.openForPing(source)) {
            pingConnection.ping(PING_TIMEOUT);
            return true;
        } catch (ServerException e) {
            return false;
        }
    }

    /**
     * Watches the replica for up to the settle time, until it has applied a transaction that it lacked. Returns the
     * error if a thread stops meanwhile. A delayed replica is not watched, because it applies nothing until its delay
     * has passed.
     */
    private Optional<String> awaitFirstTransaction(
            Step.AwaitReplicating step, ReplicationStatus first, ReplicationChannel channel) throws ServerException {
        if (step.settleTime().isZero() || !channel.configuredDelay().isZero()) {
            return Optional.empty();
        }
        Deadline deadline = tasks.deadline(step.settleTime());
        Optional<Predicate<ReplicationStatus>> progressTest = progressTest(first, channel);
        while (progressTest.isPresent() && !deadline.isOver()) {
            tasks.sleep(StepCalls.POLL_INTERVAL);
            ReplicationStatus now = connection.readStatus();
            Optional<String> stopped = now.channel(step.channel()).flatMap(StepCalls::whyStopped);
            if (stopped.isPresent()) {
                return stopped;
            }
            progressTest = progressTest.filter(wanted -> !wanted.test(now));
        }
        return Optional.empty();
    }

    /**
     * Returns a predicate that becomes true once the replica has applied a transaction that it lacks now. Empty if the
     * replica lacks nothing, or if the source's position is unknown.
     */
    private Optional<Predicate<ReplicationStatus>> progressTest(ReplicationStatus first, ReplicationChannel channel) {
        ServerGateway source = connections.to(channel.source());
        try {
            Optional<Predicate<ReplicationStatus>> byGtid = byGtid(first, source);
            return byGtid.isPresent() || channel.usesGtid() ? byGtid : byPosition(channel, source);
        } catch (ServerException unknown) {
            return Optional.empty();
        }
    }

    private static Optional<Predicate<ReplicationStatus>> byGtid(ReplicationStatus first, ServerGateway source)
            throws ServerException {
        Optional<GtidSet> all = source.readStatus().executed();
        return first.executed()
                .flatMap(before -> all.map(set -> set.subtract(before))
                        .filter(lacking -> !lacking.isEmpty())
                        .map(lacking -> now -> now.executed()
                                .filter(after -> hasAppliedSample(lacking, after.subtract(before)))
                                .isPresent()));
    }

    /**
     * Whether the replica has applied at least one missing transaction of each server UUID (on MariaDB, any
     * transaction). Waiting for all missing transactions would take too long on a lagging replica. Each UUID is tested
     * because errant transactions of the source have a separate UUID.
     */
    private static boolean hasAppliedSample(GtidSet lacking, GtidSet executed) {
        return lacking.fold(
                oracle -> executed.fold(since -> since.sources().containsAll(oracle.sources()), mariaDb -> false),
                mariaDb -> !executed.isEmpty());
    }

    private static Optional<Predicate<ReplicationStatus>> byPosition(ReplicationChannel channel, ServerGateway source)
            throws ServerException {
        BinlogCoordinates before = channel.executedCoordinates();
        return source.readBinlogEnd()
                .filter(end -> end.compareTo(before) > 0)
                .map(end -> now -> now.channel(channel.name())
                        .filter(current -> !current.executedCoordinates().equals(before))
                        .isPresent());
    }
}
