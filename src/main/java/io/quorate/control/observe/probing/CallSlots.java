package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;

/**
 * Spreads the regular calls of a large fleet evenly over their period, in batches. Waking the threads and refilling the
 * CPU's caches costs more than a single call.
 *
 * <p>The replicas of a source share a slot, so that one analysis can cover all of them. The source has another slot,
 * because the checks for errant and missing transactions need to know which of two probes came first.
 */
final class CallSlots {

    /** Up to this many sources, each call simply follows the previous one by a full period. */
    private static final int MAX_UNBATCHED_SOURCES = 30;

    private static final long MAX_SLOT_MILLIS = 500;
    private static final int SOURCES_PER_SLOT = 32;

    private CallSlots() {}

    /**
     * The time until the server's next slot: more than zero, and never more than the period.
     *
     * @param source the server's source, or the server itself
     */
    static Duration delay(InstanceKey server, InstanceKey source, Duration period, int sourceCount, Instant now) {
        if (sourceCount <= MAX_UNBATCHED_SOURCES) {
            return period;
        }
        long millis = period.toMillis();
        long slots = Math.max(2, Math.max(millis / MAX_SLOT_MILLIS, sourceCount / SOURCES_PER_SLOT));
        // Fibonacci hashing spreads consecutive host names, and moves a slot only a little when the fleet grows.
        long slot = (Integer.toUnsignedLong(source.hashCode() * 0x9E3779B9) * slots) >>> Integer.SIZE;
        long offset = (server.equals(source) ? slot : slot + slots / 2) * millis / slots;
        return Duration.ofMillis(millis - Math.floorMod(now.toEpochMilli() - offset, millis));
    }
}
