package io.quorate.app.process;

import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;

/**
 * Makes standard output and standard error non-blocking, so that a full pipe or a hung disk cannot block the threads of
 * a node. Replacing the streams themselves covers every logging configuration, and Akka's own messages too.
 */
public final class ConsoleOutput {

    private static final int CAPACITY_BYTES = 1 << 20;
    private static final Duration BLOCKED_THRESHOLD = Duration.ofSeconds(10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    private static volatile List<QueuedOutput> queues = List.of();

    private ConsoleOutput() {}

    /** Call only once. The process must call {@link #drain} before it ends. */
    public static void makeNonBlocking() {
        QueuedOutput out = QueuedOutput.start("stdout", System.out, CAPACITY_BYTES);
        QueuedOutput err = QueuedOutput.start("stderr", System.err, CAPACITY_BYTES);
        queues = List.of(err, out);
        System.setOut(new PrintStream(out, true, Charset.defaultCharset()));
        System.setErr(new PrintStream(err, true, Charset.defaultCharset()));
    }

    public static boolean isBlocked() {
        return queues.stream().anyMatch(queue -> queue.currentWriteDuration().compareTo(BLOCKED_THRESHOLD) > 0);
    }

    /** Waits briefly for the output that is still queued. */
    public static void drain() {
        try {
            for (QueuedOutput queue : queues) {
                queue.drain(DRAIN_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
