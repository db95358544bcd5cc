package io.quorate.journal;

import io.quorate.journal.store.AtomicEvents;
import io.quorate.journal.store.JournalException;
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

    private sealed interface Job permits Append, Step {}

    private record Append(Appender.Request request) implements Job {}

    private record Step(Runnable work) implements Job {}

    private static final Logger LOG = LoggerFactory.getLogger(WriterQueue.class);

    private final Executor executor;
    private final Appender appender;
    private final String store;
    private final int maxQueued;
    private final long maxBatchBytes;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** This and the following fields are guarded by this. */
    private final Deque<Job> queue = new ArrayDeque<>();

    private boolean running;
    private Optional<Runnable> closing = Optional.empty();

    WriterQueue(Executor executor, Appender appender, String store, int maxQueued, long maxBatchBytes) {
        this.executor = executor;
        this.appender = appender;
        this.store = store;
        this.maxQueued = maxQueued;
        this.maxBatchBytes = maxBatchBytes;
    }

    CompletableFuture<List<Optional<Exception>>> append(List<AtomicEvents> writes) {
        Appender.Request request = new Appender.Request(writes, new CompletableFuture<>());
        enqueue(new Append(request), request.answer());
        return request.answer();
    }

    <T> CompletableFuture<T> submit(Supplier<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        enqueue(new Step(() -> complete(answer, work)), answer);
        return answer;
    }

    static <T> void complete(CompletableFuture<T> answer, Supplier<T> work) {
        try {
            answer.complete(work.get());
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    /**
     * Refuses new jobs, finishes the queued ones, then runs the close action. If the queue is idle, the action runs on
     * the calling thread.
     */
    CompletableFuture<Void> close(Runnable closeAction) {
        synchronized (this) {
            if (closing.isPresent()) {
                return closed;
            }
            closing = Optional.of(closeAction);
            if (running) {
                return closed;
            }
        }
        finish(closeAction);
        return closed;
    }

    private void enqueue(Job job, CompletableFuture<?> answer) {
        synchronized (this) {
            if (closing.isPresent()) {
                answer.completeExceptionally(new JournalException("The journal in " + store + " is closed."));
                return;
            }
            if (queue.size() >= maxQueued) {
                answer.completeExceptionally(new JournalException("The journal in " + store + " cannot keep up: "
                        + maxQueued + " requests are waiting to be written. Find out why its disk or server is slow."));
                return;
            }
            queue.add(job);
            if (running) {
                return;
            }
            running = true;
        }
        start();
    }

    private void start() {
        try {
            executor.execute(this::runNext);
        } catch (RejectedExecutionException e) {
            // The executor is shutting down with the actor system, so write the remaining jobs on this thread.
            while (workOnce()) {
                LOG.trace("Flushing pending writes [{}]", store);
            }
        }
    }

    private void runNext() {
        if (workOnce()) {
            start();
        }
    }

    /** Runs the next job or batch, and returns whether more jobs are queued. */
    private boolean workOnce() {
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
            running = false;
            closeAction = closing;
        }
        closeAction.ifPresent(this::finish);
        return false;
    }

    private void finish(Runnable closeAction) {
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
            if (job instanceof Step) {
                return batch;
            }
        }
        return batch;
    }

    private void run(List<Job> batch) {
        if (batch.get(0) instanceof Step step) {
            step.work().run();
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
