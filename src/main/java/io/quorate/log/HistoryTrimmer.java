package io.quorate.log;

import io.quorate.statemachine.Formats;
import io.quorate.statemachine.History;
import io.quorate.statemachine.HousekeepingChange;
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

    /** Measuring walks every record, so it is done only after this many bytes of changes. */
    private static final long CHECK_EVERY_BYTES = 128 * 1024;

    private final ReplicatedLog log;
    private final InstantSource clock;
    private final AtomicLong unchecked = new AtomicLong();
    private final AtomicBoolean isChecking = new AtomicBoolean();

    HistoryTrimmer(ReplicatedLog log, InstantSource clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Notes a change that this node proposed; returns at once. */
    void written(int bytes, Supplier<StoreQuota> quota) {
        if (unchecked.addAndGet(bytes) < CHECK_EVERY_BYTES
                || !log.supports(Formats.V2)
                || !isChecking.compareAndSet(false, true)) {
            return;
        }
        unchecked.set(0);
        var unused = CompletableFuture.runAsync(() -> trim(quota.get().historyBytes()))
                .whenComplete((done, failure) -> {
                    isChecking.set(false);
                    if (failure != null) {
                        LOG.error("Failed to measure the histories", failure);
                    }
                    written(0, quota);
                });
    }

    /** A proposal that fails is made again by the next check. */
    private void trim(long maxBytes) {
        for (History history : History.values()) {
            history.cutoff(log.state(), maxBytes)
                    .ifPresent(before ->
                            log.propose(new HousekeepingChange.TrimHistory(history, before, clock.instant())));
        }
    }
}
