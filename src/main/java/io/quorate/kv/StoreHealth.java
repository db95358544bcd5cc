package io.quorate.kv;

import java.time.Instant;
import java.util.Optional;

/**
 * How publishing in one store goes.
 *
 * @param pending publications that are still to be written
 * @param lastWritten when it last took one, or had it already; empty when it never did
 * @param failingSince since when a publication has been awaiting a retry; empty when none is
 * @param error what it said last; empty when no publication awaits a retry
 */
public record StoreHealth(
        String store,
        int pending,
        Optional<Instant> lastWritten,
        Optional<Instant> failingSince,
        Optional<String> error) {}
