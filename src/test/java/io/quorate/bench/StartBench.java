package io.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the time from launching {@code bin/quorate server} on an empty SQLite database to the first successful
 * health check, and the idle node's memory 30 seconds later.
 *
 * <p>Arguments: number of starts (default 10).
 */
public final class StartBench {

    private static final Duration IDLE_PERIOD = Duration.ofSeconds(30);

    private StartBench() {}

    public static void main(String[] args) throws IOException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        Report.begin("Start of bin/quorate server, empty SQLite database");
        try (NodeProcess firstNode = NodeProcess.start(List.of())) {
            Report.line(
                    "first start, which may build the jar and the CDS archive: %.0f ms", firstNode.millisToHealthy());
        }
        List<Double> times = new ArrayList<>();
        List<Double> memory = new ArrayList<>();
        for (int i = 1; i <= runs; i++) {
            try (NodeProcess node = NodeProcess.start(List.of())) {
                times.add(node.millisToHealthy());
                memory.add(node.residentMegabytes());
                Report.line("run %2d  %6.0f ms  %6.0f MB", i, node.millisToHealthy(), node.residentMegabytes());
            }
        }
        Report.line(
                "time to the first successful health check: %s ms",
                series(times).summary("%.0f"));
        Report.line("resident memory at that time: %s MB", series(memory).summary("%.0f"));
        try (NodeProcess node = NodeProcess.start(List.of())) {
            Waiting.pause(IDLE_PERIOD);
            Report.line("resident memory after %d s idle: %.0f MB", IDLE_PERIOD.toSeconds(), node.residentMegabytes());
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static Series series(List<Double> values) {
        return new Series(values.stream().mapToDouble(Double::doubleValue).toArray());
    }
}
