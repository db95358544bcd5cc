package io.quorate.adapters.mysql.connection;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A Unix domain socket for the driver, which needs a {@link Socket} with a read timeout. The JDK offers only a channel. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // The channel has its own locks.
public final class UnixSocket extends Socket {

    private final SocketChannel channel;
    private final Selector selector;
    private final SelectionKey registration;
    private volatile int timeoutMillis;

    /** Connects to the socket. */
    public UnixSocket(Path path, int timeoutMillis) throws IOException {
        super(Proxy.NO_PROXY);
        this.timeoutMillis = timeoutMillis;
        channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
        selector = Selector.open();
        registration = channel.configureBlocking(false).register(selector, 0);
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] single = new byte[1];
                return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                long start = System.nanoTime();
                while (true) {
                    int count = channel.read(ByteBuffer.wrap(bytes, offset, length));
                    if (count != 0 || length == 0) {
                        return count;
                    }
                    await(SelectionKey.OP_READ, start);
                }
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                long start = System.nanoTime();
                ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, length);
                while (buffer.hasRemaining()) {
                    if (channel.write(buffer) == 0) {
                        await(SelectionKey.OP_WRITE, start);
                    }
                }
            }
        };
    }

    private void await(int operation, long startNanos) throws IOException {
        int limit = timeoutMillis;
        long remaining = limit - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (limit > 0 && remaining <= 0) {
            throw new SocketTimeoutException("No response within " + limit + " ms");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new SocketException("Interrupted");
        }
        try {
            registration.interestOps(operation);
            selector.select(ready -> {}, Math.max(0, remaining));
        } catch (ClosedSelectorException | CancelledKeyException e) {
            throw new SocketException("Socket closed");
        }
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public void shutdownInput() throws IOException {
        channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
        selector.close();
        super.close();
    }
}
