package io.quorate.adapters.kv;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Passes each publication on to destinations that are discovered at run time, such as Consul's data centers. Each
 * destination has its own queue, so a destination that is down delays no other. A write fails only if the list of
 * destinations (the catalog) cannot be read.
 */
final class FanOut implements KeyValueStore {

    private final String name;
    private final Catalog catalog;
    private final Publisher.Listener listener;
    private final InstantSource clock;

    /** Guarded by this, as is {@link #isClosed}. */
    private final Map<String, StoreQueue> queues = new TreeMap<>();

    private boolean isClosed;

    FanOut(String name, Catalog catalog, Publisher.Listener listener, InstantSource clock) {
        this.name = name;
        this.catalog = catalog;
        this.listener = listener;
        this.clock = clock;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public WriteOutcome write(Publication publication) throws StoreException {
        updateDestinations(catalog.destinations());
        queues().forEach(queue -> queue.offer(publication));
        return new WriteOutcome.Unchanged();
    }

    synchronized List<StoreQueue> queues() {
        return List.copyOf(queues.values());
    }

    private synchronized void updateDestinations(List<KeyValueStore> destinations) {
        if (isClosed) {
            return;
        }
        Map<String, StoreQueue> previousQueues = new TreeMap<>(queues);
        queues.clear();
        for (KeyValueStore destination : destinations) {
            StoreQueue queue = previousQueues.remove(destination.name());
            if (queue == null) {
                queue = new StoreQueue(destination, listener, clock);
                queue.start();
            }
            queues.put(destination.name(), queue);
        }
        previousQueues.values().forEach(StoreQueue::close);
    }

    @Override
    public synchronized void close() {
        updateDestinations(List.of());
        isClosed = true;
    }
}
