package io.quorate.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that a JVM's live threads have used so far, read from {@code /proc}. Unlike elapsed time, these values
 * barely depend on other load on the machine. JIT compiler threads are excluded because compilation is a startup cost.
 *
 * @param cpuMillis CPU time
 * @param contextSwitches voluntary context switches
 * @param writtenBytes bytes written to storage
 */
record ProcessCost(double cpuMillis, double contextSwitches, double writtenBytes) {

    private static final String CONTEXT_SWITCHES_FIELD = "voluntary_ctxt_switches:";
    private static final String WRITTEN_BYTES_FIELD = "write_bytes:";

    static ProcessCost of(long pid) {
        Path process = Path.of("/proc", Long.toString(pid));
        try (Stream<Path> allThreads = Files.list(process.resolve("task"))) {
            List<Path> threads =
                    allThreads.filter(thread -> !isCompiler(thread)).toList();
            return new ProcessCost(
                    threads.stream()
                                    .mapToLong(thread -> cpuNanos(readOrEmpty(thread.resolve("schedstat"))))
                                    .sum()
                            / 1e6,
                    threads.stream()
                            .mapToLong(
                                    thread -> fieldValue(readOrEmpty(thread.resolve("status")), CONTEXT_SWITCHES_FIELD))
                            .sum(),
                    fieldValue(readOrEmpty(process.resolve("io")), WRITTEN_BYTES_FIELD));
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " cannot be read from /proc", e);
        }
    }

    /** The CPU time of the JIT compiler threads. */
    static double compilerMillis(long pid) {
        try (Stream<Path> allThreads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return allThreads
                            .filter(ProcessCost::isCompiler)
                            .mapToLong(thread -> cpuNanos(readOrEmpty(thread.resolve("schedstat"))))
                            .sum()
                    / 1e6;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isCompiler(Path thread) {
        return readOrEmpty(thread.resolve("comm")).matches("C[12] Compiler.*\\s*");
    }

    /** Returns the first field of {@code schedstat}, the time spent on a CPU. */
    private static long cpuNanos(String schedstat) {
        return schedstat.isEmpty() ? 0 : Long.parseLong(schedstat.split(" ", 2)[0]);
    }

    private static long fieldValue(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length()).strip()))
                .findFirst()
                .orElse(0);
    }

    /** Returns an empty string if the thread has exited. */
    private static String readOrEmpty(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException threadExited) {
            return "";
        }
    }

    ProcessCost minus(ProcessCost earlierCost) {
        return new ProcessCost(
                cpuMillis - earlierCost.cpuMillis,
                contextSwitches - earlierCost.contextSwitches,
                writtenBytes - earlierCost.writtenBytes);
    }

    ProcessCost dividedBy(double count) {
        return new ProcessCost(cpuMillis / count, contextSwitches / count, writtenBytes / count);
    }
}
