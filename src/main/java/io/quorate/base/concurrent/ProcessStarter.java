package io.quorate.base.concurrent;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts child processes, but not while a thread of this process is blocked in a page fault.
 *
 * <p>On a hung disk, SQLite blocks in a page fault on its memory-mapped index. A {@code fork()} would wait for that
 * fault while it holds the kernel's lock on the address space, which soon blocks every other thread. The node could
 * then neither answer a health check nor exit.
 */
public final class ProcessStarter {

    private static final ProcessStarter CURRENT_PROCESS = new ProcessStarter(new File("/proc/self/task"));
    private static final long POLL_MILLIS = 2;

    private final File threadsDirectory;

    /**
     * @param threadsDirectory a directory in the format of Linux's {@code /proc/PID/task}; nothing is checked if it is
     *     missing
     */
    ProcessStarter(File threadsDirectory) {
        this.threadsDirectory = threadsDirectory;
    }

    /** @throws IOException if the process cannot be started, or a page fault lasts longer than {@code timeout} */
    public static Process start(ProcessBuilder builder, Duration timeout) throws IOException {
        CURRENT_PROCESS.awaitEndOfPageFaults(timeout);
        return builder.start();
    }

    /**
     * Waits until the threads that are now blocked in a page fault have continued. Faults that begin during the wait
     * are ignored, so that a process that is being swapped in can still start children.
     */
    void awaitEndOfPageFaults(Duration timeout) throws IOException {
        long start = System.nanoTime();
        File[] allThreads = threadsDirectory.listFiles();
        List<File> blockedThreads = new ArrayList<>(allThreads == null ? List.of() : List.of(allThreads));
        while (true) {
            blockedThreads.removeIf(thread -> !isInPageFault(thread));
            if (blockedThreads.isEmpty()) {
                return;
            }
            if (System.nanoTime() - start >= timeout.toNanos()) {
                throw new IOException("cannot start a process while thread "
                        + blockedThreads.get(0).getName()
                        + " waits for a disk; check the node's disks for a hang or a frozen file system");
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while a thread waits for a disk");
            }
        }
    }

    /** See proc(5): state D is an uninterruptible wait, and system call -1 means blocked outside any system call. */
    private static boolean isInPageFault(File thread) {
        String stat = read(new File(thread, "stat"));
        // The state follows the thread's name, which is in parentheses and may itself contain parentheses.
        return stat.startsWith(") D", stat.lastIndexOf(')'))
                && read(new File(thread, "syscall")).startsWith("-1 ");
    }

    private static String read(File file) {
        try (InputStream in = new FileInputStream(file)) {
            return new String(in.readNBytes(64), StandardCharsets.ISO_8859_1);
        } catch (IOException threadEnded) {
            return "";
        }
    }
}
