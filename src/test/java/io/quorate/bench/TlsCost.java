package io.quorate.bench;

import io.quorate.adapters.mysql.TestCertificates;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.app.process.Folders;
import io.quorate.bench.fleet.SimulatedFleet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Measures one node with the same simulated fleet twice, without and with TLS, and reports the difference for each
 * server.
 *
 * @param nodeOptions of a single node that monitors the given fleet
 * @param jdk the node's JDK, whose {@code jcmd} reads the live heap
 */
record TlsCost(
        int servers, Duration warmUp, Duration period, Function<SimulatedFleet, NodeOptions> nodeOptions, Path jdk) {

    /** @param cpuMicros for each second of the steady state, without the JIT compiler */
    private record Cost(double liveKilobytes, double cpuMicros) {}

    void report() throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("quorate-tls");
        try {
            TestCertificates certificates =
                    TestCertificates.create(folder, "ca").issueCertificate("server", "DNS:server");
            Cost plain = measure(List.of());
            Cost encrypted = measure(List.of(certificates.path("server.pem"), certificates.path("server-key.pem")));
            Report.line(
                    "TLS costs for each server: %.1f kB of live heap (%.1f instead of %.1f), and %.0f us of CPU time a second (%.0f instead of %.0f)",
                    encrypted.liveKilobytes() - plain.liveKilobytes(),
                    encrypted.liveKilobytes(),
                    plain.liveKilobytes(),
                    encrypted.cpuMicros() - plain.cpuMicros(),
                    encrypted.cpuMicros(),
                    plain.cpuMicros());
        } finally {
            Folders.delete(folder);
        }
    }

    /** Returns the node's whole cost, divided by the number of servers. */
    private Cost measure(List<Path> tlsFiles) throws IOException {
        try (SimulatedFleet fleet = new SimulatedFleet(servers / SimulatedFleet.CLUSTER_SIZE, tlsFiles);
                QuorateCluster nodes = QuorateCluster.of(new LoopbackNetwork(1), nodeOptions.apply(fleet))) {
            nodes.nodes().forEach(ClusterNode::start);
            long pid = nodes.leader().process().pid();
            int count = fleet.servers(_ -> true).size();
            FleetBench.await(nodes, "discovery", () -> fleet.probedServerCount() == count);
            Waiting.pause(warmUp);
            ProcessCost before = ProcessCost.of(pid);
            Waiting.pause(period);
            double cpuMillis = ProcessCost.of(pid).minus(before).cpuMillis();
            return new Cost(liveBytes(pid) / 1024.0 / count, 1e3 * cpuMillis / period.toSeconds() / count);
        }
    }

    /** The histogram follows a full collection, and ends with the line "Total OBJECTS BYTES". */
    private long liveBytes(long pid) throws IOException {
        Process jcmd = new ProcessBuilder(jdk.resolve("bin/jcmd").toString(), Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (!histogram.contains("\nTotal ")) {
            throw new IOException("jcmd cannot read the heap of the node: " + histogram);
        }
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
