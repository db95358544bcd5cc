package io.quorate.adapters.mysql.connection;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A socket that knows how long its reader has been waiting for the peer, and can wait for input without a thread. */
final class TimedSocket extends ChannelSocket {

    private final Object watchLock = new Object();
    private volatile long waitingSince;
    private volatile boolean isWaiting;
    private @Nullable InputStream input;
    private volatile @Nullable Runnable listener;
    private @Nullable SelectionKey registration;

    TimedSocket() throws IOException {}

    /**
     * How long the current connect or read has been waiting for the peer. Zero if nothing is waiting or a reply is
     * ready to be read, because delays in this process must not count against the server.
     */
    Duration replyWaitTime() {
        long now = System.nanoTime();
        return isWaiting && !hasInput() ? Duration.ofNanos(Math.max(0, now - waitingSince)) : Duration.ZERO;
    }

    private boolean hasInput() {
        try {
            return channel.isConnected() && channel.socket().getInputStream().available() > 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether an idle connection has been closed. Does not block. A server sends unrequested data only to announce that
     * it closes the connection, so such data counts too, and is consumed.
     */
    boolean hasEnded() {
        unwatch();
        try {
            channel.configureBlocking(false);
            int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (IOException e) {
            return true;
        }
    }

    /** Like {@link #watch}, for an expected reply: the wait counts towards {@link #replyWaitTime}. */
    void awaitInput(Runnable onInput) {
        waitingSince = System.nanoTime();
        isWaiting = true;
        watch(() -> {
            isWaiting = false;
            onInput.run();
        });
        IdleSockets.SHARED.wake();
    }

    /**
     * Calls the listener once when input arrives or either side closes the connection. The next read or write removes
     * the listener.
     *
     * @param onInput must not block
     */
    void watch(Runnable onInput) {
        listener = onInput;
        IdleSockets.SHARED.add(this);
    }

    /**
     * Registers this socket with the selector. Returns false if the selector must first drop an earlier registration;
     * the caller then tries again.
     */
    boolean register(Selector selector) throws IOException {
        synchronized (watchLock) {
            if (listener == null || registration != null) {
                return true;
            }
            if (channel.keyFor(selector) != null) {
                return false;
            }
            channel.configureBlocking(false);
            registration = channel.register(selector, SelectionKey.OP_READ, this);
            return true;
        }
    }

    void notifyListener() {
        unwatch().ifPresent(Runnable::run);
    }

    private Optional<Runnable> unwatch() {
        synchronized (watchLock) {
            Optional<Runnable> removedListener = Optional.ofNullable(listener);
            listener = null;
            if (registration != null) {
                registration.cancel();
                registration = null;
                try {
                    channel.configureBlocking(true);
                } catch (IOException e) {
                    // The channel is closed, which the next read or write reports.
                }
            }
            return removedListener;
        }
    }

    @Override
    public void connect(SocketAddress endpoint, int timeout) throws IOException {
        runTimed(() -> {
            channel.socket().connect(endpoint, timeout);
            return 0;
        });
    }

    @Override
    public InputStream getInputStream() throws IOException {
        if (input == null) {
            input = new PooledInput(new FilterInputStream(channel.socket().getInputStream()) {
                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    return runTimed(() -> in.read(buffer, offset, length));
                }
            });
        }
        return input;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(channel.socket().getOutputStream()) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] buffer, int offset, int length) throws IOException {
                runBlocking(() -> {
                    out.write(buffer, offset, length);
                    return length;
                });
            }
        };
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // The channel has its own locks.
    public void close() throws IOException {
        try {
            super.close();
        } finally {
            notifyListener();
        }
    }

    private interface BlockingIo {
        int run() throws IOException;
    }

    private int runTimed(BlockingIo operation) throws IOException {
        waitingSince = System.nanoTime();
        isWaiting = true;
        try {
            return runBlocking(operation);
        } finally {
            isWaiting = false;
        }
    }

    /**
     * Runs the operation, and converts every I/O error except a timeout to a {@link SocketException}. The TLS layer
     * would report other exception types as TLS failures, which would hide that the server is down.
     */
    private int runBlocking(BlockingIo operation) throws IOException {
        unwatch();
        try {
            return operation.run();
        } catch (SocketException | SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            throw new SocketException(Objects.requireNonNullElse(e.getMessage(), "Socket closed"));
        }
    }
}
