package io.quorate.adapters.kv;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pending publications for one store, one per base key, and the thread that writes them. A failed write is retried
 * with exponential backoff until it succeeds, is replaced by a newer publication or is dropped.
 *
 * <p>Publications that have not been tried yet go before retries, and the newest of them goes first. The result
 * of a failover thus waits neither for a periodic refresh nor for a key that the store refuses.
 */
final class StoreQueue implements AutoCloseable {

    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(250);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

    private final KeyValueStore store;
    private final Publisher.Listener listener;
    private final InstantSource clock;
    private final Thread thread;

    /** This field and the following fields are guarded by {@code this}. */
    private final Map<String, Publication> pending = new LinkedHashMap<>();

    /** Base keys of the pending publications that have failed at least once. */
    private final Set<String> keysToRetry = new HashSet<>();

    private @Nullable Publication inFlight;
    private boolean isClosed;
    /** Whether a wait for this queue has timed out since the last successful write. */
    private boolean hasWaitTimedOut;

    private Duration backoff = INITIAL_BACKOFF;
    private Optional<Instant> lastWritten = Optional.empty();
    private Optional<Instant> failingSince = Optional.empty();
    private Optional<String> error = Optional.empty();

    StoreQueue(KeyValueStore store, Publisher.Listener listener, InstantSource clock) {
        this.store = store;
        this.listener = listener;
        this.clock = clock;
        this.thread = new Thread(this::writeUntilClosed, "kv-" + store.name());
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Queues the publication, unless the same or a newer one is pending. A new publication ends any backoff pause. */
    synchronized void offer(Publication publication) {
        Publication queuedPublication = pending.get(publication.baseKey());
        if (queuedPublication != null
                && (queuedPublication.equals(publication)
                        || queuedPublication.stamp().isNewerThan(publication.stamp()))) {
            return;
        }
        pending.put(publication.baseKey(), publication);
        keysToRetry.remove(publication.baseKey());
        notifyAll();
    }

    /** Discards the pending publications. A write in progress may still complete. */
    synchronized void discardPending() {
        pending.clear();
        keysToRetry.clear();
        failingSince = Optional.empty();
        error = Optional.empty();
        backoff = INITIAL_BACKOFF;
        hasWaitTimedOut = false;
        notifyAll();
    }

    synchronized StoreHealth health() {
        return new StoreHealth(store.name(), pending.size(), lastWritten, failingSince, error);
    }

    /**
     * Waits until all publications are written or dropped, or until the deadline.
     *
     * @param waitsEvenIfFailing whether to wait even if the store is failing or an earlier wait for it timed out
     */
    synchronized boolean awaitEmpty(long deadlineNanos, boolean waitsEvenIfFailing) throws InterruptedException {
        while (!pending.isEmpty() || inFlight != null) {
            if (!waitsEvenIfFailing && (failingSince.isPresent() || hasWaitTimedOut)) {
                return false;
            }
            long remainingMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
            if (remainingMillis <= 0) {
                hasWaitTimedOut = true;
                return false;
            }
            wait(remainingMillis);
        }
        return true;
    }

    private void writeUntilClosed() {
        try {
            while (true) {
                Optional<Publication> next = awaitNext();
                if (next.isEmpty()) {
                    return;
                }
                write(next.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the next publication; empty once the queue is closed. */
    private synchronized Optional<Publication> awaitNext() throws InterruptedException {
        while (!isClosed && pending.isEmpty()) {
            wait();
        }
        if (isClosed) {
            return Optional.empty();
        }
        Publication selected = pending.values().stream()
                .filter(publication -> !keysToRetry.contains(publication.baseKey()))
                .max(Comparator.comparingLong(publication -> publication.stamp().revision()))
                .orElseGet(() -> pending.values().iterator().next());
        inFlight = selected;
        return Optional.of(selected);
    }

    private void write(Publication publication) throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            WriteOutcome writeOutcome = store.write(publication);
            onWritten(publication);
            listener.onWritten(
                    store.name(), publication, writeOutcome, Duration.ofNanos(System.nanoTime() - startNanos));
        } catch (StoreException | RuntimeException e) {
            String reason = e instanceof StoreException ? String.valueOf(e.getMessage()) : e.toString();
            boolean isFirstFailure = onFailed(publication, reason);
            if (isClosed()) {
                return;
            }
            listener.onFailed(store.name(), publication, reason, isFirstFailure);
            backOff(startNanos);
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private synchronized void onWritten(Publication publication) {
        pending.remove(publication.baseKey(), publication);
        inFlight = null;
        backoff = INITIAL_BACKOFF;
        hasWaitTimedOut = false;
        lastWritten = Optional.of(clock.instant());
        keysToRetry.remove(publication.baseKey());
        if (keysToRetry.isEmpty()) {
            failingSince = Optional.empty();
            error = Optional.empty();
        }
        notifyAll();
    }

    /**
     * Moves the publication to the end of the queue, so that it does not delay others. Returns whether this is the
     * first of a series of failures.
     */
    private synchronized boolean onFailed(Publication publication, String reason) {
        if (pending.remove(publication.baseKey(), publication)) {
            pending.put(publication.baseKey(), publication);
            keysToRetry.add(publication.baseKey());
        }
        inFlight = null;
        boolean isFirstFailure = failingSince.isEmpty();
        failingSince = failingSince.or(() -> Optional.of(clock.instant()));
        error = Optional.of(reason);
        notifyAll();
        return isFirstFailure;
    }

    /**
     * Pauses before the next retry. The pause counts from the start of the failed attempt, so an attempt that timed out
     * is repeated at once.
     */
    private synchronized void backOff(long attemptStart) throws InterruptedException {
        long retryAtNanos = attemptStart + backoff.toNanos();
        long remainingMillis = (retryAtNanos - System.nanoTime()) / 1_000_000;
        backoff = backoff.multipliedBy(2).compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : backoff.multipliedBy(2);
        while (!isClosed && pending.size() == keysToRetry.size() && remainingMillis > 0) {
            wait(remainingMillis);
            remainingMillis = (retryAtNanos - System.nanoTime()) / 1_000_000;
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        thread.interrupt();
        store.close();
    }
}
