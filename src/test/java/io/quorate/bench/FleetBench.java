package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.bench.fleet.SimulatedFleet;
import io.quorate.cluster.ClusterNode;
import io.quorate.cluster.LoopbackNetwork;
import io.quorate.cluster.NodeGroup;
import io.quorate.cluster.NodeOptions;
import io.quorate.model.InstanceKey;
import io.quorate.sandbox.Sandbox;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures node processes with default settings that monitor a large fleet: many simulated clusters and one real
 * cluster, each a primary with three replicas. The steady state is measured first. Then a third of the simulated
 * clusters stop responding, and 2 s later the real primary is killed.
 *
 * <p>Arguments, each as {@code name=value}, with defaults in parentheses:
 *
 * <ul>
 *   <li>{@code servers} (1000): the number of simulated servers
 *   <li>{@code nodes} (1): the number of nodes; several nodes share the probes and vote on failures
 *   <li>{@code warmup} (25) and {@code seconds} (15): the seconds of warm-up and of steady-state measurement
 *   <li>{@code mass} (0): kill this many simulated primaries at once instead of the real primary
 *   <li>{@code jdk}: the nodes' JDK, by default the JDK that runs the benchmark
 *   <li>{@code flags}: start the nodes from this class path with these JVM flags, and not with {@code bin/quorate}
 *   <li>{@code log}: a file for the leader's output
 * </ul>
 */
public final class FleetBench {
    private static final Map<String, String> DEFAULTS = Map.of(
            "servers",
            "1000",
            "nodes",
            "1",
            "warmup",
            "25",
            "seconds",
            "15",
            "mass",
            "0",
            "jdk",
            System.getProperty("java.home"),
            "flags",
            "",
            "log",
            "");

    private final Map<String, String> options = new TreeMap<>(DEFAULTS);

    private FleetBench(String[] args) {
        for (String argument : args) {
            String[] pair = argument.split("=", 2);
            if (pair.length < 2 || options.replace(pair[0], pair[1]) == null) {
                throw new IllegalArgumentException(
                        "Unknown argument " + argument + "; use name=value with " + options.keySet());
            }
        }
    }

    public static void main(String[] args) throws IOException, SQLException, TimeoutException {
        new FleetBench(args).run();
        System.exit(0);
    }

    private String text(String name) {
        return options.getOrDefault(name, "");
    }

    private int number(String name) {
        return Integer.parseInt(text(name));
    }

    private void run() throws IOException, SQLException, TimeoutException {
        Report.begin("Fleet: " + options);
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology realCluster = sandbox.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(3)
                        .start();
                SimulatedFleet fleet = new SimulatedFleet(number("servers") / SimulatedFleet.CLUSTER_SIZE);
                NodeGroup group = NodeGroup.of(new LoopbackNetwork(number("nodes")), nodeOptions(fleet, realCluster))) {
            realCluster
                    .primary()
                    .execute(
                            "CREATE DATABASE app",
                            "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                            "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                            "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
            long startNanos = System.nanoTime();
            group.nodes().forEach(ClusterNode::start);
            ClusterNode leader = group.leader();
            try {
                int size = fleet.servers(cluster -> true).size();
                Report.line("leader elected after %.1f s", secondsSince(startNanos));
                await(group, "discovery", () -> fleet.probed() >= size / 2);
                Report.line("half of the servers probed after %.1f s", secondsSince(startNanos));
                await(group, "discovery", () -> fleet.probed() == size);
                Report.line(
                        "all servers probed %.1f s after the start; leader: node %d, pid %d",
                        secondsSince(startNanos),
                        leader.number(),
                        leader.process().pid());
                Waiting.pause(Duration.ofSeconds(number("warmup")));
                measure("steady", fleet, group, number("seconds"));
                if (number("mass") > 0) {
                    failSimulatedPrimaries(fleet, group);
                } else {
                    failRealPrimary(fleet, realCluster);
                }
                measure("afterwards", fleet, group, 8);
                Report.line(
                        "simulated servers promoted: %d; writable: %d; overload warnings: %d; load average: %s",
                        fleet.promoted(),
                        fleet.writable(),
                        leader.logOutput()
                                .lines()
                                .filter(line -> line.contains("is overloaded"))
                                .count(),
                        Machine.load());
            } finally {
                if (!text("log").isEmpty()) {
                    Files.writeString(Path.of(text("log")), leader.logOutput());
                }
            }
        }
    }

