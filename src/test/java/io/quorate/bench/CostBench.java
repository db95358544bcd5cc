package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;

/**
 * Measures what one write request costs the leader and a follower in a three-node Raft cluster on loopback: CPU time,
 * voluntary context switches and bytes written. Unlike elapsed time, these values are comparable on a busy machine. If
 * the folder of another build is given, each build runs its own Raft cluster, and the two are measured alternately.
 *
 * <p>Arguments: requests per round (default 2000), rounds (default 5), folder of another build (optional).
 */
public final class CostBench {

    private enum Workload {
        SINGLE_KEY_VALUE_WRITER("key-value writes, 1 client", 1),
        MANY_KEY_VALUE_WRITERS("key-value writes, 64 clients", 64),
        TAGS_AND_DOWNTIMES("tags and downtimes, 16 clients", 16);

        private final String label;
        private final int clients;

        Workload(String label, int clients) {
            this.label = label;
            this.clients = clients;
        }

        RequestSender connect(InetSocketAddress node, int client) {
            return this == TAGS_AND_DOWNTIMES
                    ? new TagsAndDowntimes(node, client)
                    : new KeyValueWrites(new HraftdConnection(node), client);
        }
    }

    /** A client connection that sends the request with the given number and waits for the response. */
    interface RequestSender extends AutoCloseable {
        void send(int number) throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Costs are per request; {@code p50} and {@code p99} are in milliseconds. */
    private record Measurement(ProcessCost leader, ProcessCost follower, double p50, double p99) {}

    private final int requests;
    private final int rounds;
    private final Map<String, Path> installations = new LinkedHashMap<>();
    private final Map<String, List<Measurement>> results = new LinkedHashMap<>();

    private CostBench(int requests, int rounds) {
        this.requests = requests;
        this.rounds = rounds;
    }

    public static void main(String[] args) throws Exception {
        CostBench bench = new CostBench(
                args.length > 0 ? Integer.parseInt(args[0]) : 2000, args.length > 1 ? Integer.parseInt(args[1]) : 5);
        bench.installations.put(
                "this", Path.of(System.getProperty("quorate.home", ".")).toAbsolutePath());
        if (args.length > 2) {
            bench.installations.put("other", Path.of(args[2]).toAbsolutePath());
        }
        Report.begin("Cost of one write request on the leader and a follower");
        bench.run();
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private void run() throws Exception {
        Map<String, QuorateCluster> raftClusters = new LinkedHashMap<>();
        try {
            for (Map.Entry<String, Path> installation : installations.entrySet()) {
                NodeOptions options = NodeOptions.fromInstallation(installation.getValue())
                        .with("MySQLHostnameResolveMethod", "\"none\"")
                        // A long timeout prevents elections during the measurement on a busy machine.
                        .with("RaftElectionTimeoutMillis", "5000");
                raftClusters.put(
                        installation.getKey(),
                        QuorateCluster.of(new LoopbackNetwork(3), options).start());
            }
            for (Workload workload : Workload.values()) {
                for (int round = 0; round <= rounds; round++) {
                    for (Map.Entry<String, QuorateCluster> raftClusterEntry : raftClusters.entrySet()) {
                        Measurement measurement = measure(raftClusterEntry.getValue(), workload);
                        // Round 0 is the JIT warm-up.
                        if (round > 0) {
                            results.computeIfAbsent(
                                            workload.label + " " + raftClusterEntry.getKey(), k -> new ArrayList<>())
                                    .add(measurement);
                        }
                    }
                }
                installations.keySet().forEach(installation -> report(workload.label, installation));
            }
        } finally {
            raftClusters.values().forEach(QuorateCluster::close);
        }
    }

    private Measurement measure(QuorateCluster raftCluster, Workload workload)
            throws IOException, InterruptedException, ExecutionException {
        ClusterNode leader = raftCluster.leader();
        ClusterNode follower = raftCluster.others(leader).get(0);
        ProcessCost leaderBefore = ProcessCost.of(leader.process().pid());
        ProcessCost followerBefore = ProcessCost.of(follower.process().pid());
        long[] latencyNanos = runLoad(workload, leader.httpAddress());
        return new Measurement(
                ProcessCost.of(leader.process().pid()).minus(leaderBefore).dividedBy(latencyNanos.length),
                ProcessCost.of(follower.process().pid()).minus(followerBefore).dividedBy(latencyNanos.length),
                latencyNanos[latencyNanos.length / 2] / 1e6,
                latencyNanos[latencyNanos.length - 1 - latencyNanos.length / 100] / 1e6);
    }

    private void report(String workloadName, String installation) {
        Report.line(
                "%-32s %-6s leader %.3f ms CPU, %.1f context switches, %.1f kB written; follower %.3f ms CPU, %.1f context switches, %.1f kB written;"
                        + " p50 %.2f ms, p99 %.2f ms",
                workloadName,
                installation,
                median(workloadName, installation, measurement -> measurement.leader.cpuMillis()),
                median(workloadName, installation, measurement -> measurement.leader.contextSwitches()),
                median(workloadName, installation, measurement -> measurement.leader.writtenBytes() / 1024),
                median(workloadName, installation, measurement -> measurement.follower.cpuMillis()),
                median(workloadName, installation, measurement -> measurement.follower.contextSwitches()),
                median(workloadName, installation, measurement -> measurement.follower.writtenBytes() / 1024),
                median(workloadName, installation, Measurement::p50),
                median(workloadName, installation, Measurement::p99));
    }

    private double median(String workloadName, String installation, ToDoubleFunction<Measurement> metric) {
        return new Series(results.getOrDefault(workloadName + " " + installation, List.of()).stream()
                        .mapToDouble(metric)
                        .toArray())
                .median();
    }

    /** Returns the sorted request latencies in nanoseconds. */
    private long[] runLoad(Workload workload, InetSocketAddress node) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(workload.clients);
        try {
            List<Future<long[]>> futures = new ArrayList<>();
            for (int i = 0; i < workload.clients; i++) {
                int client = i;
                futures.add(threads.submit(() -> send(workload.connect(node, client), requests / workload.clients)));
            }
            List<long[]> latenciesPerClient = new ArrayList<>();
            for (Future<long[]> future : futures) {
                latenciesPerClient.add(future.get());
            }
            return latenciesPerClient.stream()
                    .flatMapToLong(Arrays::stream)
                    .sorted()
                    .toArray();
        } finally {
            threads.shutdownNow();
        }
    }

    private static long[] send(RequestSender connection, int count) throws IOException {
        long[] latencyNanos = new long[count];
        try (connection) {
            for (int i = 0; i < count; i++) {
                long requestStartNanos = System.nanoTime();
                connection.send(i);
                latencyNanos[i] = System.nanoTime() - requestStartNanos;
            }
        }
        return latencyNanos;
    }

    /** Writes a client's keys in rotation. */
    private record KeyValueWrites(HraftdConnection connection, int client) implements RequestSender {

        private static final String VALUE = "v".repeat(256);

        @Override
        public void send(int number) throws IOException {
            connection.put("bench-" + client + "-" + number % KeyValueLoad.KEYS_PER_CLIENT, VALUE);
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
