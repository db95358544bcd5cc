package io.quorate.bench.fleet;

import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts and controls {@link Simulator} processes. Not thread-safe. */
public final class SimulatedFleet implements AutoCloseable {
    public static final int CLUSTER_SIZE = Simulator.CLUSTER_SIZE;

    /** Limited by file descriptors: each server needs one, plus one per connection. */
    private static final int CLUSTERS_PER_PROCESS = 850;

    private final int port = FreePort.allocate();
    private final int clusters;
    private final List<Process> processes = new ArrayList<>();

    public SimulatedFleet(int clusters) throws IOException {
        this(clusters, List.of());
    }

    /** @param tlsFiles the certificate and the key with which the servers offer TLS; empty for no TLS */
    public SimulatedFleet(int clusters, List<Path> tlsFiles) throws IOException {
        this.clusters = clusters;
        for (int firstCluster = 0; firstCluster < clusters; firstCluster += CLUSTERS_PER_PROCESS) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx128m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Simulator.class.getName(),
                    Integer.toString(port),
                    Integer.toString(firstCluster),
                    Integer.toString(Math.min(CLUSTERS_PER_PROCESS, clusters - firstCluster))));
            tlsFiles.forEach(file -> command.add(file.toString()));
            processes.add(new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
        resetCounters();
    }

    /** The servers of the chosen clusters, each primary before its replicas. */
    public List<InstanceKey> servers(IntPredicate clusterFilter) {
        return keys(id -> clusterFilter.test(id / CLUSTER_SIZE));
    }

    /** The original primaries of the chosen clusters. */
    public List<InstanceKey> primaries(IntPredicate clusterFilter) {
        return keys(id -> id % CLUSTER_SIZE == 0 && clusterFilter.test(id / CLUSTER_SIZE));
    }

    private List<InstanceKey> keys(IntPredicate idFilter) {
        return IntStream.range(0, clusters * CLUSTER_SIZE)
                .filter(idFilter)
                .mapToObj(id -> Simulator.key(id, port))
                .toList();
    }

    public void makeUnresponsive(List<InstanceKey> servers) {
        sendCommand(servers.stream().map(InstanceKey::host).collect(Collectors.joining(" ", "UNRESPONSIVE ", "")));
    }

    public void kill(List<InstanceKey> servers) {
        sendCommand(servers.stream().map(InstanceKey::host).collect(Collectors.joining(" ", "DEAD ", "")));
    }

    public void resetCounters() {
        sendCommand("reset");
    }

    /** The number of live servers that were probed since the counters were reset. */
    public long probedServerCount() {
        return sendCommand("probed").getSum();
    }

    public long probeCount() {
        return sendCommand("probes").getSum();
    }

    public long pingCount() {
        return sendCommand("pings").getSum();
    }

    /** The longest time that a live server went without a probe since the reset. */
    public Duration longestProbeGap() {
        return Duration.ofNanos(sendCommand("gap").getMax());
    }

    /** The number of former replicas that can commit. */
    public long promotedCount() {
        return sendCommand("promoted").getSum();
    }

    /** The number of replicas that replicate from a promoted server. */
    public long repointedCount() {
        return sendCommand("repointed").getSum();
    }

    /** Sets up semi-sync on all clusters. Call before the first node connects. */
    public void makeLossless() {
        sendCommand("lossless");
    }

    public long loginCount() {
        return sendCommand("logins").getSum();
    }

    public long writableCount() {
        return sendCommand("writable").getSum();
    }

    public Duration cpuTime() {
        return processes.stream()
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private LongSummaryStatistics sendCommand(String command) {
        LongSummaryStatistics responses = new LongSummaryStatistics();
        try {
            for (Process process : processes) {
                process.outputWriter().append(command).append('\n').flush();
            }
            for (Process process : processes) {
                String response = process.inputReader().readLine();
                if (response == null) {
                    throw new IOException("The simulator has exited; see its error above, and check ulimit -n");
                }
                responses.accept(Long.parseLong(response));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return responses;
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
