package io.quorate.bench;

import io.quorate.demo.sandbox.HeldRequest;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures freshly started node processes: the time of the first failover, of later failovers and of the failover of a
 * hung primary, and the write rate. Several Quorate installations take turns on the same servers, so that the
 * machine's load affects them equally.
 */
@Command(name = "failover", mixinStandardHelpOptions = true, showDefaultValues = true)
public final class FailoverBench implements Callable<Integer> {

    @Parameters(index = "0", arity = "0..1", description = "Number of rounds; each round starts new nodes.")
    int rounds = 3;

    @Parameters(index = "1", arity = "0..1", description = "One of ${COMPLETION-CANDIDATES}.")
    ServerDistribution distribution = ServerDistribution.MYSQL_8_0;

    @Option(names = "--against", description = "Folder of another installation to compare with.")
    List<String> otherInstallations = new ArrayList<>();

    @Option(
            names = "--nodes",
            split = ",",
            description = "Node counts to measure failovers with; 0 skips the failovers.")
    int[] nodeCounts = {1, 3};

    @Option(names = "--settle", description = "Seconds between discovery and the first measurement.")
    int settleSeconds = 8;

    @Option(names = "--warm", description = "Number of additional SIGKILL failovers after the first.")
    int warmRuns = 2;

    @Option(names = "--hung", description = "Number of rounds that end with a SIGSTOP of the primary.")
    int roundsWithHungPrimary = 1;

    @Option(names = "--writes", description = "Seconds of begin-downtime load on three new nodes; 0 skips the load.")
    int writeSeconds = 10;

    @Option(
            names = "--unreachable",
            description = "After each SIGSTOP, also drop the primary's packets. Needs root and nft.")
    boolean dropsPackets;

    @Option(names = "--lossless", description = "Set Durability to lossless, so that Quorate manages semi-sync.")
    boolean isLossless;

    @Option(
            names = "--lost",
            description =
                    "Also run one failover for each of this many changing statements, and lose that statement in a relay.")
    int lostStatements;

    private final Map<String, List<Double>> results = new TreeMap<>();

    private FailoverBench() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new FailoverBench()).execute(args));
    }

    @Override
    public Integer call() throws IOException, SQLException, TimeoutException, InterruptedException, ExecutionException {
        List<Path> installations = Installations.prepare(otherInstallations);
        Report.begin("Freshly started nodes, " + distribution + ", primary and 3 replicas, "
                + (isLossless ? "lossless durability" : "default settings"));
        try (Sandbox sandbox = Sandbox.open(message -> {});
                FailingCluster cluster = new FailingCluster(
                        lostStatements > 0
                                ? sandbox.topology(distribution).behindStallableLinks()
                                : sandbox.topology(distribution))) {
            for (int round = 0; round < rounds; round++) {
                for (Path installation : installations) {
                    for (int nodeCount : nodeCounts) {
                        measureFailovers(cluster, installation, nodeCount, round < roundsWithHungPrimary);
                    }
                    measureWrites(cluster, installation);
                }
                Collections.reverse(installations);
            }
        } finally {
            Report.line("%nmedian (min to max); load average after: %s", Machine.loadAverage());
            results.forEach((name, values) -> Report.line(
                    "%s: %s",
                    name,
                    new Series(values.stream().mapToDouble(Double::doubleValue).toArray()).summary("%.0f")));
        }
        return 0;
    }

    private void measureFailovers(FailingCluster cluster, Path installation, int nodeCount, boolean includesHungPrimary)
            throws IOException, SQLException, TimeoutException {
        if (nodeCount == 0) {
            return;
        }
        try (FreshNodes nodes = new FreshNodes(installation, nodeCount, cluster.primary(), isLossless)) {
            awaitSteadyState(nodes, cluster);
            for (int run = 0; run <= warmRuns; run++) {
                recordResult(
                        nodeCount + "-node SIGKILL " + (run == 0 ? "cold" : "warm"),
                        installation,
                        cluster.failPrimary(SandboxServer::kill, nodes));
            }
            for (int statement = 1; statement <= lostStatements; statement++) {
                SandboxServer failed = cluster.primaryServer();
                HeldRequest lost = HeldRequest.ofChange(statement, () -> !failed.isRunning());
                FailingCluster.Failover failover = cluster.failPrimary(
                        primary -> {
                            cluster.hold(lost);
                            primary.kill();
                        },
                        nodes);
                lost.deliver();
                if (lost.text().isDone()) {
                    recordResult(nodeCount + "-node SIGKILL with a lost statement", installation, failover);
                }
            }
            if (includesHungPrimary) {
                recordResult(
                        nodeCount + "-node SIGSTOP", installation, cluster.failPrimary(SandboxServer::pause, nodes));
            }
            if (includesHungPrimary && dropsPackets) {
                try (PacketFilter filter = new PacketFilter()) {
                    recordResult(
                            nodeCount + "-node unreachable",
                            installation,
                            cluster.failPrimary(filter::dropBriefly, nodes));
                }
            }
        }
    }

    private void measureWrites(FailingCluster cluster, Path installation)
            throws IOException, TimeoutException, InterruptedException, ExecutionException {
        if (writeSeconds == 0) {
            return;
        }
        try (FreshNodes nodes = new FreshNodes(installation, 3, cluster.primary(), isLossless)) {
            awaitSteadyState(nodes, cluster);
            recordResult(
                    "3-node begin-downtime, one client, microseconds",
                    installation,
                    DowntimeLoad.medianMicros(nodes.leader(), cluster.primary()));
            double cpuMillis = -nodes.cpuMillis();
            double cpuMillisWithJit = -nodes.cpuMillisWithJit();
            double writes = DowntimeLoad.run(nodes.leader(), cluster.keys(), Duration.ofSeconds(writeSeconds));
            cpuMillis += nodes.cpuMillis();
            cpuMillisWithJit += nodes.cpuMillisWithJit();
            Report.line(
                    "3-node begin-downtime: %.0f/s; CPU per write %.2f ms, and %.2f ms for the JIT  %s",
                    writes / writeSeconds, cpuMillis / writes, (cpuMillisWithJit - cpuMillis) / writes, installation);
            recordResult("3-node begin-downtime per second", installation, writes / writeSeconds);
        }
    }

    private void awaitSteadyState(FreshNodes nodes, FailingCluster cluster) throws TimeoutException {
        nodes.awaitCluster(cluster.primary(), FailingCluster.REPLICAS);
        Waiting.pause(Duration.ofSeconds(settleSeconds));
    }

    private void recordResult(String name, Path installation, FailingCluster.Failover failover) {
        Report.line(
                "%s at %s: writable %.0f ms, replicated %.0f ms, CPU %.0f ms  %s",
                name,
                failover.signalledAt(),
                failover.millisToWritable(),
                failover.millisToReplicated(),
                failover.cpuMillis(),
                installation);
        recordResult(name + ", ms to writable", installation, failover.millisToWritable());
    }

    private void recordResult(String name, Path installation, double value) {
        results.computeIfAbsent(name + ", " + installation, key -> new ArrayList<>())
                .add(value);
    }
}
