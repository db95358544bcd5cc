package io.quorate.control.act.operations.query;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Waits until a replica has executed up to given source coordinates. It polls the replica status, so that no connection
 * stays blocked and a stopped channel is detected.
 */
final class PositionWatch {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final OperationServices services;
    private final InstanceKey key;
    private final BinlogCoordinates target;
    private final Deadline deadline;
    private final ServerConnections connections;
    private final Executor executor;
    private final CompletableFuture<Checked<BinlogCoordinates>> result = new CompletableFuture<>();

    /** @param executor runs the polls; no thread is held between them */
    PositionWatch(
            OperationServices services,
            Executor executor,
            InstanceKey key,
            BinlogCoordinates target,
            Duration timeout) {
        this.services = services;
        this.executor = executor;
        this.key = key;
        this.target = target;
        this.deadline = services.tasks().deadline(timeout);
        this.connections = new ServerConnections(services.gateways());
    }

    CompletionStage<Checked<BinlogCoordinates>> run() {
        executor.execute(this::poll);
        return result.whenComplete((answer, failure) -> connections.close());
    }

    private void poll() {
        try {
            checkPosition()
                    .ifPresentOrElse(
                            result::complete,
                            () -> services.tasks().schedule(INTERVAL, () -> executor.execute(this::poll)));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Empty while the wait should continue. */
    private Optional<Checked<BinlogCoordinates>> checkPosition() {
        try {
            Optional<ReplicationChannel> channel =
                    channelToWatch(connections.to(key).readStatus());
            if (channel.isEmpty()) {
                return refused(RefusalCode.NOT_A_REPLICA, key + " is not a replica");
            }
            BinlogCoordinates executed = channel.get().executedCoordinates();
            if (executed.compareTo(target) >= 0) {
                return Optional.of(Checked.of(executed));
            }
            if (!channel.get().sqlThread().isRunning()) {
                return refused(
                        RefusalCode.WRONG_STATE,
                        key + " has executed up to " + executed + ", not " + target
                                + ", and its SQL thread is not running");
            }
            return !deadline.isExpired()
                    ? Optional.empty()
                    : refused(
                            RefusalCode.REPLICATION_LAG,
                            key + " has executed up to " + executed + "; timed out waiting for " + target);
        } catch (ServerException e) {
            return refused(
                    RefusalCode.UNREACHABLE, "cannot read the replication position of " + key + ": " + e.getMessage());
        }
    }

    /** The default channel if it exists, otherwise the channel whose source is in the server's own cluster. */
    private Optional<ReplicationChannel> channelToWatch(ReplicationStatus status) {
        return status.channel("")
                .or(() -> services.view()
                        .clusterOf(key)
                        .flatMap(cluster -> ClusterScope.of(cluster).channelOf(key, status.channels())));
    }

    private static Optional<Checked<BinlogCoordinates>> refused(RefusalCode code, String reason) {
        return Optional.of(Checked.refused(code, reason));
    }
}
