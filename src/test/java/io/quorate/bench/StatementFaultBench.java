package io.quorate.bench;

import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.StatementRounds;
import io.quorate.app.cluster.StatementRounds.Fault;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures how soon clients commit again after a fault at one changing statement of a failover or takeover.
 *
 * <p>Arguments: the step from one statement to the next (default 1), the server version (default MYSQL_8_4), and the faults
 * (default: all).
 */
public final class StatementFaultBench {

    private StatementFaultBench() {}

    public static void main(String[] args) throws IOException {
        int step = args.length > 0 ? Integer.parseInt(args[0]) : 1;
        if (step < 1) {
            throw new IllegalArgumentException("the step must be at least 1");
        }
        ServerDistribution version =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_4;
        List<Fault> faults =
                args.length > 2 ? Stream.of(args).skip(2).map(Fault::valueOf).toList() : List.of(Fault.values());
        Report.begin("A fault at one statement, 3 nodes, recommended settings, " + version);
        NodeOptions options =
                NodeOptions.fromInstallation(Installations.prepare(List.of()).get(0));
        try (StatementRounds rounds = new StatementRounds(version, options)) {
            rounds.start();
            for (Fault fault : faults) {
                measure(rounds, /* isFailover= */ true, fault, step);
                measure(rounds, /* isFailover= */ false, fault, step);
            }
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static void measure(StatementRounds rounds, boolean isFailover, Fault fault, int step) {
        String name = (isFailover ? "failover, " : "takeover, ") + fault;
        List<Long> millis = new ArrayList<>();
        for (int statement = 1; ; statement += step) {
            Optional<Duration> outage = rounds.run(isFailover, fault, statement);
            if (outage.isEmpty()) {
                break;
            }
            millis.add(outage.get().toMillis());
            Report.line(
                    "%s at statement %2d  %6d ms", name, statement, outage.get().toMillis());
        }
        Series series =
                new Series(millis.stream().mapToDouble(Long::doubleValue).toArray());
        Report.line("%s -> the clients commit: %s ms", name, series.summary("%.0f"));
    }
}
