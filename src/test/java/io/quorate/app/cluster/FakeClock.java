package io.quorate.app.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wall clock of the processes that are started with {@link #commandPrefix}, set by libfaketime. Their monotonic
 * clock is real.
 */
final class FakeClock implements AutoCloseable {

    private static final Optional<Path> LIBRARY = Stream.of("x86_64", "aarch64")
            .map(architecture -> Path.of("/usr/lib", architecture + "-linux-gnu", "faketime", "libfaketimeMT.so.1"))
            .filter(Files::exists)
            .findFirst();

    private final Path offsetFile;
    private final Path pidFile;
    private Duration offset = Duration.ZERO;

    /** @param offsetFile the file that will hold the clock offset; helper files are created in the same folder */
    FakeClock(Path offsetFile) {
        this.offsetFile = offsetFile;
        this.pidFile = offsetFile.resolveSibling(offsetFile.getFileName() + ".pids");
        setOffset(Duration.ZERO);
    }

    static Optional<String> unavailabilityReason() {
        return LIBRARY.isPresent() ? Optional.empty() : Optional.of("libfaketime is not installed");
    }

    /** A command prefix that runs a command with this clock. It uses {@code exec}, so the process ID is unchanged. */
    List<String> commandPrefix() {
        return List.of(
                "sh",
                "-c",
                "echo $$ >>\"$0\"; exec env \"$@\"",
                pidFile.toString(),
                "LD_PRELOAD=" + LIBRARY.orElseThrow(),
                "FAKETIME_TIMESTAMP_FILE=" + offsetFile,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // Disables a libfaketime workaround that makes every timed wait of a JVM return immediately.
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    Duration offset() {
        return offset;
    }

    /** Sets the difference from the real time. Running processes see the change within two seconds. */
    void setOffset(Duration newOffset) {
        offset = newOffset;
        try {
            Path temporaryFile = Files.writeString(
                    offsetFile.resolveSibling(offsetFile.getFileName() + ".new"),
                    String.format(Locale.ROOT, "%+d%n", newOffset.toSeconds()));
            Files.move(temporaryFile, offsetFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(offsetFile + " cannot be written: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the shared memory that libfaketime leaves behind when a process is killed. Call after the processes have
     * exited.
     */
    @Override
    public void close() {
        try {
            for (String id : Files.exists(pidFile) ? Files.readAllLines(pidFile) : List.<String>of()) {
                if (ProcessHandle.of(Long.parseLong(id)).isEmpty()) {
                    Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + id));
                    Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + id));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("libfaketime's files cannot be deleted: " + e.getMessage(), e);
        }
    }
}
