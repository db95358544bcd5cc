package io.quorate.base.concurrent;

import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessStarterTest {

    private static final String PAGE_FAULT_SYSCALL_LINE = "-1 0x7f10 0x7f20";

    @TempDir
    Path threadsFolder;

    @Test
    void timesOutWhileAThreadIsBlockedInAPageFault() throws IOException {
        writeThreadState(7, "main", "S", "202 0x1");
        writeThreadState(8, "journal) S (", "D", PAGE_FAULT_SYSCALL_LINE);

        assertThatIOException().isThrownBy(() -> awaitPageFaults(threadsFolder, Duration.ofMillis(5)));
    }

    @Test
    void ignoresThreadsThatAreNotBlockedInAPageFault() throws IOException {
        writeThreadState(7, "fsync", "D", "74 0x1");
        writeThreadState(8, "stopped) D", "T", PAGE_FAULT_SYSCALL_LINE);
        Files.createDirectory(threadsFolder.resolve("9"));

        assertThatNoException().isThrownBy(() -> awaitPageFaults(threadsFolder, Duration.ZERO));
        assertThatNoException().isThrownBy(() -> awaitPageFaults(threadsFolder.resolve("absent"), Duration.ZERO));
    }

    @Test
    void stopsWaitingWhenThePageFaultEnds() throws IOException {
        writeThreadState(8, "journal", "D", PAGE_FAULT_SYSCALL_LINE);
        FutureTask<Boolean> awaitTask = new FutureTask<>(() -> {
            awaitPageFaults(threadsFolder, Duration.ofMinutes(1));
            return true;
        });
        new Thread(awaitTask).start();
        writeThreadState(8, "journal", "R", "running");

        assertThatNoException().isThrownBy(awaitTask::get);
    }

    private static void awaitPageFaults(Path threadsFolder, Duration timeout) throws IOException {
        new ProcessStarter(threadsFolder.toFile()).awaitEndOfPageFaults(timeout);
    }

    private void writeThreadState(int id, String name, String state, String systemCall) throws IOException {
        Path folder = Files.createDirectories(threadsFolder.resolve(String.valueOf(id)));
        Files.writeString(folder.resolve("stat"), id + " (" + name + ") " + state + " 1 7 7 0 -1\n");
        Files.writeString(folder.resolve("syscall"), systemCall + "\n");
    }
}
