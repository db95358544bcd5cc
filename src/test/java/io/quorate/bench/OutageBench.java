package io.quorate.bench;

import static io.quorate.bench.FleetBench.secondsSince;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.bench.fleet.SimulatedFleet;
import io.quorate.model.InstanceKey;
import io.quorate.sim.RecommendedConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the loss of a data center: many simulated primaries die at once, together with the Raft leader. The nodes
 * have the recommended settings, without TLS. A cluster counts as writable when a replica acknowledges its commits.
 *
 * <p>Arguments, each as {@code name=value}, with defaults in parentheses:
 *
 * <ul>
 *   <li>{@code clusters} (1000): each has a primary and three replicas
 *   <li>{@code nodes} (3): a single node is not killed
 *   <li>{@code lost} (300): how many of them lose their primary; 0 measures only the steady state
 *   <li>{@code warmup} (5) and {@code seconds} (10): the seconds of warm-up and of steady-state measurement
 *   <li>{@code flags}: further JVM options
 *   <li>{@code logs}: a folder for the nodes' output
 *   <li>{@code against}: the folder of another build, which is measured after this one
 * </ul>
 */
public final class OutageBench {

    /** A phase that takes longer is reported as far as it got, so that a slow build still gives a bound. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The outage's measurement ends when no cluster has become writable for this long. */
    private static final Duration STALL_LIMIT = Duration.ofMinutes(1);

    private record Progress(long promotedCount, double seconds, double cpuSeconds) {}

    private final NamedArguments arguments;
    private final SimulatedFleet fleet;
    private final QuorateCluster nodes;
    private final PauseReport pauses;

    private OutageBench(NamedArguments arguments, SimulatedFleet fleet, QuorateCluster nodes) {
        this.arguments = arguments;
        this.fleet = fleet;
        this.nodes = nodes;
        this.pauses = new PauseReport(nodes, /* usesRaft= */ true);
    }

    public static void main(String[] args) throws IOException {
        NamedArguments arguments = new NamedArguments(
                args, "clusters=1000", "nodes=3", "lost=300", "warmup=5", "seconds=10", "flags=", "logs=", "against=");
        for (Path installation : Installations.prepare(List.of(arguments.text("against")))) {
            Report.begin("Outage, " + installation + ": " + arguments);
            try (SimulatedFleet fleet = new SimulatedFleet(arguments.number("clusters"));
                    QuorateCluster nodes = QuorateCluster.of(
                            new LoopbackNetwork(arguments.number("nodes")),
                            nodeOptions(installation, fleet, arguments.text("flags")))) {
                OutageBench bench = new OutageBench(arguments, fleet, nodes);
                try {
                    bench.run();
                } finally {
                    bench.saveLogs(installation.equals(Installations.own()) ? "node" : "other-node");
                }
            }
        }
        System.exit(0);
    }

