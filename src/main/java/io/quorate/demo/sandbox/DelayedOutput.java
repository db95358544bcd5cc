package io.quorate.demo.sandbox;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Writes data after a delay, in order, without blocking the caller. For use by one thread. */
final class DelayedOutput {

    private final OutputStream out;
    private final Runnable closeConnection;

    /** Created by the first delayed write, so that a link without latency needs no extra thread. */
    private @Nullable ExecutorService writer;

    DelayedOutput(OutputStream out, Runnable closeConnection) {
        this.out = out;
        this.closeConnection = closeConnection;
    }

    void write(byte[] data, int length, Duration delay) throws IOException {
        if (writer == null && delay.isZero()) {
            out.write(data, 0, length);
            return;
        }
        if (writer == null) {
            writer = Executors.newSingleThreadExecutor(task -> {
                Thread thread = new Thread(task, "link-latency");
                thread.setDaemon(true);
                return thread;
            });
        }
        long dueNanos = System.nanoTime() + delay.toNanos();
        byte[] copy = Arrays.copyOf(data, length);
        writer.execute(() -> writeAt(dueNanos, copy));
    }

    private void writeAt(long dueNanos, byte[] data) {
        for (long remainingNanos = dueNanos - System.nanoTime();
                remainingNanos > 0;
                remainingNanos = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
        try {
            out.write(data);
        } catch (IOException e) {
            closeConnection.run();
        }
    }

    /** Closes the connection once all data in flight has arrived. */
    void finish() {
        if (writer == null) {
            closeConnection.run();
        } else {
            writer.execute(closeConnection);
            writer.shutdown();
        }
    }
}
