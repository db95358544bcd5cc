package io.quorate.bench;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;

import com.sun.management.OperatingSystemMXBean;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Measures the cost of full probes: the CPU time of one probe, the maximum probe rate with 1, 10 and 40 real servers,
 * and the CPU time and heap per server of a node that probes every second.
 *
 * <p>Arguments: number of servers (default 40; fewer when memory is short), seconds per measurement (default 10).
 */
public final class ProbeBench {

    private static final int MEGABYTES_PER_SERVER = 300;
    private static final int PARALLEL_STARTS = 4;

    /**
     * The node's warm-up time, as a multiple of the measurement duration. The JVM warms up slowly because a node
     * probes each server only once a second.
     */
    private static final int NODE_WARM_UP_FACTOR = 9;

    private static final int NODE_MEASUREMENT_FACTOR = 3;

    private ProbeBench() {}

    public static void main(String[] args)
            throws InterruptedException, ExecutionException, ServerException, TimeoutException {
        int requestedServers = args.length > 0 ? Integer.parseInt(args[0]) : 40;
        Duration duration = Duration.ofSeconds(args.length > 1 ? Integer.parseInt(args[1]) : 10);
        Report.begin("Full probes of " + ServerDistribution.MYSQL_8_0);
        int serverCount =
                (int) Math.min(requestedServers, Math.max(1, Machine.availableMegabytes() / MEGABYTES_PER_SERVER));
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            List<InstanceKey> keys = startServers(sandbox, serverCount);
            Report.line("%d servers are running, each in its own process", keys.size());
            measureSingleProbe(keys.get(0), duration);
            for (int probedServers : IntStream.of(1, 10, 40)
                    .map(n -> Math.min(n, keys.size()))
                    .distinct()
                    .toArray()) {
                measureProbeRate(keys.subList(0, probedServers), duration);
            }
            measureNode(keys, duration);
            Report.line("load average after: %s", Machine.loadAverage());
        }
    }

    private static List<InstanceKey> startServers(Sandbox sandbox, int serverCount)
            throws InterruptedException, ExecutionException {
        ExecutorService executor = Executors.newFixedThreadPool(PARALLEL_STARTS);
        try {
            List<Future<SandboxServer>> futures = new ArrayList<>();
            for (int i = 0; i < serverCount; i++) {
                futures.add(executor.submit(() -> sandbox.start(ServerDistribution.MYSQL_8_0)));
            }
            List<InstanceKey> keys = new ArrayList<>();
            for (Future<SandboxServer> future : futures) {
                keys.add(future.get().key());
            }
            return keys;
        } finally {
            executor.shutdown();
        }
    }

    static JdbcServerGateways gateways() {
        MySqlSettings.NameResolution defaultResolution = MySqlSettings.NameResolution.DEFAULT;
        MySqlSettings settings = withNameResolution(
                MySqlSettingsFixtures.withAccount("quorate", Secret.of("quorate")),
                new MySqlSettings.NameResolution(
                        defaultResolution.resolve(),
                        MySqlSettings.NameResolution.OwnNameSource.AS_CONNECTED,
                        defaultResolution.rejectPattern(),
                        defaultResolution.expiry(),
                        defaultResolution.dnsTimeout(),
                        defaultResolution.defaultPort()));
        return singleAccountGateways(settings, InstantSource.system());
    }

    /** Probes sequentially on one thread, after a warm-up of the same duration. */
    private static void measureSingleProbe(InstanceKey key, Duration duration) throws ServerException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        try (ServerGateway gateway = gateways().forProbing(key)) {
            probeFor(gateway, duration);
            long cpuNanosBefore = threads.getCurrentThreadCpuTime();
            long startNanos = System.nanoTime();
            int probes = probeFor(gateway, duration);
            Report.line(
                    "one probe: %.3f ms CPU of its thread, %.3f ms elapsed (n=%d)",
                    (threads.getCurrentThreadCpuTime() - cpuNanosBefore) / 1e6 / probes,
                    (System.nanoTime() - startNanos) / 1e6 / probes,
                    probes);
        }
    }

    private static int probeFor(ServerGateway gateway, Duration duration) throws ServerException {
        int probes = 0;
        for (long end = System.nanoTime() + duration.toNanos(); System.nanoTime() < end; probes++) {
            gateway.probe();
        }
        return probes;
    }

    /** Uses one thread per server. The servers run on the same machine and use more CPU than this process. */
    private static void measureProbeRate(List<InstanceKey> keys, Duration duration)
            throws InterruptedException, ExecutionException {
        JdbcServerGateways gateways = gateways();
        ExecutorService threads = Executors.newFixedThreadPool(keys.size());
        try {
            long cpuNanosBefore = processCpuNanos();
            long startNanos = System.nanoTime();
            List<Future<Integer>> futures = new ArrayList<>();
            for (InstanceKey key : keys) {
                futures.add(threads.submit(() -> {
                    try (ServerGateway gateway = gateways.forProbing(key)) {
                        return probeFor(gateway, duration);
                    }
                }));
            }
            int probes = 0;
            for (Future<Integer> future : futures) {
                probes += future.get();
            }
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            Report.line(
                    "%2d server(s): %6.0f probes/s, %.3f ms CPU of this process per probe",
                    keys.size(), probes / seconds, (processCpuNanos() - cpuNanosBefore) / 1e6 / probes);
        } finally {
            threads.shutdown();
        }
    }

    /** Runs a node in this process, first with one server and then with all, each probed every second. */
    private static void measureNode(List<InstanceKey> keys, Duration duration) throws TimeoutException {
        Map<String, ?> fastPolling = Map.of("InstancePollSeconds", 1);
        long heapWithOneServer = measureNodeHeap(keys.subList(0, 1), fastPolling, duration);
        long heapWithAllServers = measureNodeHeap(keys, fastPolling, duration);
        if (keys.size() > 1) {
            Report.line(
                    "memory: %.0f KB of heap for each additional server",
                    (heapWithAllServers - heapWithOneServer) / 1024.0 / (keys.size() - 1));
        }
    }

    private static long measureNodeHeap(List<InstanceKey> keys, Map<String, ?> settings, Duration duration)
            throws TimeoutException {
        try (LocalNode node = LocalNode.withSeeds(keys, settings)) {
            Waiting.until(
                    "all servers are discovered",
                    () -> node.readModel().view().serverKeys().size() == keys.size());
            Waiting.pause(duration.multipliedBy(NODE_WARM_UP_FACTOR));
            long cpuNanosBefore = processCpuNanos();
            long startNanos = System.nanoTime();
            Waiting.pause(duration.multipliedBy(NODE_MEASUREMENT_FACTOR));
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            double millisPerSecond = (processCpuNanos() - cpuNanosBefore) / 1e6 / seconds;
            Report.line(
                    "a node that probes %d server(s) once a second: %.1f ms CPU per second, %.2f ms per probe",
                    keys.size(), millisPerSecond, millisPerSecond / keys.size());
            return usedHeap();
        }
    }

    private static long usedHeap() {
        for (int i = 0; i < 3; i++) {
            System.gc();
            Waiting.pause(Duration.ofMillis(200));
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long processCpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }
}
