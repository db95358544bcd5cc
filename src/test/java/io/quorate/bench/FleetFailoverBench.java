package io.quorate.bench;

import io.quorate.app.soak.MultiClusterFixture;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the write outage when many primaries die at once with the outage when a single primary dies. Each cluster
 * has a primary and a replica. Three nodes with default settings monitor them.
 *
 * <p>Arguments: number of clusters that fail together (default 10), version (default {@code MYSQL_8_0}).
 */
public final class FleetFailoverBench {

    /** The number of single failures. The first is a warm-up. */
    private static final int SINGLE_FAILURES = 4;

    private FleetFailoverBench() {}

    public static void main(String[] args) {
        int clusterCount = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_0;
        Report.begin("Failover of " + clusterCount + " clusters of " + distribution + " at once, one replica each");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                MultiClusterFixture clusters =
                        new MultiClusterFixture(sandbox, distribution, SINGLE_FAILURES + clusterCount)) {
            List<Duration> singleOutages = new ArrayList<>();
            for (int i = 0; i < SINGLE_FAILURES; i++) {
                singleOutages.addAll(clusters.killPrimaries(1));
            }
            Series singleFailureSeries = series(singleOutages.subList(1, SINGLE_FAILURES));
            Series simultaneousFailureSeries = series(clusters.killPrimaries(clusterCount));
            Report.line("single failure, median (min to max): %s ms", singleFailureSeries.summary("%.0f"));
            Report.line("simultaneous failures, median (min to max): %s ms", simultaneousFailureSeries.summary("%.0f"));
            Report.line(
                    "the slowest simultaneous failover takes %.1f times as long as a single failover; load average after: %s",
                    simultaneousFailureSeries.max() / singleFailureSeries.median(), Machine.loadAverage());
        }
        System.exit(0);
    }

    private static Series series(List<Duration> times) {
        return new Series(times.stream().mapToDouble(Duration::toMillis).toArray());
    }
}
