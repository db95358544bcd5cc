package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.bench.fleet.SimulatedFleet;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures node processes with default settings that monitor a large fleet: many simulated clusters and one real
 * cluster, each a primary with three replicas. The steady state is measured first. Then a third of the simulated
 * clusters stop responding, and 2 s later the real primary is killed. Last, {@link TlsCost} is measured.
 *
 * <p>Arguments, each as {@code name=value}, with defaults in parentheses:
 *
 * <ul>
 *   <li>{@code servers} (1000): the number of simulated servers
 *   <li>{@code nodes} (1): the number of nodes; several nodes share the probes and vote on failures
 *   <li>{@code warmup} (25) and {@code seconds} (15): the seconds of warm-up and of steady-state measurement
 *   <li>{@code jdk}: the nodes' JDK, by default the JDK that runs the benchmark
 *   <li>{@code clients} (0): if above 0, so many clients add the servers through {@code /api/discover}, in place of seeds
 *   <li>{@code flags}: further JVM options
 *   <li>{@code log}: a file for the leader's output
 *   <li>{@code against}: the folder of another build, which is measured after this one
 *   <li>{@code restart} (false): restart the nodes after the discovery
 *   <li>{@code only}: {@code tls} measures only the cost of TLS
 * </ul>
 */
public final class FleetBench {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private final NamedArguments options;

    private FleetBench(String[] args) {
        options = new NamedArguments(
                args,
                "servers=1000",
                "nodes=1",
                "warmup=25",
                "seconds=15",
                "jdk=" + System.getProperty("java.home"),
                "clients=0",
                "flags=",
                "log=",
                "against=",
                "restart=false",
                "only=");
    }

    public static void main(String[] args) throws IOException, SQLException, TimeoutException, InterruptedException {
        FleetBench bench = new FleetBench(args);
        for (Path installation : Installations.prepare(List.of(bench.options.text("against")))) {
            if (!bench.options.text("only").equals("tls")) {
                bench.run(installation);
            }
        }
        bench.measureTls();
        System.exit(0);
    }

    private void run(Path installation) throws IOException, SQLException, TimeoutException {
        Report.begin("Fleet, " + installation + ": " + options);
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology realCluster = sandbox.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(3)
                        .start();
                SimulatedFleet fleet = new SimulatedFleet(options.number("servers") / SimulatedFleet.CLUSTER_SIZE);
                QuorateCluster nodeProcesses = QuorateCluster.of(
                        new LoopbackNetwork(options.number("nodes")), nodeOptions(installation, fleet, realCluster))) {
            realCluster
                    .primary()
                    .execute(
                            "CREATE DATABASE app",
                            "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                            "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                            "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
            long startNanos = System.nanoTime();
            nodeProcesses.nodes().forEach(ClusterNode::start);
            ClusterNode leader = nodeProcesses.leader();
            try {
                int serverCount = fleet.servers(cluster -> true).size();
                Report.line("leader elected after %.1f s", secondsSince(startNanos));
                if (options.number("clients") > 0) {
                    discoverThroughApi(leader, fleet.servers(cluster -> true));
                }
                await(nodeProcesses, "discovery", () -> fleet.probedServerCount() >= serverCount / 2);
                Report.line("half of the servers probed after %.1f s", secondsSince(startNanos));
                await(nodeProcesses, "discovery", () -> fleet.probedServerCount() == serverCount);
                Report.line(
                        "all servers probed %.1f s after the start; leader: node %d, pid %d",
                        secondsSince(startNanos),
                        leader.number(),
                        leader.process().pid());
                if (Boolean.parseBoolean(options.text("restart"))) {
                    nodeProcesses.nodes().forEach(ClusterNode::kill);
                    fleet.resetCounters();
                    startNanos = System.nanoTime();
                    nodeProcesses.nodes().forEach(ClusterNode::start);
                    leader = nodeProcesses.leader();
                    await(nodeProcesses, "probes", () -> fleet.probedServerCount() == serverCount);
                    Report.line(
                            "all servers probed %.1f s after a restart; pid %d",
                            secondsSince(startNanos), leader.process().pid());
                }
                Waiting.pause(Duration.ofSeconds(options.number("warmup")));
                PauseReport pauses = new PauseReport(nodeProcesses, options.number("nodes") > 1);
                pauses.endPhase("start-up");
                measure("steady state", fleet, nodeProcesses, options.number("seconds"));
                pauses.endPhase("steady state");
                if (installation.equals(Installations.own())) {
                    // Earlier releases have no findings.
                    measureFindings(leader);
                }
                failRealPrimary(fleet, realCluster);
                Waiting.pause(Duration.ofSeconds(25));
                Report.line(
                        "since a third began to hang: %d live servers probed, longest gap %.1f s (target: at most 15)",
                        fleet.probedServerCount(), fleet.longestProbeGap().toMillis() / 1e3);
                measure("after the failure", fleet, nodeProcesses, 8);
                Report.line(
                        "simulated servers promoted: %d; writable: %d; overload warnings: %d; load average: %s",
                        fleet.promotedCount(),
                        fleet.writableCount(),
                        leader.logOutput()
                                .lines()
                                .filter(line -> line.contains("is overloaded"))
                                .count(),
                        Machine.loadAverage());
            } finally {
                if (!options.text("log").isEmpty()) {
                    Files.writeString(Path.of(options.text("log")), leader.logOutput());
                }
            }
        }
    }

