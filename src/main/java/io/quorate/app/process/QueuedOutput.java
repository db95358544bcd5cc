package io.quorate.app.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A stream whose writers never block on the destination. A daemon thread copies the bytes. When the queue is full,
 * further bytes are dropped, and a line in the output reports how many. Thread-safe.
 */
final class QueuedOutput extends OutputStream {

    private final OutputStream destination;
    private final int capacity;

    // Guarded by this.
    private ByteArrayOutputStream pendingBytes = new ByteArrayOutputStream();
    private long droppedByteCount;
    private boolean isWriting;
    private long writeStartNanos;

    private QueuedOutput(OutputStream destination, int capacity) {
        this.destination = destination;
        this.capacity = capacity;
    }

    /** @param capacity in bytes */
    static QueuedOutput start(String threadName, OutputStream destination, int capacity) {
        QueuedOutput output = new QueuedOutput(destination, capacity);
        Thread thread = new Thread(output::copyLoop, threadName);
        thread.setDaemon(true);
        thread.start();
        return output;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (pendingBytes.size() >= capacity) {
            droppedByteCount += length;
        } else {
            pendingBytes.write(bytes, offset, length);
            notifyAll();
        }
    }

    /** How long the current write to the destination has taken; zero if none is in progress. */
    synchronized Duration currentWriteDuration() {
        return isWriting ? Duration.ofNanos(System.nanoTime() - writeStartNanos) : Duration.ZERO;
    }

    /**
     * Waits until all queued bytes are written, or until the limit has passed. If a write to the destination is already
     * in progress, the limit counts from the start of that write.
     */
    synchronized void drain(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.minus(currentWriteDuration()).toNanos();
        while ((isWriting || pendingBytes.size() > 0) && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    private void copyLoop() {
        try {
            while (true) {
                writeBatch(takeBatch());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeBatch(ByteArrayOutputStream batch) {
        try {
            batch.writeTo(destination);
            destination.flush();
        } catch (IOException e) {
            // The output itself is failing, so there is nowhere to report the error. The next batch is still attempted.
        }
    }

    private synchronized ByteArrayOutputStream takeBatch() throws InterruptedException {
        isWriting = false;
        notifyAll();
        while (pendingBytes.size() == 0) {
            wait();
        }
        ByteArrayOutputStream batch = pendingBytes;
        pendingBytes = new ByteArrayOutputStream();
        if (droppedByteCount > 0) {
            batch.writeBytes(("quorate: dropped " + droppedByteCount + " bytes of output while it was blocked\n")
                    .getBytes(StandardCharsets.UTF_8));
            droppedByteCount = 0;
        }
        isWriting = true;
        writeStartNanos = System.nanoTime();
        return batch;
    }
}
