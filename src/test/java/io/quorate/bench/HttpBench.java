package io.quorate.bench;

import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Measures requests per second for the calls that dashboards and scripts use most, over keep-alive connections with one
 * request at a time on each. The node is a {@code bin/quorate server} process that monitors a primary and three
 * replicas. This process generates the load with {@link KeepAliveClient} on the same machine.
 *
 * <p>Arguments: seconds for each path (default 10), number of connections (default 16).
 */
public final class HttpBench {

    private static final int REPLICAS = 3;
    private static final int WARM_UP_ROUNDS = 3;

    private HttpBench() {}

    /** The sorted request latencies in nanoseconds, the total duration, and the size of one response. */
    private static final class LoadResult {

        private final long[] latencyNanos;
        private final double seconds;
        private final int responseBytes;

        LoadResult(long[] latencyNanos, double seconds, int responseBytes) {
            this.latencyNanos = latencyNanos;
            this.seconds = seconds;
            this.responseBytes = responseBytes;
        }

        double perSecond() {
            return latencyNanos.length / seconds;
        }

        double percentileMillis(double quantile) {
            return latencyNanos[(int) Math.min(latencyNanos.length - 1, Math.round(latencyNanos.length * quantile))]
                    / 1e6;
        }
    }

    public static void main(String[] args)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        int seconds = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        int connections = args.length > 1 ? Integer.parseInt(args[1]) : 16;
        Report.begin("HTTP, " + connections + " connections, load generator on the same machine");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers = sandbox.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(REPLICAS)
                        .start();
                NodeProcess node = NodeProcess.start(
                        Installations.own(), List.of(servers.primary().key()))) {
            InstanceKey primary = servers.primary().key();
            List<String> paths = List.of(
                    "/api/clusters-info",
                    "/api/cluster/" + primary.host() + ":" + primary.port(),
                    "/api/instance/" + primary.host() + "/" + primary.port());
            awaitDiscovery(node, servers);
            for (int i = 0; i < WARM_UP_ROUNDS; i++) {
                for (String path : paths) {
                    runLoad(
                            node.port(),
                            path,
                            connections,
                            Duration.ofSeconds(seconds).dividedBy(2));
                }
            }
            for (String path : paths) {
                Duration cpuBefore = node.cpuTime();
                LoadResult loadResult = runLoad(node.port(), path, connections, Duration.ofSeconds(seconds));
                Report.line(
                        "%-32s %8.0f/s   p50 %.2f ms   p99 %.2f ms   %d bytes   node CPU %.3f ms per request",
                        path,
                        loadResult.perSecond(),
                        loadResult.percentileMillis(0.5),
                        loadResult.percentileMillis(0.99),
                        loadResult.responseBytes,
                        node.cpuTime().minus(cpuBefore).toNanos() / 1e6 / loadResult.latencyNanos.length);
            }
            Report.line("load average after: %s", Machine.loadAverage());
        }
    }

    private static void awaitDiscovery(NodeProcess node, SandboxTopology servers) throws TimeoutException {
        InstanceKey lastReplica = servers.replicas().get(REPLICAS - 1).key();
        Waiting.until("the last replica is known to the node", () -> {
            try (KeepAliveClient client = new KeepAliveClient(
                    node.port(), "/api/instance/" + lastReplica.host() + "/" + lastReplica.port())) {
                return client.send() > 0;
            } catch (IOException notDiscoveredYet) {
                return false;
            }
        });
    }

    private static LoadResult runLoad(int port, String path, int connections, Duration duration)
            throws InterruptedException, ExecutionException {
        ExecutorService clients = Executors.newFixedThreadPool(connections);
        try {
            long startNanos = System.nanoTime();
            long deadlineNanos = startNanos + duration.toNanos();
            List<Future<LoadResult>> futures = new ArrayList<>();
            for (int i = 0; i < connections; i++) {
                futures.add(clients.submit(() -> sendUntil(port, path, deadlineNanos)));
            }
            List<long[]> latenciesPerClient = new ArrayList<>();
            int responseBytes = 0;
            for (Future<LoadResult> future : futures) {
                latenciesPerClient.add(future.get().latencyNanos);
                responseBytes = future.get().responseBytes;
            }
            long[] allLatencies = latenciesPerClient.stream()
                    .flatMapToLong(Arrays::stream)
                    .sorted()
                    .toArray();
            return new LoadResult(allLatencies, (System.nanoTime() - startNanos) / 1e9, responseBytes);
        } finally {
            clients.shutdownNow();
        }
    }

    private static LoadResult sendUntil(int port, String path, long deadlineNanos) throws IOException {
        long[] latencyNanos = new long[1 << 16];
        int count = 0;
        int responseBytes = 0;
        try (KeepAliveClient client = new KeepAliveClient(port, path)) {
            for (long requestStartNanos = System.nanoTime(); requestStartNanos < deadlineNanos; ) {
                responseBytes = client.send();
                long requestEndNanos = System.nanoTime();
                if (count == latencyNanos.length) {
                    latencyNanos = Arrays.copyOf(latencyNanos, count * 2);
                }
                latencyNanos[count++] = requestEndNanos - requestStartNanos;
                requestStartNanos = requestEndNanos;
            }
        }
        return new LoadResult(Arrays.copyOf(latencyNanos, count), 0, responseBytes);
    }
}