    private void measureTls() throws IOException, InterruptedException {
        Report.begin("TLS, on one node: " + options);
        new TlsCost(
                        options.number("servers"),
                        Duration.ofSeconds(options.number("warmup")),
                        Duration.ofSeconds(options.number("seconds")),
                        fleet -> nodeOptions(Installations.own(), fleet.primaries(_ -> true).stream(), 1),
                        Path.of(options.text("jdk")))
                .report();
    }

    private NodeOptions nodeOptions(Path installation, SimulatedFleet fleet, SandboxTopology realCluster) {
        return nodeOptions(
                installation,
                Stream.concat(
                        Stream.of(realCluster.primary().key()),
                        fleet.primaries(_ -> options.number("clients") == 0).stream()),
                options.number("nodes"));
    }

    private NodeOptions nodeOptions(Path installation, Stream<InstanceKey> seedKeys, int nodeCount) {
        String seeds = seedKeys.map(InstanceKey::toString).collect(Collectors.joining("\", \"", "[\"", "\"]"));
        NodeOptions commonOptions = new NodeOptions(
                        PauseReport.nodeCommand(installation, options.text("jdk"), options.text("flags")), Map.of())
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("DiscoverySeeds", seeds);
        return nodeCount == 1
                ? commonOptions.with("RaftEnabled", "false")
                : commonOptions.with("ProbeAssignment", "\"shared\"").with("FailureAgreement", "\"quorum\"");
    }

