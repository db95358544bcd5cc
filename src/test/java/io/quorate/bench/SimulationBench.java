package io.quorate.bench;

import io.quorate.sim.SeedSeries;

/**
 * Runs the failure simulation once for each random seed in a range, and measures the runs per second. Exits with
 * status 1 if a run fails.
 *
 * <p>Arguments: number of seeds (default 10,000), first seed (default 1), threads (default: one per processor).
 */
public final class SimulationBench {

    private SimulationBench() {}

    public static void main(String[] args) {
        int seeds = args.length > 0 ? Integer.parseInt(args[0]) : 10_000;
        long firstSeed = args.length > 1 ? Long.parseLong(args[1]) : 1;
        int threads = args.length > 2
                ? Integer.parseInt(args[2])
                : Runtime.getRuntime().availableProcessors();
        if (seeds < 1 || threads < 1) {
            throw new IllegalArgumentException("the numbers of seeds and of threads must be at least 1");
        }
        Report.begin("Simulated failures, threads: " + threads);

        SeedSeries series = SeedSeries.run(firstSeed, seeds, threads);

        Report.line("%s", series);
        Report.line("load average after: %s", Machine.loadAverage());
        series.failureReport().ifPresent(System.out::println);
        System.exit(series.failureReport().isPresent() ? 1 : 0);
    }
}
