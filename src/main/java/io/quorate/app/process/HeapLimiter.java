package io.quorate.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps the heap in proportion to the live data. JDK 25's serial collector grows the old generation up to its maximum
 * before it collects that generation, and it resizes the young generation only then. Other collectors are left alone.
 */
public final class HeapLimiter {

    private static final long MIN_GROWTH_BYTES = 32L << 20;

    /** From this much live data on, a full collection takes several tenths of a second. */
    private static final long LARGE_HEAP_BYTES = 80L << 20;

    private static final int MEASURED_SECONDS = 60;

    /** Faster growth means that the fleet grows, or that the young generation is too small for it. */
    private static final long SLOW_GROWTH_BYTES_PER_SECOND = 1L << 20;

    /** One value for each second since the last full collection, up to {@link #MEASURED_SECONDS}. */
    private final Deque<Long> recentUsedBytes = new ArrayDeque<>();

    /** The old generation of the serial collector; empty with any other collector. */
    public static Optional<MemoryPoolMXBean> oldGeneration() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .findFirst();
    }

    /**
     * Must be called once a second, by one thread at a time.
     *
     * @param mayPause whether the node can afford the pause of a collection now; asked only if one is due
     */
    public void collectIfDue(BooleanSupplier mayPause) {
        oldGeneration()
                .filter(pool -> isDue(
                        pool.getUsage().getUsed(), pool.getCollectionUsage().getUsed()))
                .filter(pool -> mayPause.getAsBoolean())
                .ifPresent(pool -> System.gc());
    }

    /**
     * A large heap that grows slowly may grow further, because each collection risks the node's leadership and only
     * saves memory. A burst, as from a backup or a large outage, does not count as fast growth.
     *
     * @param liveBytes what the last full collection left
     */
    boolean isDue(long usedBytes, long liveBytes) {
        if (!recentUsedBytes.isEmpty() && usedBytes < recentUsedBytes.getLast()) {
            recentUsedBytes.clear();
        }
        recentUsedBytes.addLast(usedBytes);
        long earlierBytes =
                recentUsedBytes.size() > MEASURED_SECONDS ? recentUsedBytes.removeFirst() : recentUsedBytes.getFirst();
        boolean growsSlowly = usedBytes - earlierBytes < SLOW_GROWTH_BYTES_PER_SECOND * recentUsedBytes.size();
        long allowedGrowth = growsSlowly && liveBytes >= LARGE_HEAP_BYTES ? liveBytes * 3 / 2 : liveBytes / 2;
        return usedBytes - liveBytes > Math.max(MIN_GROWTH_BYTES, allowedGrowth);
    }
}
