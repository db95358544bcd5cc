package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.MonitoredCluster;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;

/**
 * Compares {@code FailureAgreement} and {@code ProbeAssignment} settings in one run. Each setup has three nodes and an
 * idle primary with two replicas. The setups run side by side and take turns, so that the machine's load affects them
 * equally.
 *
 * <p>Arguments: failovers per setup (default 20), seconds during which probes are counted (default 60).
 */
public final class AgreementBench {

    /** Each entry is a {@code FailureAgreement} value followed by a {@code ProbeAssignment} value. */
    private static final List<String> SETUPS = List.of("leader all", "quorum all", "quorum shared");

    private final MonitoredCluster cluster;
    private final List<Double> failoverMillis = new ArrayList<>();
    private SandboxServer primary;
    private double probeCount;

    private AgreementBench(Sandbox sandbox, String setup) throws IOException {
        String[] values = setup.split(" ");
        NodeOptions options = NodeOptions.fromClasspath()
                .with("FailureAgreement", '"' + values[0] + '"')
                .with("ProbeAssignment", '"' + values[1] + '"');
        cluster =
                new MonitoredCluster(sandbox.topology(ServerDistribution.MYSQL_8_0), "quorate-raft.conf.json", options);
        primary = cluster.servers().primary();
        primary.execute(
                "CREATE DATABASE app",
                "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
    }

    public static void main(String[] args) throws IOException, SQLException, TimeoutException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        Duration countingPeriod = Duration.ofSeconds(args.length > 1 ? Integer.parseInt(args[1]) : 60);
        Report.begin("Failure agreement and shared probing, three nodes, MySQL 8.0, primary and 2 replicas: " + SETUPS);
        List<AgreementBench> benches = new ArrayList<>();
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            try {
                for (String setup : SETUPS) {
                    AgreementBench bench = new AgreementBench(sandbox, setup);
                    benches.add(bench);
                    bench.cluster.start(ClusterNode::start);
                }
                countProbes(benches, countingPeriod);
                timeFailovers(benches, runs);
            } finally {
                benches.forEach(bench -> bench.cluster.close());
            }
        }
        System.exit(0);
    }

    private static void countProbes(List<AgreementBench> benches, Duration countingPeriod) {
        Waiting.pause(Duration.ofSeconds(12));
        benches.forEach(bench -> bench.probeCount = -bench.probeCountPerReplica());
        Waiting.pause(countingPeriod);
        benches.forEach(bench -> bench.probeCount += bench.probeCountPerReplica());
        Report.line(
                "full probes per replica in %d s: %s; ProbeAssignment ratio shared/all: %.2f",
                countingPeriod.toSeconds(),
                benches.stream().map(bench -> bench.probeCount).toList(),
                benches.get(2).probeCount / benches.get(1).probeCount);
    }

    /** Reads the probe count from the replicas' status counters: each full probe reads the replica status once. */
    private double probeCountPerReplica() {
        return replicas().stream()
                .map(server -> server.queryColumn("SHOW GLOBAL STATUS LIKE 'Com_show_slave_status'", "Value"))
                .mapToLong(count -> Long.parseLong(count.orElseThrow()))
                .average()
                .orElseThrow();
    }

    private static void timeFailovers(List<AgreementBench> benches, int runs) throws SQLException, TimeoutException {
        Random random = new Random(1);
        for (int run = 0; run <= runs; run++) {
            for (AgreementBench bench : benches) {
                bench.failOver(Duration.ofMillis(random.nextInt(200)));
            }
            Report.line(
                    "%-8s %s ms",
                    run == 0 ? "warm-up" : "run " + run,
                    benches.stream()
                            .map(bench -> Math.round(bench.failoverMillis.get(bench.failoverMillis.size() - 1)))
                            .toList());
        }
        List<Series> times = benches.stream()
                .map(bench -> new Series(bench.failoverMillis.stream()
                        .skip(1)
                        .mapToDouble(Double::doubleValue)
                        .toArray()))
                .toList();
        for (int i = 0; i < times.size(); i++) {
            Report.line(
                    "%-14s SIGKILL to first write, median: %s ms",
                    SETUPS.get(i), times.get(i).summary("%.0f"));
        }
        Report.line(
                "FailureAgreement ratio quorum/leader: %.2f; ProbeAssignment ratio shared/all: %.2f; load average after: %s",
                times.get(1).median() / times.get(0).median(),
                times.get(2).median() / times.get(1).median(),
                Machine.loadAverage());
    }

    /** @param delay a random wait, so that the kill is not synchronized with the node's pings */
    private void failOver(Duration delay) throws SQLException, TimeoutException {
        SandboxServer failedPrimary = primary;
        failedPrimary.execute("DELETE FROM " + WriteLoad.TABLE);
        replicas().forEach(replica -> SandboxTopology.awaitCaughtUp(replica, failedPrimary, Waiting.TIMEOUT));
        cluster.awaitReady(failedPrimary);
        try (FirstWriter writer = new FirstWriter(replicas())) {
            Waiting.pause(delay);
            long killedAt = System.nanoTime();
            failedPrimary.kill();
            FirstWriter.Success success = writer.await(Waiting.TIMEOUT);
            failoverMillis.add((success.writtenAt() - killedAt) / 1e6);
            primary = success.newPrimary();
        }
        cluster.awaitRecovery(failedPrimary, primary);
        failedPrimary.start();
        Waiting.until("the old primary replicates", () -> FailingCluster.tryRejoin(failedPrimary, primary));
        ClusterNode leader = cluster.raftCluster().leader();
        leader.get("/api/end-downtime/" + failedPrimary.key().host() + "/" + failedPrimary.port());
        leader.get("/api/ack-all-recoveries?comment=benchmark");
    }

    private List<SandboxServer> replicas() {
        return cluster.servers().servers().stream()
                .filter(server -> !server.equals(primary))
                .toList();
    }
}
