package io.quorate.app.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** A TCP proxy that delays data in both directions. It keeps the order and does not limit the bandwidth. */
final class SlowLink implements AutoCloseable {

    private static final byte[] END_OF_STREAM = new byte[0];

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final long delayNanos;
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();

    private static final class Chunk {
        private final byte[] bytes;
        private final long dueNanos;

        Chunk(byte[] bytes, long dueNanos) {
            this.bytes = bytes;
            this.dueNanos = dueNanos;
        }
    }

    /** @param delay the delay in each direction */
    SlowLink(String listenHost, String targetHost, int port, Duration delay) {
        this.target = new InetSocketAddress(targetHost, port);
        this.delayNanos = delay.toNanos();
        try {
            this.listener = new ServerSocket(port, 64, InetAddress.getByName(listenHost));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + listenHost + ":" + port + ": " + e.getMessage(), e);
        }
        startThread("accept", this::acceptConnections);
    }

    private static void startThread(String name, Runnable work) {
        Thread thread = new Thread(work, "slow link: " + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void acceptConnections() {
        try {
            while (true) {
                Socket client = listener.accept();
                openSockets.add(client);
                startThread("connect", () -> connect(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void connect(Socket client) {
        Socket server = new Socket();
        openSockets.add(server);
        try {
            LockSupport.parkNanos(delayNanos);
            server.connect(target);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            forward(client, server);
            forward(server, client);
        } catch (IOException refused) {
            closeSocket(client);
            closeSocket(server);
        }
    }

    private void forward(Socket from, Socket to) {
        BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
        startThread("read", () -> read(from, inFlight));
        startThread("write", () -> write(inFlight, from, to));
    }

    private void read(Socket from, BlockingQueue<Chunk> inFlight) {
        byte[] buffer = new byte[64 * 1024];
        try {
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                inFlight.add(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
            }
        } catch (IOException closed) {
            // The end marker below closes the other side.
        }
        inFlight.add(new Chunk(END_OF_STREAM, System.nanoTime() + delayNanos));
    }

    private void write(BlockingQueue<Chunk> inFlight, Socket from, Socket to) {
        try {
            for (Chunk chunk = inFlight.take(); chunk.bytes.length > 0; chunk = inFlight.take()) {
                for (long remainingNanos = chunk.dueNanos - System.nanoTime();
                        remainingNanos > 0;
                        remainingNanos = chunk.dueNanos - System.nanoTime()) {
                    LockSupport.parkNanos(remainingNanos);
                }
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException connectionClosed) {
            // Both ends are closed below.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closeSocket(from);
        closeSocket(to);
    }

    private void closeSocket(Socket socket) {
        openSockets.remove(socket);
        try {
            socket.close();
        } catch (IOException alreadyClosed) {
            // The socket is already closed.
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException alreadyClosed) {
            // The listener is already closed.
        }
        Set.copyOf(openSockets).forEach(this::closeSocket);
    }
}
