package io.quorate.control.observe.probing;

import io.quorate.adapters.mysql.WriteProbeConnection;
import io.quorate.model.InstanceKey;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests whether primaries can commit a write, which an ordinary read-only probe cannot show. Each primary has its own
 * connection and task, so a hung primary delays no other. No new write starts on a primary while its previous write is
 * running.
 */
public final class WriteProber {

    private static final Logger LOG = LoggerFactory.getLogger(WriteProber.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final Function<InstanceKey, WriteProbeConnection> connectionFactory;
    private final Consumer<WriteCheckResult> sink;
    private final Executor blockingExecutor;
    private final InstantSource clock;
    private final Map<InstanceKey, Writer> writers = new ConcurrentHashMap<>();

    /**
     * Starts with no primaries.
     *
     * @param connectionFactory opens a connection to a server
     * @param sink receives the result of each write, and one final result when a server is no longer probed
     * @param blockingExecutor runs the writes
     */
    public WriteProber(
            Function<InstanceKey, WriteProbeConnection> connectionFactory,
            Consumer<WriteCheckResult> sink,
            Executor blockingExecutor,
            InstantSource clock) {
        this.connectionFactory = connectionFactory;
        this.sink = sink;
        this.blockingExecutor = blockingExecutor;
        this.clock = clock;
    }

    /**
     * Starts one write on each target, and closes the connections to all other servers. Does not block. Must not be
     * called concurrently.
     *
     * @param isSuspected whether a target's last probe suggests a storage fault
     */
    public void probeAll(Set<InstanceKey> targets, Predicate<InstanceKey> isSuspected) {
        writers.forEach((key, writer) -> {
            if (!targets.contains(key)) {
                writers.remove(key);
                writer.stop();
            }
        });
        targets.forEach(key -> writers.computeIfAbsent(key, Writer::new).startWrite(isSuspected.test(key)));
    }

    private final class Writer {

        private final InstanceKey key;
        private final WriteProbeConnection connection;
        private final AtomicBoolean isBusy = new AtomicBoolean();
        private boolean isStopped;
        private @Nullable Instant lastWarningAt;

        Writer(InstanceKey key) {
            this.key = key;
            this.connection = connectionFactory.apply(key);
        }

        void startWrite(boolean isSuspected) {
            if (isBusy.compareAndSet(false, true)) {
                blockingExecutor.execute(() -> {
                    try {
                        report(connection.attempt(clock.instant(), isSuspected));
                    } finally {
                        isBusy.set(false);
                    }
                });
            }
        }

        /** Interrupts a running write. Its result is meaningless and is not reported. */
        void stop() {
            synchronized (this) {
                isStopped = true;
                sink.accept(WriteCheckResult.notTried(key, clock.instant(), ""));
            }
            blockingExecutor.execute(connection::close);
        }

        private synchronized void report(WriteCheckResult checkResult) {
            if (isStopped) {
                return;
            }
            sink.accept(checkResult);
            Instant previousWarningAt = lastWarningAt;
            boolean isWarningDue = previousWarningAt == null
                    || !checkResult.startedAt().isBefore(previousWarningAt.plus(WARNING_INTERVAL));
            if (checkResult.result() != WriteCheckResult.Result.WRITTEN && !checkResult.isFailure() && isWarningDue) {
                lastWarningAt = checkResult.startedAt();
                LOG.warn("the write probe was inconclusive [instance={}] {}", key, checkResult.message());
            }
        }
    }
}
