package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.LastWrites;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SettingRule;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Gives the last commits of a running primary time to reach a replica before the failover stops the I/O threads.
 * Clients have seen those commits succeed, and the primary is read-only by now and adds no more. It is enough that one
 * replica receives them, because the candidate can catch up from that replica.
 */
final class LastCommitWait {

    /**
     * The longest wait. Events in transit need only a moment, and waiting for a replica that is further behind would
     * prolong the outage.
     */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout for reading the primary's position: two short queries to a server that has just answered. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final DeadPrimaryPlanner planner;
    private final Duration timeout;

    LastCommitWait(RecoveryContext context, DeadPrimaryPlanner planner) {
        this(context, planner, DEFAULT_TIMEOUT);
    }

    LastCommitWait(RecoveryContext context, DeadPrimaryPlanner planner, Duration timeout) {
        this.context = context;
        this.tasks = context.tasks();
        this.planner = planner;
        this.timeout = timeout;
    }

    /**
     * Waits for the last commits, and returns a copy of {@code failure} that records them. If the primary does not
     * answer, no more events can arrive, so {@code failure} is returned unchanged.
     *
     * @param hasStoppedWrites whether the primary has just confirmed that; if false, this method pings it first
     */
    PrimaryFailure await(PrimaryFailure failure, boolean hasStoppedWrites) {
        if (!hasStoppedWrites && !context.failedServerPing().isReachable()) {
            return failure;
        }
        Optional<LastWrites> lastWrites =
                readLastWrites(failure.topology().member(failure.failed()).orElseThrow(), hasStoppedWrites);
        if (lastWrites.isEmpty()) {
            context.record(
                    "the last commit of " + failure.failed() + " is unknown; not waiting for replicas to receive it");
            return failure;
        }
        PrimaryFailure updatedFailure = failure.withLastWrites(lastWrites.get());
        String receivedAllText = " has received all that " + failure.failed() + " committed";
        context.record(awaitFirstReceiver(updatedFailure)
                .map(replica -> replica + receivedAllText)
                .orElse("no replica that may be promoted" + receivedAllText + "; no longer waiting"));
        return updatedFailure;
    }

    private Optional<LastWrites> readLastWrites(Member primary, boolean hasStoppedWrites) {
        ServerGateway server = context.connections().to(primary.key());
        return tasks.await(tasks.fork(() -> readLastWrites(server, primary, hasStoppedWrites)), QUERY_TIMEOUT)
                .orElseGet(() -> {
                    server.close();
                    return Optional.empty();
                });
    }

    private Optional<LastWrites> readLastWrites(ServerGateway server, Member primary, boolean hasStoppedWrites) {
        try {
            return Optional.of(new LastWrites(
                    server.readStatus().executed(),
                    server.readBinlogEnd(),
                    tasks.instant(),
                    /* isFinal= */ hasStoppedWrites && hasKeptEveryCommit(server, primary)));
        } catch (ServerException unreachable) {
            return Optional.empty();
        }
    }

    /** A restart during the failover can lose a commit that no reachable replica shows. */
    private boolean hasKeptEveryCommit(ServerGateway server, Member primary) throws ServerException {
        if (primary.instance()
                .filter(probed -> SettingRule.syncsEveryCommit(probed.settings()))
                .isPresent()) {
            return true;
        }
        Instant since = primary.observation()
                .lastSeen()
                .filter(context.firstAttemptAt()::isAfter)
                .orElseGet(context::firstAttemptAt);
        return server.uptime().compareTo(Duration.between(since, tasks.instant())) > 0;
    }

    /**
     * Polls the replicas in parallel, and returns the first that has received all the primary's commits and can pass
     * them on to the new primary. Empty after the time limit, or as soon as no replica is still receiving.
     */
    private Optional<InstanceKey> awaitFirstReceiver(PrimaryFailure failure) {
        List<InstanceKey> replicas = planner.promotableReplicas(failure);
        if (replicas.isEmpty()) {
            return Optional.empty();
        }
        CompletableFuture<Optional<InstanceKey>> firstReceiver = new CompletableFuture<>();
        AtomicInteger activePollCount = new AtomicInteger(replicas.size());
        for (InstanceKey replica : replicas) {
            tasks.execute(() -> {
                if (pollUntilAllReceived(replica, failure, firstReceiver::isDone)) {
                    firstReceiver.complete(Optional.of(replica));
                }
                if (activePollCount.decrementAndGet() == 0) {
                    firstReceiver.complete(Optional.empty());
                }
            });
        }
        try {
            return tasks.await(firstReceiver, timeout).orElse(Optional.empty());
        } finally {
            // Ends the remaining polls.
            firstReceiver.complete(Optional.empty());
        }
    }

    private boolean pollUntilAllReceived(InstanceKey replica, PrimaryFailure failure, BooleanSupplier isWaitOver) {
        while (!isWaitOver.getAsBoolean()) {
            ReplicationStatus status;
            try {
                status = context.connections().to(replica).readStatus();
            } catch (ServerException unreachable) {
                return false;
            }
            ReplicaPosition position = new ReplicaPosition(replica, status.channels(), status.executed());
            if (failure.areAllWritesReceivedBy(position)) {
                return planner.canSupplySuccessor(failure, position);
            }
            if (status.channels().stream().allMatch(channel -> channel.ioThread() == ThreadState.STOPPED)) {
                return false;
            }
            tasks.sleep(POLL_INTERVAL);
        }
        return false;
    }
}
