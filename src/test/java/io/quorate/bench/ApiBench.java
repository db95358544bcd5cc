package io.quorate.bench;

import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.QuorateCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures the API under load.
 *
 * <p>Reads: a separate process serves a view of 1000 servers in 100 clusters. The view is static in one run. In the
 * other, 20 clusters are refreshed each second, as when every server is probed every five seconds.
 *
 * <p>Timeline: one client reads a page of the timeline of 100 and of 1000 clusters, each with its own history. In the
 * second run, each refresh adds an audit record.
 *
 * <p>Changes: 16 clients set tags and downtimes through the leader of three nodes on loopback, with every write synced,
 * after a one-minute warm-up. One run writes an audit record for each change and the other does not.
 *
 * <p>Arguments: seconds per measurement (default 6); {@code reads}, {@code timeline}, {@code changes} or {@code all}.
 */
public final class ApiBench {

    private static final int CLUSTERS = 100;
    private static final int REFRESHED_CLUSTERS = 20;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int CLIENTS = 16;

    /** JIT compilation of three nodes takes about this long on two cores. The measurement starts only afterwards. */
    private static final Duration WRITE_WARM_UP = Duration.ofSeconds(60);

    private final Duration duration;

    private ApiBench(Duration duration) {
        this.duration = duration;
    }

    /** Sends one request, and throws unless it succeeds. */
    @FunctionalInterface
    private interface Request {
        void send(int number) throws IOException;
    }

    private interface Connection extends AutoCloseable {
        Request request();

        @Override
        void close() throws IOException;
    }

    @FunctionalInterface
    private interface ConnectionFactory {
        Connection open(int client) throws IOException;
    }

    /** The latencies and total duration of one run. */
    private static final class LoadResult {

        private final long[] latencyNanos;
        private final double seconds;

        /** @param latencyNanos the request latencies in ascending order */
        LoadResult(long[] latencyNanos, double seconds) {
            this.latencyNanos = latencyNanos;
            this.seconds = seconds;
        }

        double perSecond() {
            return latencyNanos.length / seconds;
        }

        double percentileMillis(double quantile) {
            return latencyNanos[(int) Math.min(latencyNanos.length - 1, Math.round(latencyNanos.length * quantile))]
                    / 1e6;
        }
    }

