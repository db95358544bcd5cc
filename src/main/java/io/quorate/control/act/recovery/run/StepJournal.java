package io.quorate.control.act.recovery.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Writes the timeline of one recovery to the Raft log, in order and without blocking: while one batch is being
 * committed, the next one is collected. In a large outage, a batch is collected for a few seconds, because each commit
 * takes CPU time from the promotions. Thread-safe.
 *
 * <p>A batch that fails to commit is not retried; every step is also in this node's log file.
 */
public final class StepJournal {

    private static final Logger LOG = LoggerFactory.getLogger(StepJournal.class);

    private static final Duration LARGE_OUTAGE_DELAY = Duration.ofSeconds(3);

    private final String uid;
    private final ReplicatedLog log;
    private final Tasks tasks;
    private final List<RecordSteps.Step> bufferedSteps = new ArrayList<>();

    /** Whether the buffer holds a step that must not wait for the next one. */
    private boolean isBatchDue;

    private boolean isOpen;
    private boolean isWriting;
    private boolean isDelayed;
    private boolean isFlushAwaited;
    private CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);

    public StepJournal(String uid, ReplicatedLog log, Tasks tasks) {
        this.uid = uid;
        this.log = log;
        this.tasks = tasks;
    }

    public void record(String message) {
        recordAll(List.of(message));
    }

    /** A successful read of a position is written with the next message, because its commit would slow a failover. */
    void record(StepReport report) {
        boolean canWait =
                report.step() instanceof Step.ReadPositions && report.outcome().isSuccessful();
        add(List.of(report.describe()), canWait);
    }

    void recordAll(List<String> messages) {
        add(messages, /* canWait= */ false);
    }

    private void add(List<String> messages, boolean canWait) {
        synchronized (this) {
            messages.forEach(message -> bufferedSteps.add(new RecordSteps.Step(tasks.instant(), message)));
            isBatchDue |= !canWait;
        }
        write();
    }

    /** Starts writing. Until the recovery is registered, its steps are buffered. */
    public void open() {
        synchronized (this) {
            isOpen = true;
        }
        write();
    }

    /** Completes, never exceptionally, when all messages recorded so far have been written or lost. */
    public CompletionStage<Void> flushed() {
        synchronized (this) {
            isFlushAwaited = true;
        }
        write();
        synchronized (this) {
            return flushed;
        }
    }

    private void write() {
        write(/* mayDelay= */ true);
    }

    private void writeDelayed() {
        synchronized (this) {
            isDelayed = false;
        }
        write(/* mayDelay= */ false);
    }

    private void write(boolean mayDelay) {
        List<RecordSteps.Step> batch;
        synchronized (this) {
            if (!isOpen || bufferedSteps.isEmpty() || !(isBatchDue || isFlushAwaited)) {
                return;
            }
            if (flushed.isDone()) {
                flushed = new CompletableFuture<>();
            }
            if (isWriting) {
                return;
            }
            if (mayDelay && !isFlushAwaited && log.state().recoveries().isLargeOutage(tasks.instant())) {
                if (!isDelayed) {
                    isDelayed = true;
                    tasks.schedule(LARGE_OUTAGE_DELAY, this::writeDelayed);
                }
                return;
            }
            isWriting = true;
            isBatchDue = false;
            batch = List.copyOf(bufferedSteps);
            bufferedSteps.clear();
        }
        String id = shortId(uid, log);
        try (MDC.MDCCloseable context = MDC.putCloseable("recoveryUid", uid)) {
            batch.forEach(step -> LOG.info("Recovery {}: {}", id, step.message()));
        }
        log.propose(new RecordSteps(uid, batch)).whenComplete(this::onBatchWritten);
    }

    private void onBatchWritten(@Nullable Outcome outcome, @Nullable Throwable error) {
        if (error != null) {
            try (MDC.MDCCloseable context = MDC.putCloseable("recoveryUid", uid)) {
                LOG.warn("Failed to record steps of recovery {}: {}", shortId(uid, log), error.getMessage());
            }
        }
        CompletableFuture<Void> flushFuture;
        boolean isDrained;
        synchronized (this) {
            isWriting = false;
            flushFuture = flushed;
            isDrained = bufferedSteps.isEmpty();
        }
        if (isDrained) {
            flushFuture.complete(null);
        } else {
            write();
        }
    }

    /** The recovery's number, or its UID if the history no longer has it. */
    static String shortId(String uid, ReplicatedLog log) {
        return log.state()
                .recoveries()
                .recovery(uid)
                .map(recovery -> Long.toString(recovery.id()))
                .orElse(uid);
    }
}
