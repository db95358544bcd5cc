package io.quorate.adapters.kv;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes publications to stores in the background. Each store has its own queue, so a store that is down delays no
 * other. Only the newest publication for each base key is written. Thread-safe; only the {@code await} methods block.
 */
public final class Publisher implements AutoCloseable {

    /** Receives the results of writes on the publisher's threads. Must be quick and must not throw. */
    public interface Listener {

        void onWritten(String store, Publication publication, WriteOutcome writeOutcome, Duration elapsed);

        /**
         * Reports a failed write.
         *
         * @param isFirstFailure false if the store was already failing
         */
        void onFailed(String store, Publication publication, String reason, boolean isFirstFailure);
    }

    private final List<StoreQueue> queues;
    private final List<FanOut> fanOuts;

    private Publisher(List<StoreQueue> queues, List<FanOut> fanOuts) {
        this.fanOuts = fanOuts;
        this.queues = queues;
    }

    /**
     * Starts one writer thread per store.
     *
     * @param stores in the order in which publications are queued for them; they are closed with the publisher
     */
    public static Publisher start(List<KeyValueStore> stores, Listener listener, InstantSource clock) {
        List<FanOut> fanOuts = stores.stream()
                .flatMap(store -> store.catalog().stream()
                        .map(catalog -> new FanOut(store.name() + " catalog", catalog, listener, clock)))
                .toList();
        List<StoreQueue> queues = Stream.concat(stores.stream(), fanOuts.stream())
                .map(store -> new StoreQueue(store, listener, clock))
                .toList();
        queues.forEach(StoreQueue::start);
        return new Publisher(queues, fanOuts);
    }

    private List<StoreQueue> fanOutQueues() {
        return fanOuts.stream().flatMap(fanOut -> fanOut.queues().stream()).toList();
    }

    public boolean hasNoStores() {
        return queues.isEmpty();
    }

    /** Queues the publications for every store. */
    public void publish(Collection<Publication> publications) {
        for (StoreQueue queue : queues) {
            publications.forEach(queue::offer);
        }
    }

    /** Discards the pending publications, because another node is now responsible for them. */
    public void discardPending() {
        queues.forEach(StoreQueue::discardPending);
        fanOutQueues().forEach(StoreQueue::discardPending);
    }

    /** Waits until all publications are written. Returns false if any are still pending after the timeout. */
    public boolean awaitWritten(Duration timeout) throws InterruptedException {
        return await(timeout, true);
    }

    /** Like {@link #awaitWritten}, but skips a store that is failing or for which an earlier wait timed out. */
    public boolean awaitHealthyStores(Duration timeout) throws InterruptedException {
        return await(timeout, false);
    }

    private boolean await(Duration timeout, boolean includeFailing) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean isWritten = true;
        for (StoreQueue queue : queues) {
            isWritten &= queue.awaitEmpty(deadline, includeFailing);
        }
        // List these queues only now, because the queues above create and fill them.
        for (StoreQueue queue : fanOutQueues()) {
            isWritten &= queue.awaitEmpty(deadline, includeFailing);
        }
        return isWritten;
    }

    /** The health of each store. */
    public List<StoreHealth> health() {
        return Stream.concat(queues.stream(), fanOutQueues().stream())
                .map(StoreQueue::health)
                .toList();
    }

    @Override
    public void close() {
        queues.forEach(StoreQueue::close);
    }
}