    public static void main(String[] args) throws Exception {
        ApiBench bench = new ApiBench(Duration.ofSeconds(args.length > 0 ? Integer.parseInt(args[0]) : 6));
        String mode = args.length > 1 ? args[1] : "all";
        Report.begin("The API: " + CLUSTERS * FleetServer.CLUSTER_SIZE + " servers in " + CLUSTERS
                + " clusters; changes sent by " + CLIENTS + " clients to 3 nodes");
        if (mode.equals("timeline") || mode.equals("all")) {
            for (boolean isChanging : List.of(false, true)) {
                bench.measureTimeline(CLUSTERS, isChanging);
                bench.measureTimeline(10 * CLUSTERS, isChanging);
            }
        }
        if (mode.equals("reads") || mode.equals("all")) {
            bench.measureReads("static view", 0);
            bench.measureReads(REFRESHED_CLUSTERS + " clusters refreshed each second", REFRESHED_CLUSTERS);
        }
        if (mode.equals("changes") || mode.equals("all")) {
            bench.measureChanges("with audit records", /* isAudited= */ true);
            bench.measureChanges("without audit", /* isAudited= */ false);
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    // ---- reads

    private void measureReads(String label, int refreshedClusters)
            throws IOException, InterruptedException, ExecutionException {
        Process process = startServer(CLUSTERS, refreshedClusters, /* auditsRefreshes= */ false);
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            int port = readPort(out);
            List<String> paths = List.of(
                    "/api/instance/" + FleetServer.host(42, 7) + "/3306", "/api/clusters-info", "/api/all-instances");
            for (int i = 0; i < WARM_UP_ROUNDS; i++) {
                for (String path : paths) {
                    runLoad(CLIENTS, duration.dividedBy(2), client -> openReadConnection(port, path));
                }
            }
            Report.line("%s", label);
            for (String path : paths) {
                LoadResult allClientsResult = runLoad(CLIENTS, duration, client -> openReadConnection(port, path));
                LoadResult singleClientResult =
                        runLoad(1, duration.dividedBy(2), client -> openReadConnection(port, path));
                Report.line(
                        "  %-34s %8.0f/s with %d clients, p99 %.2f ms; with 1 client p50 %.2f ms, p99 %.2f ms; %d kB",
                        path,
                        allClientsResult.perSecond(),
                        CLIENTS,
                        allClientsResult.percentileMillis(0.99),
                        singleClientResult.percentileMillis(0.5),
                        singleClientResult.percentileMillis(0.99),
                        responseSize(port, path) / 1024);
            }
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
    }

    private void measureTimeline(int clusters, boolean isChanging)
            throws IOException, InterruptedException, ExecutionException {
        Process process = startServer(clusters, REFRESHED_CLUSTERS, isChanging);
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            int port = readPort(out);
            for (String path :
                    List.of("/api/v2/timeline", "/api/v2/clusters/" + FleetServer.host(42, 0) + "/timeline")) {
                runLoad(1, duration, client -> openReadConnection(port, path));
                LoadResult result = runLoad(1, duration, client -> openReadConnection(port, path));
                Report.line(
                        "%4d clusters, %s history, %-40s p50 %.2f ms, p99 %.2f ms, worst %.1f ms",
                        clusters,
                        isChanging ? "changing" : "constant",
                        path,
                        result.percentileMillis(0.5),
                        result.percentileMillis(0.99),
                        result.percentileMillis(1));
            }
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
    }

    private static Process startServer(int clusters, int refreshedClusters, boolean auditsRefreshes)
            throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FleetServer.class.getName(),
                        Integer.toString(clusters),
                        Integer.toString(refreshedClusters),
                        Boolean.toString(auditsRefreshes))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Skips the log lines that the server prints before its port. */
    private static int readPort(BufferedReader out) throws IOException {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.matches("\\d+")) {
                return Integer.parseInt(line);
            }
        }
        throw new IOException("the server exited before it printed its port");
    }

    private static Connection openReadConnection(int port, String path) throws IOException {
        KeepAliveClient client = new KeepAliveClient(port, path);
        return new Connection() {
            @Override
            public Request request() {
                return number -> client.send();
            }

            @Override
            public void close() throws IOException {
                client.close();
            }
        };
    }

    private static int responseSize(int port, String path) throws IOException {
        try (KeepAliveClient client = new KeepAliveClient(port, path)) {
            return client.send();
        }
    }

    // ---- changes

    private void measureChanges(String label, boolean isAudited) throws Exception {
        try (Network network = new LoopbackNetwork(3);
                QuorateCluster raftCluster = QuorateCluster.of(
                                network,
                                KeyValueBench.nodeOptions()
                                        .with("AuditToBackendDB", Boolean.toString(isAudited))
                                        .with("MySQLHostnameResolveMethod", "\"none\"")
                                        // A long timeout prevents elections during the measurement on a busy machine.
                                        .with("RaftElectionTimeoutMillis", "5000"))
                        .start()) {
            InetSocketAddress leader = raftCluster.leader().httpAddress();
            ConnectionFactory connectionFactory = client -> openWriteConnection(leader, client);
            runLoad(CLIENTS, WRITE_WARM_UP, connectionFactory);
            LoadResult loadResult = runLoad(CLIENTS, duration, connectionFactory);
            Report.line(
                    "tags and downtimes, %d clients, %-30s %7.0f/s   p50 %.2f ms   p99 %.2f ms",
                    CLIENTS,
                    label,
                    loadResult.perSecond(),
                    loadResult.percentileMillis(0.5),
                    loadResult.percentileMillis(0.99));
        }
    }

    private static Connection openWriteConnection(InetSocketAddress leader, int client) {
        TagsAndDowntimes changes = new TagsAndDowntimes(leader, client);
        return new Connection() {
            @Override
            public Request request() {
                return changes::send;
            }

            @Override
            public void close() {
                changes.close();
            }
        };
    }

    // ---- load

    private static LoadResult runLoad(int clients, Duration duration, ConnectionFactory connectionFactory)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            long startNanos = System.nanoTime();
            long deadlineNanos = startNanos + duration.toNanos();
            List<Future<long[]>> futures = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                int client = i;
                futures.add(threads.submit(() -> sendUntil(deadlineNanos, client, connectionFactory)));
            }
            List<long[]> latenciesPerClient = new ArrayList<>();
            for (Future<long[]> future : futures) {
                latenciesPerClient.add(future.get());
            }
            return new LoadResult(
                    latenciesPerClient.stream()
                            .flatMapToLong(Arrays::stream)
                            .sorted()
                            .toArray(),
                    (System.nanoTime() - startNanos) / 1e9);
        } finally {
            threads.shutdownNow();
        }
    }

    private static long[] sendUntil(long deadlineNanos, int client, ConnectionFactory connectionFactory)
            throws IOException {
        long[] latencyNanos = new long[1 << 14];
        int count = 0;
        try (Connection connection = connectionFactory.open(client)) {
            Request request = connection.request();
            for (long requestStartNanos = System.nanoTime(); requestStartNanos < deadlineNanos; ) {
                request.send(count);
                long requestEndNanos = System.nanoTime();
                if (count == latencyNanos.length) {
                    latencyNanos = Arrays.copyOf(latencyNanos, count * 2);
                }
                latencyNanos[count++] = requestEndNanos - requestStartNanos;
                requestStartNanos = requestEndNanos;
            }
        }
        return Arrays.copyOf(latencyNanos, count);
    }
}
