package io.quorate.bench;

import io.quorate.app.soak.Soak;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import java.util.Arrays;

/**
 * Measures the write outage after the primary is killed, from the last acknowledged row to the next. Three Raft nodes
 * with default settings monitor a lightly loaded primary with three GTID replicas.
 *
 * <p>Arguments: number of runs (default 20), version (default {@code MYSQL_8_0}).
 */
public final class RaftFailoverBench {

    private RaftFailoverBench() {}

    public static void main(String[] args) {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_0;
        Report.begin("Failover of " + distribution + " with 3 replicas by three Raft nodes, default settings");
        double[] outageMillis = new double[runs];
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            Soak.killPrimaries(sandbox, distribution, runs + 1, round -> {
                long outage = round.outage().toMillis();
                Report.line("%-8s %6d ms", round.number() == 1 ? "warm-up" : "run " + (round.number() - 1), outage);
                if (round.number() > 1) {
                    outageMillis[round.number() - 2] = outage;
                }
            });
        }
        Series series = new Series(outageMillis);
        Arrays.sort(outageMillis);
        Report.line(
                "median (min to max): %s ms, p95 %.0f ms, load average after: %s",
                series.summary("%.0f"), outageMillis[(int) Math.ceil(0.95 * runs) - 1], Machine.loadAverage());
        System.exit(0);
    }
}