    private static NodeOptions nodeOptions(Path installation, SimulatedFleet fleet, String flags) throws IOException {
        Map<String, Object> values = RecommendedConfiguration.values();
        values.putAll(Map.of(
                "MySQLTopologyUser", "quorate",
                "MySQLTopologyPassword", "quorate",
                "MySQLHostnameResolveMethod", "none",
                "DetectDataCenterQuery", "SELECT @@data_center",
                "DiscoverySeeds",
                        fleet.primaries(cluster -> true).stream()
                                .map(InstanceKey::toString)
                                .toList()));
        Map<String, String> settings = new HashMap<>();
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            settings.put(entry.getKey(), new ObjectMapper().writeValueAsString(entry.getValue()));
        }
        return new NodeOptions(PauseReport.nodeCommand(installation, System.getProperty("java.home"), flags), settings);
    }

    private void run() {
        fleet.makeLossless();
        long start = System.nanoTime();
        nodes.nodes().forEach(ClusterNode::start);
        int serverCount = fleet.servers(cluster -> true).size();
        Waiting.isMetWithin(LIMIT, () -> {
            if (!nodes.nodes().stream().allMatch(ClusterNode::isRunning)) {
                throw new IllegalStateException("a node has stopped; logs=FOLDER saves its output");
            }
            return fleet.probedServerCount() == serverCount;
        });
        Report.line(
                "%d of %d servers probed %.1f s after the start",
                fleet.probedServerCount(), serverCount, secondsSince(start));
        // The leader logs in to each cluster again to record its acknowledging replicas, at most a poll interval late.
        boolean hasSettled = Waiting.isMetWithin(LIMIT, () -> {
            long logins = fleet.loginCount();
            Waiting.pause(Duration.ofSeconds(6));
            return fleet.loginCount() == logins;
        });
        Report.line(
                "%s after %.1f s and %d logins",
                hasSettled ? "settled" : "NOT settled", secondsSince(start), fleet.loginCount());
        Waiting.pause(Duration.ofSeconds(arguments.number("warmup")));
        pauses.endPhase("start-up");
        FleetBench.measure("steady state", fleet, nodes, arguments.number("seconds"));
        pauses.endPhase("steady state");
        if (arguments.number("lost") > 0) {
            loseDataCenter(arguments.number("lost"));
            pauses.endPhase("outage");
            FleetBench.measure("after the outage", fleet, nodes, arguments.number("seconds"));
        }
    }

    private void loseDataCenter(int lost) {
        ClusterNode leader = nodes.leader();
        List<ClusterNode> survivors = nodes.nodes().size() == 1 ? nodes.nodes() : nodes.others(leader);
        long steadyMegabytes = residentMegabytes(survivors);
        long[] peakMegabytes = {steadyMegabytes};
        long loginsBefore = fleet.loginCount();
        double cpuBefore = cpuSeconds(survivors);
        long start = System.nanoTime();
        fleet.kill(fleet.primaries(cluster -> cluster < lost));
        if (!survivors.contains(leader)) {
            leader.kill();
        }
        Runnable sampleMemory = () -> peakMegabytes[0] = Math.max(peakMegabytes[0], residentMegabytes(survivors));
        List<Progress> progress = new ArrayList<>(List.of(new Progress(0, 0, 0)));
        Waiting.isMetWithin(LIMIT, () -> {
            sampleMemory.run();
            long count = fleet.promotedCount();
            Progress last = progress.get(progress.size() - 1);
            if (count > last.promotedCount()) {
                progress.add(new Progress(count, secondsSince(start), cpuSeconds(survivors) - cpuBefore));
            }
            return count == lost
                    || (count == last.promotedCount()
                            && secondsSince(start) - last.seconds() > STALL_LIMIT.toSeconds());
        });
        report(progress, lost);
        Waiting.isMetWithin(STALL_LIMIT, () -> {
            sampleMemory.run();
            return fleet.repointedCount() == 2 * fleet.promotedCount();
        });
        Report.line(
                "%d of %d replicas repointed after %.1f s and %d logins",
                fleet.repointedCount(), 2 * lost, secondsSince(start), fleet.loginCount() - loginsBefore);
        Report.line(
                "largest RSS: %d MB before, %d MB at the peak (%.2f times; target: at most 1.5)",
                steadyMegabytes, peakMegabytes[0], (double) peakMegabytes[0] / steadyMegabytes);
        Report.line("writable servers: %d; expected: %d", fleet.writableCount(), arguments.number("clusters"));
    }

    /** A build that leaves some clusters without a primary is timed until its last promotion. */
    private static void report(List<Progress> progress, int lost) {
        Progress last = progress.get(progress.size() - 1);
        for (long count : List.of(1L, lost / 2L, lost * 9L / 10, last.promotedCount())) {
            progress.stream()
                    .filter(step -> step.promotedCount() >= count)
                    .findFirst()
                    .ifPresent(step ->
                            Report.line("%d of %d clusters writable after %.1f s", count, lost, step.seconds()));
        }
        Report.line(
                "CPU time of the nodes until then: %.1f s, or %.0f ms per recovery; load average %s",
                last.cpuSeconds(), 1e3 * last.cpuSeconds() / last.promotedCount(), Machine.loadAverage());
    }

    private static long residentMegabytes(List<ClusterNode> nodes) {
        return nodes.stream()
                        .mapToLong(node ->
                                Machine.readProcField("/proc/" + node.process().pid() + "/status", "VmRSS"))
                        .max()
                        .orElseThrow()
                / 1024;
    }

    private static double cpuSeconds(List<ClusterNode> nodes) {
        return nodes.stream().mapToDouble(FleetBench::cpuSeconds).sum();
    }

    private void saveLogs(String prefix) throws IOException {
        if (!arguments.text("logs").isEmpty()) {
            Path folder = Files.createDirectories(Path.of(arguments.text("logs")));
            for (ClusterNode node : nodes.nodes()) {
                Files.writeString(folder.resolve(prefix + node.number() + ".log"), node.logOutput());
            }
        }
    }
}
