package io.quorate.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.stream.Stream;

/** Describes the machine, which is needed to interpret any measurement. */
final class Machine {

    private Machine() {}

    /** Returns one line with the processor, cores, memory, JDK, operating system, date and load average. */
    static String describe() {
        return String.format(
                Locale.ROOT,
                "%s, %d cores, %d GB, JDK %s, %s %s, %s, load average before: %s",
                processor(),
                Runtime.getRuntime().availableProcessors(),
                memoryGigabytes(),
                Runtime.version().toString(),
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                LocalDate.now(ZoneOffset.UTC),
                loadAverage());
    }

    static String loadAverage() {
        return firstLine("/proc/loadavg", "").split(" ", 2)[0];
    }

    private static String processor() {
        return firstLine("/proc/cpuinfo", "model name").replaceFirst("^.*: *", "");
    }

    private static long memoryGigabytes() {
        return readProcField("/proc/meminfo", "MemTotal") / 1024 / 1024;
    }

    /** Memory that new processes can have without swapping, in MB. */
    static long availableMegabytes() {
        return readProcField("/proc/meminfo", "MemAvailable") / 1024;
    }

    /** The number in a line such as {@code VmRSS:  1234 kB}, without its unit; 0 if the file has no such line. */
    static long readProcField(String file, String name) {
        String digits = firstLine(file, name).replaceAll("[^0-9]", "");
        return digits.isEmpty() ? 0 : Long.parseLong(digits);
    }

    private static String firstLine(String file, String prefix) {
        try (Stream<String> lines = Files.lines(Path.of(file))) {
            return lines.filter(line -> line.startsWith(prefix)).findFirst().orElse("?");
        } catch (IOException e) {
            return "?";
        }
    }
}
