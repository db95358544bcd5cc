package io.quorate.app.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.app.process.HeapLimiter;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Warns while the node still works that its limits are too low for its fleet. The formulas are in docs/sizing.md. */
final class ResourceChecks {

    private static final long MIB = 1 << 20;

    /** The young generation takes a third of the heap, and the rest needs room for garbage and for recoveries. */
    private static final int HEAP_PER_LIVE_BYTE = 2;

    private static final int BASE_FILES = 500;

    /** One for probes, and a share of those that recoveries and logins to hung servers need in a large outage. */
    private static final double FILES_PER_SERVER = 1.5;

    private ResourceChecks() {}

    static List<HealthCheck> ofThisProcess(IntSupplier serverCount) {
        return List.of(
                () -> checkMemory(
                        serverCount.getAsInt(),
                        measuredLiveBytes(),
                        Runtime.getRuntime().maxMemory()),
                () -> ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? checkFiles(serverCount.getAsInt(), unix.getMaxFileDescriptorCount())
                        : Optional.empty());
    }

    private static long measuredLiveBytes() {
        return HeapLimiter.oldGeneration()
                .map(pool -> pool.getCollectionUsage().getUsed())
                .orElse(0L);
    }

    /** @param measuredLiveBytes exceeds the estimate with TLS, long GTID sets or many keys; 0 if unknown */
    static Optional<HealthProblem> checkMemory(int servers, long measuredLiveBytes, long maxHeapBytes) {
        long needed = HEAP_PER_LIVE_BYTE * Math.max(measuredLiveBytes, HeapLimiter.estimateLiveBytes(servers));
        return needed <= maxHeapBytes
                ? Optional.empty()
                : Optional.of(new HealthProblem(
                        Code.MEMORY_LOW,
                        "the node needs a heap of " + needed / MIB + " MB for its data and " + servers
                                + " servers, but may use only " + maxHeapBytes / MIB
                                + " MB; give its host or container more memory, or raise -Xmx if you have set it"));
    }

    /** @param limit negative if there is none */
    static Optional<HealthProblem> checkFiles(int servers, long limit) {
        long needed = BASE_FILES + (long) (servers * FILES_PER_SERVER);
        return needed <= limit || limit < 0
                ? Optional.empty()
                : Optional.of(new HealthProblem(
                        Code.FILE_LIMIT_LOW,
                        "the node needs " + needed + " open files for " + servers + " servers, but may open only "
                                + limit + "; raise LimitNOFILE or ulimit -n, and restart the node"));
    }
}
