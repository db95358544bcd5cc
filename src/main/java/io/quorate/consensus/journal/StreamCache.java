package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.StreamState;
import java.sql.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Caches the state of recently written persistence IDs, so that a write needs no query first. The cache is valid
 * because there is only one writer. A failed transaction evicts the IDs that it involved. For the writer's thread only.
 */
final class StreamCache {

    private static final int CAPACITY = 10_000;

    private final Map<String, StreamState> states = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, StreamState> eldest) {
            return size() > CAPACITY;
        }
    };

    private @Nullable Connection connection;

    Optional<StreamState> get(String persistenceId) {
        return Optional.ofNullable(states.get(persistenceId));
    }

    void putAll(Map<String, StreamState> updatedStates) {
        states.putAll(updatedStates);
    }

    /**
     * Clears the cache after a reconnect, because the new connection may lead to another server that lacks the last
     * writes.
     */
    @SuppressWarnings("ReferenceEquality")
    void clearIfConnectionChanged(Connection current) {
        if (current != connection) {
            states.clear();
            connection = current;
        }
    }

    void remove(String persistenceId) {
        states.remove(persistenceId);
    }
}
