package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.History;
import io.quorate.consensus.statemachine.HousekeepingChange;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proposes the removal of the oldest records of any {@link History} that outgrows its limit. Thread-safe. */
final class HistoryTrimmer {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryTrimmer.class);

    /**
     * Measuring a history reads every record, so the histories are not checked after every write. They are checked
     * each time another {@code 1 / CHECKS_PER_LIMIT} of the size limit has been written.
     */
    private static final int CHECKS_PER_LIMIT = 64;

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final AtomicLong bytesSinceCheck = new AtomicLong();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile long checkIntervalBytes = new StoreQuota(0).historyBytes() / CHECKS_PER_LIMIT;

    HistoryTrimmer(ReplicatedLog log, InstantSource clock) {
        this.log = log;
        this.clock = clock;
    }

    /**
     * Counts the bytes of a change that this node proposed, and starts a background check of the histories if one is
     * due. Does not block.
     */
    void recordWrite(int bytes, Supplier<StoreQuota> quota) {
        if (bytesSinceCheck.addAndGet(bytes) < checkIntervalBytes || !isChecking.compareAndSet(false, true)) {
            return;
        }
        bytesSinceCheck.set(0);
        var _ = CompletableFuture.runAsync(() -> trim(quota.get().historyBytes()))
                .whenComplete((done, failure) -> {
                    isChecking.set(false);
                    if (failure != null) {
                        LOG.error("Failed to check the size of the stored histories", failure);
                    }
                    recordWrite(0, quota);
                });
    }

    /** Proposes to trim each history that exceeds the limit. If a proposal fails, the next check repeats it. */
    private void trim(long maxBytes) {
        checkIntervalBytes = maxBytes / CHECKS_PER_LIMIT;
        for (History history : History.values()) {
            history.cutoff(log.state(), maxBytes)
                    .ifPresent(cutoffTime ->
                            log.propose(new HousekeepingChange.TrimHistory(history, cutoffTime, clock.instant())));
        }
    }
}
