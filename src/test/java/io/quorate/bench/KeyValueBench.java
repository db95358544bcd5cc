package io.quorate.bench;

import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.bench.KeyValueLoad.ConnectionFactory;
import io.quorate.bench.KeyValueLoad.Kind;
import io.quorate.bench.KeyValueLoad.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;

/**
 * Compares the key-value store with etcd. Each runs three nodes on loopback and syncs every write. They take turns on
 * the same disk for several rounds. Each turn begins with a one-minute write warm-up.
 *
 * <p>Each client has its own connection to the leader and sends one request at a time: gRPC over HTTP/2 to etcd, JSON
 * over HTTP/1.1 to Quorate. Both clients are minimal implementations in this package.
 *
 * <p>Arguments: seconds per measurement (default 8), rounds (default 3), clients (default 64).
 */
public final class KeyValueBench {

    /** Under concurrent writes, JIT compilation of three nodes takes about this long on two cores. */
    private static final Duration WARM_UP = Duration.ofSeconds(60);

    private record Workload(Kind kind, int clients) {
        @Override
        public String toString() {
            return (kind == Kind.WRITE ? "writes" : "linearizable reads") + ", " + clients
                    + (clients == 1 ? " client" : " clients");
        }
    }

    private record Measurement(double perSecond, double p50, double p99) {}

    private final Duration duration;
    private final List<Workload> workloads;
    private final Map<Workload, List<Measurement>> etcdResults = new LinkedHashMap<>();
    private final Map<Workload, List<Measurement>> quorateResults = new LinkedHashMap<>();

    private KeyValueBench(Duration duration, int clients) {
        this.duration = duration;
        this.workloads = List.of(
                new Workload(Kind.WRITE, clients),
                new Workload(Kind.READ, clients),
                new Workload(Kind.WRITE, 1),
                new Workload(Kind.READ, 1));
    }

    public static void main(String[] args)
            throws IOException, TimeoutException, ExecutionException, InterruptedException {
        int seconds = args.length > 0 ? Integer.parseInt(args[0]) : 8;
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 3;
        int clients = args.length > 2 ? Integer.parseInt(args[2]) : 64;
        Report.begin("Key-value store, 256-byte values, 3 nodes on loopback, every write synced");
        new KeyValueBench(Duration.ofSeconds(seconds), clients).run(rounds);
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private void run(int rounds) throws IOException, TimeoutException, ExecutionException, InterruptedException {
        if (EtcdCluster.isInstalled()) {
            Report.line("compared with %s", EtcdCluster.version());
        } else {
            Report.line("etcd is not installed (Debian package etcd-server), so the comparison is skipped");
        }
        for (int round = 1; round <= rounds; round++) {
            Report.line("round %d", round);
            if (EtcdCluster.isInstalled()) {
                try (EtcdCluster etcd = EtcdCluster.start()) {
                    int leaderPort = etcd.leaderPort();
                    measure("etcd", etcdResults, () -> etcd.connect(leaderPort));
                }
            }
            try (Network network = new LoopbackNetwork(3);
                    QuorateCluster raftCluster =
                            QuorateCluster.of(network, nodeOptions()).start()) {
                InetSocketAddress leader = raftCluster.leader().httpAddress();
                measure("quorate", quorateResults, () -> new HraftdConnection(leader));
            }
        }
        workloads.forEach(this::printComparison);
    }

    /** Returns options that start nodes with {@code bin/quorate}, which creates its CDS archive on the first run. */
    static NodeOptions nodeOptions() throws IOException {
        return NodeOptions.fromInstallation(
                Path.of(System.getProperty("quorate.home", ".")).toAbsolutePath());
    }

    private void measure(String name, Map<Workload, List<Measurement>> results, ConnectionFactory connectionFactory)
            throws IOException, ExecutionException, InterruptedException {
        KeyValueLoad.fill(workloads.get(0).clients, connectionFactory);
        KeyValueLoad.run(Kind.WRITE, workloads.get(0).clients, WARM_UP, connectionFactory);
        for (Workload workload : workloads) {
            KeyValueLoad.run(workload.kind, workload.clients, duration, connectionFactory);
        }
        for (Workload workload : workloads) {
            Outcome loadResult = KeyValueLoad.run(workload.kind, workload.clients, duration, connectionFactory);
            Measurement measurement = new Measurement(
                    loadResult.perSecond(), loadResult.percentileMillis(0.5), loadResult.percentileMillis(0.99));
            Report.line(
                    "%-8s %-32s %7.0f/s   p50 %6.2f ms   p99 %6.2f ms",
                    name, workload, measurement.perSecond, measurement.p50, measurement.p99);
            results.computeIfAbsent(workload, k -> new ArrayList<>()).add(measurement);
        }
    }

    private void printComparison(Workload workload) {
        if (etcdResults.isEmpty()) {
            return;
        }
        Report.line(
                "%-32s quorate %.0f/s, etcd %.0f/s, ratio %.2f;  p50 %.2f and %.2f ms, ratio %.2f;"
                        + "  p99 %.2f and %.2f ms, ratio %.2f",
                workload,
                median(quorateResults, workload, Measurement::perSecond),
                median(etcdResults, workload, Measurement::perSecond),
                ratio(workload, Measurement::perSecond),
                median(quorateResults, workload, Measurement::p50),
                median(etcdResults, workload, Measurement::p50),
                ratio(workload, Measurement::p50),
                median(quorateResults, workload, Measurement::p99),
                median(etcdResults, workload, Measurement::p99),
                ratio(workload, Measurement::p99));
    }

    private double ratio(Workload workload, ToDoubleFunction<Measurement> metric) {
        return median(quorateResults, workload, metric) / median(etcdResults, workload, metric);
    }

    private static double median(
            Map<Workload, List<Measurement>> results, Workload workload, ToDoubleFunction<Measurement> metric) {
        return new Series(results.getOrDefault(workload, List.of()).stream()
                        .mapToDouble(metric)
                        .toArray())
                .median();
    }
}
