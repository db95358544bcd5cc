package io.quorate.operations.query;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.run.OperationServices;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Looks at a replica every now and then until it has executed up to a place in its source's log. Asks for its status, so
 * that no connection is kept busy and a channel that has stopped is noticed.
 */
final class PositionWatch {

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final OperationServices with;
    private final InstanceKey key;
    private final BinlogCoordinates wanted;
    private final Instant end;
    private final ServerConnections lines;
    private final Executor later;

    PositionWatch(OperationServices with, InstanceKey key, BinlogCoordinates wanted, Duration limit) {
        this.with = with;
        this.key = key;
        this.wanted = wanted;
        this.end = with.clock().instant().plus(limit);
        this.lines = new ServerConnections(with.gateways());
        this.later = CompletableFuture.delayedExecutor(INTERVAL.toMillis(), TimeUnit.MILLISECONDS, with.operationIo());
    }

    CompletionStage<Checked<BinlogCoordinates>> run() {
        return look(with.operationIo()).whenComplete((answer, failure) -> lines.close());
    }

    private CompletableFuture<Checked<BinlogCoordinates>> look(Executor executor) {
        return CompletableFuture.supplyAsync(this::seen, executor)
                .thenCompose(
                        seen -> seen.map(CompletableFuture::completedFuture).orElseGet(() -> look(later)));
    }

    /** Empty: not yet. */
    private Optional<Checked<BinlogCoordinates>> seen() {
        try {
            Optional<ReplicationChannel> channel = lines.to(key).readStatus().channel("");
            if (channel.isEmpty()) {
                return refused(RefusalCode.NOT_A_REPLICA, key + " is not a replica");
            }
            BinlogCoordinates executed = channel.get().executedCoordinates();
            if (executed.compareTo(wanted) >= 0) {
                return Optional.of(Checked.of(executed));
            }
            if (!channel.get().sqlThread().isRunning()) {
                return refused(
                        RefusalCode.WRONG_STATE,
                        key + " has executed up to " + executed + ", not " + wanted
                                + ", and its SQL thread does not run");
            }
            return with.clock().instant().isBefore(end)
                    ? Optional.empty()
                    : refused(
                            RefusalCode.LAGS,
                            key + " has executed up to " + executed + "; timed out waiting for " + wanted);
        } catch (ServerException e) {
            return refused(
                    RefusalCode.UNREACHABLE, "cannot read the replication position of " + key + ": " + e.getMessage());
        }
    }

    private static Optional<Checked<BinlogCoordinates>> refused(RefusalCode code, String reason) {
        return Optional.of(Checked.refused(code, reason));
    }
}
