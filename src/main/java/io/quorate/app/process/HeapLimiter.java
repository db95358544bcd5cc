package io.quorate.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps the heap in proportion to the live data. JDK 25's serial collector grows the old generation up to its maximum
 * before it collects that generation, and it resizes the young generation only then. Other collectors are left alone.
 */
public final class HeapLimiter {

    private static final long MIN_GROWTH_BYTES = 32L << 20;

    private HeapLimiter() {}

    /** The old generation of the serial collector; empty with any other collector. */
    public static Optional<MemoryPoolMXBean> oldGeneration() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .findFirst();
    }

    /** @param mayPause whether the node can afford the pause of a collection now; asked only if one is due */
    public static void collectIfDue(BooleanSupplier mayPause) {
        oldGeneration()
                .filter(pool -> isDue(
                        pool.getUsage().getUsed(), pool.getCollectionUsage().getUsed()))
                .filter(pool -> mayPause.getAsBoolean())
                .ifPresent(pool -> System.gc());
    }

    /** @param liveBytes what the last full collection left */
    static boolean isDue(long usedBytes, long liveBytes) {
        return usedBytes - liveBytes > Math.max(MIN_GROWTH_BYTES, liveBytes / 2);
    }
}
