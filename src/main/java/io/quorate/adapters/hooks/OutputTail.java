package io.quorate.adapters.hooks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Reads a process's output to the end and keeps the last bytes. Thread-safe.
 *
 * <p>Reading continues while any process holds the pipe open, so that a hook's background child is neither blocked by a
 * full pipe nor killed by a broken one.
 */
final class OutputTail {

    static final int MAX_BYTES = 16 * 1024;
    static final String CUT_MARKER = "…";

    private final byte[] ringBuffer = new byte[MAX_BYTES];
    private final Thread reader;
    private long totalBytesRead;

    private OutputTail(InputStream output) {
        reader = new Thread(() -> read(output), "hook-output");
        reader.setDaemon(true);
    }

    /** Starts a thread that reads {@code output} until it ends. */
    static OutputTail startReading(InputStream output) {
        OutputTail tail = new OutputTail(output);
        tail.reader.start();
        return tail;
    }

    /**
     * Waits for the output to end or the timeout to expire, and returns the retained text. It starts with '…' if
     * earlier output was dropped.
     */
    String text(Duration timeout) throws InterruptedException {
        reader.join(timeout.toMillis());
        return text();
    }

    synchronized String text() {
        int length = (int) Math.min(totalBytesRead, MAX_BYTES);
        byte[] tailBytes = new byte[length];
        for (int i = 0; i < length; i++) {
            tailBytes[i] = ringBuffer[(int) ((totalBytesRead - length + i) % MAX_BYTES)];
        }
        return (totalBytesRead > MAX_BYTES ? CUT_MARKER : "") + new String(tailBytes, StandardCharsets.UTF_8);
    }

    private void read(InputStream output) {
        byte[] buffer = new byte[4096];
        try (output) {
            int length = output.read(buffer);
            while (length >= 0) {
                append(buffer, length);
                length = output.read(buffer);
            }
        } catch (IOException e) {
            // The process was killed and its pipe closed. Keep the output read so far.
        }
    }

    private synchronized void append(byte[] buffer, int length) {
        for (int i = 0; i < length; i++) {
            ringBuffer[(int) (totalBytesRead++ % MAX_BYTES)] = buffer[i];
        }
    }
}
