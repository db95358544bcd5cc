package io.quorate.adapters.kv;

import java.time.Instant;
import java.util.Optional;

/**
 * The publishing status of one store.
 *
 * @param pending the number of publications that are not written yet
 * @param lastWritten when a write last succeeded or was found to be unnecessary; empty if that has never happened
 * @param failingSince when the current series of failures began; empty if no publication awaits a retry
 * @param error the store's last error; empty if no publication awaits a retry
 */
public record StoreHealth(
        String store,
        int pending,
        Optional<Instant> lastWritten,
        Optional<Instant> failingSince,
        Optional<String> error) {}