    private NodeOptions nodeOptions(SimulatedFleet fleet, SandboxTopology realCluster) {
        String seeds = Stream.concat(Stream.of(realCluster.primary().key()), fleet.primaries(cluster -> true).stream())
                .map(InstanceKey::toString)
                .collect(Collectors.joining("\", \"", "[\"", "\"]"));
        NodeOptions common = new NodeOptions(program(), Map.of())
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("DiscoverySeeds", seeds);
        return number("nodes") == 1
                ? common.with("RaftEnabled", "false")
                : common.with("ProbeAssignment", "\"shared\"").with("FailureAgreement", "\"quorum\"");
    }

    private List<String> program() {
        Path home = Path.of(System.getProperty("quorate.home", ".")).toAbsolutePath();
        if (text("flags").isBlank()) {
            return List.of(
                    "env",
                    "QUORATE_JAVA_HOME=" + text("jdk"),
                    home.resolve("bin/quorate").toString());
        }
        List<String> program = new ArrayList<>(List.of(
                text("jdk") + "/bin/java",
                "-Dlogback.configurationFile=" + home.resolve("src/main/resources/logback.xml"),
                "-cp",
                System.getProperty("java.class.path")));
        program.addAll(List.of(text("flags").strip().split("\\s+")));
        program.add("io.quorate.app.Main");
        return program;
    }

    private static void measure(String phase, SimulatedFleet fleet, NodeGroup group, int seconds) {
        fleet.resetCounters();
        long startNanos = System.nanoTime();
        Duration simulator = fleet.cpu();
        List<Double> cpu = group.nodes().stream().map(FleetBench::cpuSeconds).toList();
        List<ProcessCost> costs = group.nodes().stream()
                .map(node -> ProcessCost.of(node.process().pid()))
                .toList();
        Waiting.pause(Duration.ofSeconds(seconds));
        double took = secondsSince(startNanos);
        long probes = fleet.probes();
        Report.line(
                "%s: %d servers probed, longest gap between probes %.1f s, %.0f probes/s, %.0f pings/s; simulator %.2f cores",
                phase,
                fleet.probed(),
                fleet.longestGap().toMillis() / 1e3,
                probes / took,
                fleet.pings() / took,
                fleet.cpu().minus(simulator).toMillis() / 1e3 / took);
        for (ClusterNode node : group.nodes()) {
            long pid = node.process().pid();
            String status = "/proc/" + pid + "/status";
            double used = cpuSeconds(node) - cpu.get(node.number());
            Report.line(
                    "  node %d: %.2f cores (%.2f without the JIT compiler), %.2f ms per probe, RSS %d MB (peak %d), %d threads",
                    node.number(),
                    used / took,
                    ProcessCost.of(pid).minus(costs.get(node.number())).cpuMillis() / 1e3 / took,
                    1e3 * used / probes,
                    Machine.kilobytes(status, "VmRSS") / 1024,
                    Machine.kilobytes(status, "VmHWM") / 1024,
                    Machine.kilobytes(status, "Threads"));
        }
    }

    private static void failRealPrimary(SimulatedFleet fleet, SandboxTopology realCluster)
            throws SQLException, TimeoutException {
        try (FirstWriter writer = new FirstWriter(realCluster.replicas())) {
            fleet.makeUnresponsive(fleet.servers(cluster -> cluster % 3 == 0));
            Waiting.pause(Duration.ofSeconds(2));
            Instant at = Instant.now();
            long killedAt = System.nanoTime();
            realCluster.primary().kill();
            FirstWriter.Success success = writer.await(Waiting.TIMEOUT);
            Report.line(
                    "SIGKILL at %s: first write after %.2f s, on all replicas after %.2f s",
                    at, (success.writtenAt() - killedAt) / 1e9, (success.replicatedAt() - killedAt) / 1e9);
        }
    }

    private void failSimulatedPrimaries(SimulatedFleet fleet, NodeGroup group) {
        List<InstanceKey> victims = fleet.primaries(cluster -> cluster < number("mass"));
        long killedAt = System.nanoTime();
        fleet.kill(victims);
        for (int count : List.of(1, victims.size() / 2, victims.size())) {
            await(group, count + " promotions", () -> fleet.promoted() >= count);
            Report.line("%d of %d clusters writable after %.1f s", count, victims.size(), secondsSince(killedAt));
        }
        await(group, "repointing", () -> fleet.repointed() == 2L * victims.size());
        Report.line("all replicas repointed after %.1f s", secondsSince(killedAt));
    }

    private static void await(NodeGroup group, String what, BooleanSupplier condition) {
        group.await(what, () -> {
            Waiting.pause(Duration.ofMillis(100));
            return condition.getAsBoolean();
        });
    }

    private static double cpuSeconds(ClusterNode node) {
        return node.process().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }
}
