package io.quorate.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Measures the time from launching {@code bin/quorate server} on an empty SQLite database to the first successful
 * health check, and the idle node's memory 30 seconds later.
 *
 * <p>Arguments: number of starts (default 10), and the folders of other builds, which take turns with this one.
 */
public final class StartBench {

    private static final Duration IDLE_PERIOD = Duration.ofSeconds(30);

    private StartBench() {}

    public static void main(String[] args) throws IOException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        Report.begin("Start of bin/quorate server, empty SQLite database");
        List<Path> installations = Installations.prepare(Stream.of(args).skip(1).toList());
        Map<String, List<Double>> results = new TreeMap<>();
        for (int i = 1; i <= runs; i++) {
            for (Path installation : installations) {
                try (NodeProcess node = NodeProcess.start(installation, List.of())) {
                    Map.of(
                                    "ms until healthy",
                                    node.millisToHealthy(),
                                    "ms of CPU until healthy",
                                    (double) node.cpuTime().toMillis(),
                                    "MB resident when healthy",
                                    node.residentMegabytes())
                            .forEach((name, value) -> results.computeIfAbsent(
                                            name + ", " + installation, key -> new ArrayList<>())
                                    .add(value));
                }
            }
        }
        results.forEach(
                (name, values) -> Report.line("%s: %s", name, series(values).summary("%.0f")));
        try (NodeProcess node = NodeProcess.start(Installations.own(), List.of())) {
            Waiting.pause(IDLE_PERIOD);
            Report.line("resident memory after %d s idle: %.0f MB", IDLE_PERIOD.toSeconds(), node.residentMegabytes());
        }
        Report.line("load average after: %s", Machine.loadAverage());
    }

    private static Series series(List<Double> values) {
        return new Series(values.stream().mapToDouble(Double::doubleValue).toArray());
    }
}
