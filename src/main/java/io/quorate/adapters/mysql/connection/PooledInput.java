package io.quorate.adapters.mysql.connection;

import java.io.IOException;
import java.io.InputStream;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Buffers a socket's input. An idle connection holds no buffer. Read by one thread at a time. */
final class PooledInput extends InputStream {

    /** Enough for the reply to a typical probe. */
    private static final int BUFFER_BYTES = 8192;

    private static final Queue<byte[]> FREE_BUFFERS = new ArrayBlockingQueue<>(128);

    private final InputStream source;
    private byte @Nullable [] buffer;
    private int position;
    private int limit;

    PooledInput(InputStream source) {
        this.source = source;
    }

    @Override
    public int read() throws IOException {
        byte[] single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
    }

    /** Synchronized so that even a misuse cannot hand one buffer to two connections. */
    @Override
    public synchronized int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        byte[] bytes = buffer;
        if (bytes == null) {
            byte[] free = FREE_BUFFERS.poll();
            bytes = free == null ? new byte[BUFFER_BYTES] : free;
            int received = source.read(bytes, 0, bytes.length);
            if (received < 0) {
                return -1;
            }
            buffer = bytes;
            position = 0;
            limit = received;
        }
        int count = Math.min(length, limit - position);
        System.arraycopy(bytes, position, target, offset, count);
        position += count;
        if (position == limit) {
            buffer = null;
            FREE_BUFFERS.offer(bytes);
        }
        return count;
    }

    /**
     * Counts only the buffered bytes, as a TLS stream does. The driver asks before each command, and asking the socket
     * would take a system call.
     */
    @Override
    public synchronized int available() {
        return limit - position;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
