package io.quorate.adapters.mysql.connection;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Caches which servers accepted the account only over TLS. Thread-safe. */
final class TlsRequirements {

    private final LongSupplier nanoTime;
    private final Map<InstanceKey, Long> learnedAt = new ConcurrentHashMap<>();

    TlsRequirements(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param ttl zero for no expiry */
    boolean contains(InstanceKey key, Duration ttl) {
        Long learnedAtNanos = learnedAt.get(key);
        return learnedAtNanos != null
                && (ttl.isZero()
                        || Duration.ofNanos(nanoTime.getAsLong() - learnedAtNanos)
                                        .compareTo(ttl)
                                < 0);
    }

    void add(InstanceKey key) {
        learnedAt.put(key, nanoTime.getAsLong());
    }

    void remove(InstanceKey key) {
        learnedAt.remove(key);
    }
}
