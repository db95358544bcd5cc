package io.quorate.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Runs the scenarios of many seeds, and saves the trace of each seed that fails. */
public final class SeedSeries {

    private static final int MAX_LINE_LENGTH = 300;
    private static final int SEEDS_PER_PROGRESS_LINE = 500;

    private static final Path TRACE_DIRECTORY = Path.of("target", "simulation");

    private final long[] seeds;
    private final SortedMap<Long, String> failures = new TreeMap<>();
    private final Map<Enum<?>, Long> coverage = new TreeMap<>(Comparator.<Enum<?>, String>comparing(
                    event -> event.getDeclaringClass().getName())
            .thenComparing(Enum::name));
    private int finishedCount;
    private Duration elapsed = Duration.ZERO;

    private SeedSeries(long[] seeds) {
        this.seeds = seeds;
    }

    /** Prints each failure as it happens. */
    public static SeedSeries run(long firstSeed, int seedCount, int threadCount) {
        return run(LongStream.range(firstSeed, firstSeed + seedCount), threadCount);
    }

    public static SeedSeries run(LongStream seeds, int threadCount) {
        SeedSeries series = new SeedSeries(seeds.toArray());
        series.runInParallel(threadCount);
        return series;
    }

    private void runInParallel(int threadCount) {
        long startNanos = System.nanoTime();
        AtomicInteger next = new AtomicInteger();
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < threadCount; i++) {
            workers.add(CompletableFuture.runAsync(
                    () -> {
                        for (int n = next.getAndIncrement(); n < seeds.length; n = next.getAndIncrement()) {
                            recordResult(Scenario.run(seeds[n]));
                        }
                    },
                    task -> new Thread(task, "simulation").start()));
        }
        workers.forEach(CompletableFuture::join);
        elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private synchronized void recordResult(Simulation.Result result) {
        result.coverage().forEach(event -> coverage.merge(event, 1L, Long::sum));
        result.failure().ifPresent(failure -> {
            String line = failure.toString().lines().findFirst().orElseThrow();
            line = line.replace(InvariantViolation.class.getName() + ": ", "");
            line = "seed " + result.seed() + ": " + line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH));
            System.out.println(line);
            saveTrace(result);
            failures.put(result.seed(), line);
        });
        if (++finishedCount % SEEDS_PER_PROGRESS_LINE == 0) {
            System.out.println(finishedCount + " of " + seeds.length + " seeds done, " + failures.size() + " failed");
        }
    }

    private void saveTrace(Simulation.Result result) {
        try {
            Files.createDirectories(TRACE_DIRECTORY);
            Files.writeString(traceFile(result.seed()), describe(result));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path traceFile(long seed) {
        return TRACE_DIRECTORY.resolve(seed + ".txt");
    }

    private static String replayHint(long seed) {
        return "Replay with: mvn test -Dtest=SimulationTest#invariantsHold -Dsimulation.seeds=1 -Dquorate.seed=" + seed;
    }

    /** The number of seeds in which the event happened. */
    long seedsWith(Enum<?> event) {
        return coverage.getOrDefault(event, 0L);
    }

    /** One line for each failed seed, and how to examine the first. Empty if all seeds passed. */
    public Optional<String> failureReport() {
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        long first = failures.firstKey();
        return Optional.of(failures.size() + " of " + seeds.length + " seeds failed. " + replayHint(first)
                + "\nThe trace of that seed is in " + traceFile(first) + "\n"
                + String.join("\n", failures.values()));
    }

    /** The seed's trace, followed by its failure. */
    static String trace(long seed) {
        return describe(Scenario.run(seed));
    }

    private static String describe(Simulation.Result result) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        result.trace().lines().forEach(out::println);
        result.failure().ifPresent(failure -> {
            failure.printStackTrace(out);
            out.println(replayHint(result.seed()));
        });
        return text.toString();
    }

    /** For each seed, the seed and a checksum of its trace. */
    static List<String> fingerprints(long firstSeed, int seedCount) {
        return LongStream.range(0, seedCount)
                .mapToObj(n -> fingerprint(firstSeed + n))
                .toList();
    }

    /** The seed's trace without the names of temporary files, which are random. */
    static List<String> comparableTrace(long seed) {
        return Scenario.run(seed).trace().lines().stream()
                .map(line -> line.contains(Scenario.DIRECTORY_PREFIX)
                        ? line.replaceAll(Scenario.DIRECTORY_PREFIX + "\\S*", "")
                        : line)
                .toList();
    }

    private static String fingerprint(long seed) {
        CRC32 checksum = new CRC32();
        comparableTrace(seed).forEach(line -> checksum.update(line.getBytes(UTF_8)));
        return seed + " " + checksum.getValue();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d seeds from %d in %.1f s (%.1f a second), %d failed; seeds with each event: %s",
                seeds.length,
                seeds[0],
                elapsed.toMillis() / 1e3,
                seeds.length * 1e3 / Math.max(1, elapsed.toMillis()),
                failures.size(),
                coverage);
    }

    /** {@code run FIRST COUNT}, {@code fingerprint FIRST COUNT} or {@code trace SEED...}. */
    public static void main(String[] args) {
        long first = Long.parseLong(args[1]);
        switch (args[0]) {
            case "trace" -> Stream.of(args).skip(1).forEach(seed -> System.out.println(trace(Long.parseLong(seed))));
            case "fingerprint" -> fingerprints(first, Integer.parseInt(args[2])).forEach(System.out::println);
            case "run" -> {
                int threadCount = Integer.getInteger(
                        "simulation.threads", Runtime.getRuntime().availableProcessors());
                SeedSeries series = run(first, Integer.parseInt(args[2]), threadCount);
                System.out.println(series);
                System.exit(series.failures.isEmpty() ? 0 : 1);
            }
            default -> throw new IllegalArgumentException("expected run, fingerprint or trace, not " + args[0]);
        }
    }
}
