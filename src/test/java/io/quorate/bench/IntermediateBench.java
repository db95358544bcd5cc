package io.quorate.bench;

import io.quorate.app.LocalNode;
import io.quorate.app.WriteLoad;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Measures how long the three replicas of a killed intermediate source stop replicating: from SIGKILL until all have a
 * row that was written on the primary right after the kill. The primary is under light load, and the intermediate
 * source may have a sibling. Settings are the defaults, except for the recovery filter.
 *
 * <p>Arguments: number of runs (default 10), version (default {@code MYSQL_8_0}), and one of {@code SIBLING},
 * {@code ALONE} or {@code BOTH}.
 */
public final class IntermediateBench {

    private static final int LEAF_REPLICAS = 3;
    private static final Map<String, ?> SETTINGS = Map.of("RecoverIntermediateMasterClusterFilters", List.of("*"));
    private static final long SENTINEL_ROW_ID = 1_000_000_000;

    private IntermediateBench() {}

    /**
     * Milliseconds from SIGKILL until the row is replicated, the recovery's duration in milliseconds, and its steps.
     */
    private record Run(double replicatedMillis, double recoveryMillis, List<String> steps) {}

    public static void main(String[] args) throws SQLException, TimeoutException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_0;
        String mode = args.length > 2 ? args[2] : "BOTH";
        Report.begin("Dead intermediate source of " + distribution + " with " + LEAF_REPLICAS + " replicas");
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            for (boolean withSibling : new boolean[] {true, false}) {
                if (mode.equals("BOTH") || mode.equals(withSibling ? "SIBLING" : "ALONE")) {
                    measure(sandbox, distribution, withSibling, runs);
                }
            }
        }
    }

    private static void measure(Sandbox sandbox, ServerDistribution distribution, boolean withSibling, int runs)
            throws SQLException, TimeoutException {
        Report.line(
                "%s: milliseconds until a row written after SIGKILL is on all replicas, and duration of the recovery",
                withSibling ? "Replicas move below the sibling" : "No sibling, so one of the replicas is promoted");
        List<Run> measuredRuns = new ArrayList<>();
        for (int i = 0; i <= runs; i++) {
            Run run = run(sandbox, distribution, withSibling);
            Report.line(
                    "%-8s %7.0f %7.0f", i == 0 ? "warm-up" : "run " + i, run.replicatedMillis(), run.recoveryMillis());
            if (i > 0) {
                measuredRuns.add(run);
            }
        }
        Report.line(
                "median (min to max): row on all replicas %s ms, recovery %s ms, load average after: %s%n",
                new Series(measuredRuns.stream()
                                .mapToDouble(Run::replicatedMillis)
                                .toArray())
                        .summary("%.0f"),
                new Series(measuredRuns.stream()
                                .mapToDouble(Run::recoveryMillis)
                                .toArray())
                        .summary("%.0f"),
                Machine.loadAverage());
        Report.line("Steps of the slowest run, in milliseconds after SIGKILL:");
        measuredRuns.stream()
                .max(Comparator.comparingDouble(Run::replicatedMillis))
                .ifPresent(slowestRun -> slowestRun.steps().forEach(step -> Report.line("%s", step)));
        Report.line("");
    }

    private static Run run(Sandbox sandbox, ServerDistribution distribution, boolean withSibling)
            throws SQLException, TimeoutException {
        var builder = sandbox.topology(distribution);
        if (withSibling) {
            builder.replica(ReplicaSpec.named("sibling"));
        }
        builder.replica(ReplicaSpec.named("intermediate"));
        for (int i = 1; i <= LEAF_REPLICAS; i++) {
            builder.replica(ReplicaSpec.named("leaf" + i).below("intermediate"));
        }
        try (SandboxTopology servers = builder.start();
                WriteLoad load = WriteLoad.atFullRate(servers.primary());
                LocalNode node = LocalNode.withSeeds(List.of(servers.primary().key()), SETTINGS)) {
            Waiting.untilDiscovered(node.readModel(), servers.replicas().size());
            servers.awaitCaughtUp(Waiting.TIMEOUT);
            long lastRowBefore = load.lastAcknowledgedRow();
            Waiting.until("the write load is running", () -> load.lastAcknowledgedRow() > lastRowBefore + 100);
            return measure(servers, node);
        }
    }

    private static Run measure(SandboxTopology servers, LocalNode node) throws SQLException, TimeoutException {
        List<Connection> leafConnections = new ArrayList<>();
        try (Connection primary = servers.primary().connect();
                Statement statement = primary.createStatement()) {
            for (int i = 1; i <= LEAF_REPLICAS; i++) {
                leafConnections.add(servers.server("leaf" + i).connect());
            }
            SandboxServer intermediate = servers.server("intermediate");
            Instant signalledAt = Instant.now();
            long signalledNanos = System.nanoTime();
            intermediate.kill();
            statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + SENTINEL_ROW_ID + ")");
            for (Connection connection : leafConnections) {
                while (!hasSentinelRow(connection)) {
                    if (System.nanoTime() - signalledNanos > Waiting.TIMEOUT.toNanos()) {
                        Report.line("The node's analysis: %s", node.operator().diagnoses());
                        throw new TimeoutException("a replica did not replicate the row");
                    }
                    Waiting.pause(Duration.ofMillis(2));
                }
            }
            double replicatedMillis = (System.nanoTime() - signalledNanos) / 1e6;
            Waiting.until(
                    "the recovery ends",
                    () -> recoveries(node).stream().noneMatch(RecoveryRecord::isRunning)
                            && !recoveries(node).isEmpty());
            RecoveryRecord recovery = recoveries(node).get(0);
            return new Run(
                    replicatedMillis,
                    Duration.between(recovery.startedAt(), recovery.ended().orElseThrow())
                            .toMillis(),
                    steps(node, recovery, signalledAt));
        } finally {
            for (Connection connection : leafConnections) {
                connection.close();
            }
        }
    }

    private static List<String> steps(LocalNode node, RecoveryRecord recovery, Instant signalledAt) {
        return node.readModel().state().recoveries().stepsOf(recovery.uid()).stream()
                .map(step -> "%6d  %s"
                        .formatted(Duration.between(signalledAt, step.at()).toMillis(), step.message()))
                .toList();
    }

    private static List<RecoveryRecord> recoveries(LocalNode node) {
        return node.readModel().state().recoveries().recoveries();
    }

    private static boolean hasSentinelRow(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT 1 FROM " + WriteLoad.TABLE + " WHERE id = " + SENTINEL_ROW_ID)) {
            return rows.next();
        }
    }
}
