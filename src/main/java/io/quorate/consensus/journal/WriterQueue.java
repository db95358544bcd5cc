package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.JournalException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of a store's single writer. Jobs run one at a time in arrival order. Each job is a separate executor task,
 * so other users of the same thread can run in between. Adjacent appends are combined into one batch.
 *
 * <p>Thread-safe. A full or closed queue refuses new jobs.
 */
final class WriterQueue {

    private sealed interface Job permits Append, Task {}

    private record Append(Appender.Request request) implements Job {}

    private record Task(Runnable work) implements Job {}

    private static final Logger LOG = LoggerFactory.getLogger(WriterQueue.class);

    private final Executor executor;
    private final Appender appender;
    private final String storeName;
    private final int maxQueued;
    private final long maxBatchBytes;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The queue and the two fields below it are guarded by {@code this}. */
    private final Deque<Job> queue = new ArrayDeque<>();

    private boolean isRunning;
    private Optional<Runnable> pendingCloseAction = Optional.empty();

    WriterQueue(Executor executor, Appender appender, String storeName, int maxQueued, long maxBatchBytes) {
        this.executor = executor;
        this.appender = appender;
        this.storeName = storeName;
        this.maxQueued = maxQueued;
        this.maxBatchBytes = maxBatchBytes;
    }

    CompletableFuture<List<Optional<Exception>>> append(List<AtomicEvents> writes) {
        Appender.Request request = new Appender.Request(writes, new CompletableFuture<>());
        enqueue(new Append(request), request.result());
        return request.result();
    }

    <T> CompletableFuture<T> submit(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        enqueue(new Task(() -> complete(result, work)), result);
        return result;
    }

    static <T> void complete(CompletableFuture<T> result, Supplier<T> work) {
        try {
            result.complete(work.get());
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /**
     * Refuses new jobs, finishes the queued ones, then runs the close action. If the queue is idle, the action runs on
     * the calling thread.
     */
    CompletableFuture<Void> close(Runnable closeAction) {
        synchronized (this) {
            if (pendingCloseAction.isPresent()) {
                return closed;
            }
            pendingCloseAction = Optional.of(closeAction);
            if (isRunning) {
                return closed;
            }
        }
        completeClose(closeAction);
        return closed;
    }

    private void enqueue(Job job, CompletableFuture<?> result) {
        synchronized (this) {
            if (pendingCloseAction.isPresent()) {
                result.completeExceptionally(new JournalException("The journal in " + storeName + " is closed."));
                return;
            }
            if (queue.size() >= maxQueued) {
                result.completeExceptionally(new JournalException("The journal in " + storeName + " cannot keep up: "
                        + maxQueued + " requests are waiting to be written. Find out why its disk or server is slow."));
                return;
            }
            queue.add(job);
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        scheduleNext();
    }

    private void scheduleNext() {
        try {
            executor.execute(this::runNext);
        } catch (RejectedExecutionException e) {
            // The executor is shutting down with the actor system, so write the remaining jobs on this thread.
            while (runNextBatch()) {
                LOG.trace("Flushing pending writes [{}]", storeName);
            }
        }
    }

    private void runNext() {
        if (runNextBatch()) {
            scheduleNext();
        }
    }

    /** Runs the next job or batch, and returns whether more jobs are queued. */
    private boolean runNextBatch() {
        List<Job> batch;
        synchronized (this) {
            batch = takeBatch();
        }
        run(batch);
        Optional<Runnable> closeAction;
        synchronized (this) {
            if (!queue.isEmpty()) {
                return true;
            }
            isRunning = false;
            closeAction = pendingCloseAction;
        }
        closeAction.ifPresent(this::completeClose);
        return false;
    }

    private void completeClose(Runnable closeAction) {
        WriterQueue.<Void>complete(closed, () -> {
            closeAction.run();
            return null;
        });
    }

    /**
     * Takes the first job. If it is an append, also takes the appends that directly follow, up to the transaction size
     * limit.
     */
    private List<Job> takeBatch() {
        List<Job> batch = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty() && bytes < maxBatchBytes) {
            if (queue.peek() instanceof Append append) {
                bytes += append.request().size();
            } else if (!batch.isEmpty()) {
                return batch;
            }
            Job job = queue.remove();
            batch.add(job);
            if (job instanceof Task) {
                return batch;
            }
        }
        return batch;
    }

    private void run(List<Job> batch) {
        if (batch.get(0) instanceof Task task) {
            task.work().run();
            return;
        }
        List<Appender.Request> requests = new ArrayList<>();
        for (Job job : batch) {
            if (job instanceof Append append) {
                requests.add(append.request());
            }
        }
        appender.append(requests);
    }
}
