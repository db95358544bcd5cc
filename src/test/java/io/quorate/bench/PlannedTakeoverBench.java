package io.quorate.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.LocalNode;
import io.quorate.app.RetryingWriter;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/**
 * Measures the write outage of a planned takeover: the longest gap between two acknowledged rows of a writer that tries
 * all servers in turn. One node on SQLite with default settings monitors a primary with three GTID replicas. The
 * primary role rotates through the servers, and at the end every server must have every acknowledged row.
 *
 * <p>Arguments: number of runs (default 20), version (default {@code MYSQL_8_0}).
 */
public final class PlannedTakeoverBench {

    private static final int REPLICAS = 3;

    private PlannedTakeoverBench() {}

    public static void main(String[] args) throws TimeoutException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_0;
        Report.begin("Planned takeover of " + distribution + " with " + REPLICAS + " replicas, default settings");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers =
                        sandbox.topology(distribution).replicas(REPLICAS).start();
                LocalNode node =
                        LocalNode.withSeeds(List.of(servers.replicas().get(0).key()))) {
            Waiting.untilDiscovered(node.readModel(), REPLICAS);
            RetryingWriter.prepare(servers.primary());
            servers.awaitCaughtUp(Waiting.TIMEOUT);
            try (RetryingWriter writer = RetryingWriter.start(servers.servers())) {
                measure(servers, node, writer, runs);
            }
        }
    }

    private static void measure(SandboxTopology servers, LocalNode node, RetryingWriter writer, int runs)
            throws TimeoutException {
        double[] outages = new double[runs];
        double[] takeoverMillis = new double[runs];
        for (int i = -2; i < runs; i++) {
            SandboxServer oldPrimary = servers.servers().get((i + 2) % (REPLICAS + 1));
            SandboxServer newPrimary = servers.servers().get((i + 3) % (REPLICAS + 1));
            long rowsBefore = writer.acknowledgedCount();
            Waiting.until("the writer is writing", () -> writer.acknowledgedCount() > rowsBefore + 300);
            Waiting.untilDiscovered(node.readModel(), REPLICAS);
            double baselineGap = writer.getAndResetLongestGap().toNanos() / 1e6;
            long startNanos = System.nanoTime();
            JsonNode response = node.operator()
                    .command("graceful-master-takeover-auto/" + hostPortPath(oldPrimary) + "/"
                            + hostPortPath(newPrimary));
            double elapsedMillis = (System.nanoTime() - startNanos) / 1e6;
            long rowsAfter = writer.acknowledgedCount();
            Waiting.until("the writer is writing again", () -> writer.acknowledgedCount() > rowsAfter + 50);
            double outage = writer.getAndResetLongestGap().toNanos() / 1e6;
            Report.line(
                    "%-8s outage %6.1f ms, whole takeover %6.0f ms, longest gap before the takeover %5.1f ms%s",
                    i < 0 ? "warm-up" : "run " + (i + 1),
                    outage,
                    elapsedMillis,
                    baselineGap,
                    response.path("Message").asText().contains("but:")
                            ? "  " + response.path("Message").asText()
                            : "");
            if (i >= 0) {
                outages[i] = outage;
                takeoverMillis[i] = elapsedMillis;
            }
        }
        writer.stop();
        Report.line(
                "writer's outage, median (min to max): %s ms, p95 %.1f ms, target: 150 ms; whole takeover: %s ms; load average"
                        + " after: %s",
                new Series(outages).summary("%.1f"),
                p95(outages),
                new Series(takeoverMillis).summary("%.0f"),
                Machine.loadAverage());
        servers.servers().forEach(server -> awaitAllRows(writer, server));
        Report.line("rows acknowledged: %d, missing on any server: 0", writer.acknowledgedCount());
    }

    private static void awaitAllRows(RetryingWriter writer, SandboxServer server) {
        try {
            Waiting.until(
                    "all rows are on " + server,
                    () -> writer.rowsMissingOn(server).isEmpty());
        } catch (TimeoutException e) {
            Set<Long> missingRows = writer.rowsMissingOn(server);
            throw new IllegalStateException(missingRows.size() + " acknowledged rows are missing on " + server, e);
        }
    }

    private static double p95(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[Math.max(0, (int) Math.ceil(sorted.length * 0.95) - 1)];
    }

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