    /** Sends {@code /api/discover} for every simulated server, each client one request at a time. */
    private void discoverThroughApi(ClusterNode leader, List<InstanceKey> servers) {
        Queue<InstanceKey> remaining = new ConcurrentLinkedQueue<>(servers);
        AtomicInteger failures = new AtomicInteger();
        Runnable client = () -> {
            for (InstanceKey key = remaining.poll(); key != null; key = remaining.poll()) {
                if (leader.get("/api/discover/" + key.host() + "/" + key.port())
                        .filter(response -> response.isOk())
                        .isEmpty()) {
                    failures.incrementAndGet();
                }
            }
        };
        long startNanos = System.nanoTime();
        CompletableFuture<?>[] clients = Stream.generate(
                        () -> CompletableFuture.runAsync(client, task -> new Thread(task).start()))
                .limit(options.number("clients"))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(clients)
                .completeOnTimeout(null, LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        int unsentCount = remaining.size();
        remaining.clear();
        Report.line(
                "/api/discover: %d of %d requests sent in %.1f s; %d failed or timed out",
                servers.size() - unsentCount, servers.size(), secondsSince(startNanos), failures.get());
    }

    static void measure(String phase, SimulatedFleet fleet, QuorateCluster nodeProcesses, int seconds) {
        fleet.resetCounters();
        long startNanos = System.nanoTime();
        Duration simulatorCpuBefore = fleet.cpuTime();
        List<ClusterNode> nodes =
                nodeProcesses.nodes().stream().filter(ClusterNode::isRunning).toList();
        List<Double> cpuSecondsBefore =
                nodes.stream().map(FleetBench::cpuSeconds).toList();
        List<ProcessCost> costsBefore =
                nodes.stream().map(node -> ProcessCost.of(node.process().pid())).toList();
        Waiting.pause(Duration.ofSeconds(seconds));
        double elapsedSeconds = secondsSince(startNanos);
        long probes = fleet.probeCount();
        Report.line(
                "%s: %d servers probed, longest gap between probes %.1f s, %.0f probes/s, %.0f pings/s; simulator %.2f cores",
                phase,
                fleet.probedServerCount(),
                fleet.longestProbeGap().toMillis() / 1e3,
                probes / elapsedSeconds,
                fleet.pingCount() / elapsedSeconds,
                fleet.cpuTime().minus(simulatorCpuBefore).toMillis() / 1e3 / elapsedSeconds);
        nodeProcesses.nodes().stream()
                .filter(node -> !nodes.contains(node))
                .forEach(node -> Report.line("  node %d: NOT RUNNING", node.number()));
        for (ClusterNode node : nodes) {
            long pid = node.process().pid();
            String statusFile = "/proc/" + pid + "/status";
            double usedCpuSeconds = cpuSeconds(node) - cpuSecondsBefore.get(nodes.indexOf(node));
            Report.line(
                    "  node %d: %.2f cores (%.2f without the JIT compiler), %.2f ms per probe, RSS %d MB (peak %d), %d threads",
                    node.number(),
                    usedCpuSeconds / elapsedSeconds,
                    ProcessCost.of(pid)
                                    .minus(costsBefore.get(nodes.indexOf(node)))
                                    .cpuMillis()
                            / 1e3
                            / elapsedSeconds,
                    1e3 * usedCpuSeconds / probes,
                    Machine.readProcField(statusFile, "VmRSS") / 1024,
                    Machine.readProcField(statusFile, "VmHWM") / 1024,
                    Machine.readProcField(statusFile, "Threads"));
        }
    }

    /** Times the request that {@code quorate-client status} sends. The pause lets the node's cached findings expire. */
    private static void measureFindings(ClusterNode node) {
        double[] millis = new double[10];
        for (int i = 0; i < millis.length; i++) {
            Waiting.pause(Duration.ofMillis(1100));
            long startNanos = System.nanoTime();
            if (node.get("/api/v2/findings").filter(response -> response.isOk()).isEmpty()) {
                throw new IllegalStateException("the node did not answer the request for findings");
            }
            millis[i] = secondsSince(startNanos) * 1e3;
        }
        Report.line("findings: first request %.0f ms; all %s ms", millis[0], new Series(millis).summary("%.0f"));
    }

    private static void failRealPrimary(SimulatedFleet fleet, SandboxTopology realCluster)
            throws SQLException, TimeoutException {
        try (FirstWriter writer = new FirstWriter(realCluster.replicas())) {
            fleet.resetCounters();
            fleet.makeUnresponsive(fleet.servers(cluster -> cluster % 3 == 0));
            Waiting.pause(Duration.ofSeconds(2));
            Instant killTime = Instant.now();
            long killedAt = System.nanoTime();
            realCluster.primary().kill();
            FirstWriter.Success success = writer.await(Waiting.TIMEOUT);
            Report.line(
                    "SIGKILL at %s: first write after %.2f s, on all replicas after %.2f s",
                    killTime, (success.writtenAt() - killedAt) / 1e9, (success.replicatedAt() - killedAt) / 1e9);
        }
    }

    static void await(QuorateCluster nodeProcesses, String description, BooleanSupplier condition) {
        nodeProcesses.await(description, LIMIT, () -> {
            Waiting.pause(Duration.ofMillis(100));
            return condition.getAsBoolean();
        });
    }

    static double cpuSeconds(ClusterNode node) {
        return node.process().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }
}
