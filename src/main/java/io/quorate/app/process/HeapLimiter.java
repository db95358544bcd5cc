package io.quorate.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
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

    private static final long BASE_LIVE_BYTES = 32L << 20;
    private static final long LIVE_BYTES_PER_SERVER = 48L << 10;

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

    /** The live data of a node that monitors so many servers, with TLS, which takes half of the share of each. */
    public static long estimateLiveBytes(int servers) {
        return BASE_LIVE_BYTES + servers * LIVE_BYTES_PER_SERVER;
    }

    /**
     * Makes the collector size the young generation for the launcher's initial heap. That takes a full collection, which is
     * short only while the process is starting.
     */
    public static void growYoungGeneration() {
        oldGeneration().ifPresent(pool -> System.gc());
    }

    /**
     * Must be called once a second, by one thread at a time.
     *
     * @param expectedLiveBytes see {@link #isWorthAPause}; 0 if pauses matter less than memory
     * @param mayPause whether the node can afford the pause of a collection now; asked only if one is due
     */
    public void collectIfDue(long expectedLiveBytes, BooleanSupplier mayPause) {
        oldGeneration()
                .filter(pool -> isDue(
                        pool.getUsage().getUsed(), pool.getCollectionUsage().getUsed()))
                .filter(pool -> isWorthAPause(pool.getUsage(), expectedLiveBytes))
                .filter(pool -> mayPause.getAsBoolean())
                .ifPresent(pool -> System.gc());
    }

    /**
     * A heap that is filling with the expected live data holds little garbage, so it may grow to 2.5 times that data. It
     * must not become full, because the JVM would then collect it even during a failover.
     */
    static boolean isWorthAPause(MemoryUsage usage, long expectedLiveBytes) {
        return usage.getUsed() > Math.min(expectedLiveBytes * 5 / 2, usage.getMax() * 3 / 4);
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
