package io.quorate.control.act.jobs.drill;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes numbered rows during one takeover, as an application would, and remembers which were acknowledged. Without a
 * proxy, it tries the other server after each refusal. It never returns to an old primary that has been replaced or has
 * failed, because a row there would be an errant transaction. Thread-safe.
 */
final class Canary {

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

    private final Tasks tasks;
    private final Instance from;
    private final Instance to;
    private final Optional<InstanceKey> proxy;
    private final long run;

    private final List<Long> acknowledged = new ArrayList<>();
    private long writesOnTarget;
    private long errors;
    private long lastAcknowledgedAt;
    private long longestPauseNanos;
    private String lastError = "no write has finished";
    private boolean hasOldPrimaryFailed;
    private volatile boolean isTakeoverExpected;
    private volatile boolean isStopped;

    Canary(Tasks tasks, Instance from, Instance to, Optional<InstanceKey> proxy) {
        this.tasks = tasks;
        this.from = from;
        this.to = to;
        this.proxy = proxy;
        this.run = tasks.random().nextLong(Long.MAX_VALUE);
    }

    /**
     * The canary pauses while {@code mayWrite} is unknown, and ends when it is refused.
     *
     * @return true after {@link #stop}, and false if a refusal came first
     */
    CompletableFuture<Boolean> start(Function<InstanceKey, CanaryConnection> connections, Supplier<Verdict> mayWrite) {
        return tasks.fork(() -> {
            try (CanaryConnection first = connections.apply(proxy.orElse(from.key()));
                    CanaryConnection second = connections.apply(proxy.orElse(to.key()))) {
                boolean usesSecond = false;
                for (long sequence = 1; !isStopped; sequence++) {
                    Verdict verdict = mayWrite.get();
                    if (verdict.isRefused()) {
                        return false;
                    }
                    boolean hasFailed =
                            verdict.isAllowed() && !write(usesSecond ? second : first, sequence, usesSecond);
                    if (proxy.isEmpty() && hasFailed && isTakeoverExpected) {
                        usesSecond = !usesSecond || !mayWriteToOldPrimary();
                    }
                    tasks.sleep(WRITE_INTERVAL);
                }
                return true;
            }
        });
    }

    private boolean write(CanaryConnection connection, long sequence, boolean isOnTarget) {
        List<Long> serverIds = new ArrayList<>();
        if (mayWriteToOldPrimary()) {
            serverIds.add(from.serverId());
        }
        if (isTakeoverExpected) {
            serverIds.add(to.serverId());
        }
        try {
            OptionalLong serverId = connection.write(run, sequence, serverIds);
            if (serverId.isPresent()) {
                recordWrite(sequence, serverId.getAsLong() == to.serverId());
                return true;
            }
            recordError("the server that answered is read-only or is not the primary", false);
        } catch (ServerException e) {
            recordError(
                    String.valueOf(e.getMessage()),
                    isTakeoverExpected
                            && proxy.isEmpty()
                            && !isOnTarget
                            && e.failure().isUnreachable());
        } finally {
            // An open connection would make the proxy's hold last until its deadline.
            if (proxy.isPresent()) {
                connection.close();
            }
        }
        return false;
    }

    private synchronized boolean mayWriteToOldPrimary() {
        return writesOnTarget == 0 && !hasOldPrimaryFailed;
    }

    private synchronized void recordWrite(long sequence, boolean isOnTarget) {
        longestPauseNanos = Math.max(longestPauseNanos, nanosSinceLastWrite());
        lastAcknowledgedAt = tasks.nanoTime();
        acknowledged.add(sequence);
        writesOnTarget += isOnTarget ? 1 : 0;
    }

    private synchronized void recordError(String message, boolean isFailureOfOldPrimary) {
        errors++;
        lastError = message;
        hasOldPrimaryFailed |= isFailureOfOldPrimary;
    }

    private synchronized long nanosSinceLastWrite() {
        return acknowledged.isEmpty() ? 0 : tasks.nanoTime() - lastAcknowledgedAt;
    }

    /** Starts the measurement, and lets the canary write to the target once that is writable. */
    synchronized void expectTakeover() {
        errors = 0;
        longestPauseNanos = 0;
        isTakeoverExpected = true;
    }

    /** A pause that has not ended counts up to now. The write that is under way still finishes. */
    synchronized void stop() {
        if (!isStopped) {
            longestPauseNanos = Math.max(longestPauseNanos, nanosSinceLastWrite());
            isStopped = true;
        }
    }

    long run() {
        return run;
    }

    synchronized long writes() {
        return acknowledged.size();
    }

    synchronized long writesOnTarget() {
        return writesOnTarget;
    }

    synchronized String lastError() {
        return lastError;
    }

    /** @param stored the sequence numbers that the primary has; empty if unknown */
    synchronized DrillResult.Figures figures(Optional<Set<Long>> stored) {
        return new DrillResult.Figures(
                Duration.ofNanos(longestPauseNanos).toMillis(),
                acknowledged.size(),
                errors,
                stored.map(rows -> acknowledged.stream()
                        .filter(sequence -> !rows.contains(sequence))
                        .count()));
    }
}
