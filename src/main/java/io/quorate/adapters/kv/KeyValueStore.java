package io.quorate.adapters.kv;

import java.util.List;
import java.util.Optional;

/** An external store in which the primaries of clusters are published. Used by one thread at a time. */
public interface KeyValueStore extends AutoCloseable {

    /** The store's name for messages. */
    String name();

    /**
     * Atomically writes a publication, unless the store has a newer one. Blocks. A delayed or concurrent write from any
     * node must never replace a newer publication.
     *
     * @throws StoreException if the write failed or its outcome is unknown
     */
    WriteOutcome write(Publication publication) throws StoreException;

    /**
     * Lists additional stores to publish to, such as other data centers. The call blocks. The listed stores share the
     * connections of the store that lists them.
     */
    @FunctionalInterface
    interface Catalog {
        List<KeyValueStore> destinations() throws StoreException;
    }

    /** Present if publications also go to destinations that are discovered at run time, such as other data centers. */
    default Optional<Catalog> catalog() {
        return Optional.empty();
    }

    /** Closes the connections. */
    @Override
    void close();
}
