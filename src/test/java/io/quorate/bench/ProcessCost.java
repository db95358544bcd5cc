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

    private static final String CONTEXT_SWITCHES = "voluntary_ctxt_switches:";
    private static final String WRITTEN = "write_bytes:";

    static ProcessCost of(long pid) {
        Path process = Path.of("/proc", Long.toString(pid));
        try (Stream<Path> all = Files.list(process.resolve("task"))) {
            List<Path> threads = all.filter(thread -> !isCompiler(thread)).toList();
            return new ProcessCost(
                    threads.stream()
                                    .mapToLong(thread -> nanos(text(thread.resolve("schedstat"))))
                                    .sum()
                            / 1e6,
                    threads.stream()
                            .mapToLong(thread -> number(text(thread.resolve("status")), CONTEXT_SWITCHES))
                            .sum(),
                    number(text(process.resolve("io")), WRITTEN));
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " cannot be read from /proc", e);
        }
    }

    /** The CPU time of the JIT compiler threads. */
    static double compilerMillis(long pid) {
        try (Stream<Path> all = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return all.filter(ProcessCost::isCompiler)
                            .mapToLong(thread -> nanos(text(thread.resolve("schedstat"))))
                            .sum()
                    / 1e6;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isCompiler(Path thread) {
        return text(thread.resolve("comm")).matches("C[12] Compiler.*\\s*");
    }

    /** Returns the first field of {@code schedstat}, the time spent on a CPU. */
    private static long nanos(String schedstat) {
        return schedstat.isEmpty() ? 0 : Long.parseLong(schedstat.split(" ", 2)[0]);
    }

    private static long number(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length()).strip()))
                .findFirst()
                .orElse(0);
    }

    /** Returns an empty string if the thread has exited. */
    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException gone) {
            return "";
        }
    }

    ProcessCost minus(ProcessCost before) {
        return new ProcessCost(
                cpuMillis - before.cpuMillis,
                contextSwitches - before.contextSwitches,
                writtenBytes - before.writtenBytes);
    }

    ProcessCost dividedBy(double count) {
        return new ProcessCost(cpuMillis / count, contextSwitches / count, writtenBytes / count);
    }
}
