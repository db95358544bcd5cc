package io.quorate.adapters.mysql;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy that counts round trips: the number of times the client sends after the server has sent. Supports one
 * connection at a time.
 */
final class RoundTripCountingProxy implements AutoCloseable {

    private final ServerSocket listener;
    private final int targetPort;
    private final AtomicInteger roundTrips = new AtomicInteger();
    private final AtomicBoolean serverSentLast = new AtomicBoolean(true);

    RoundTripCountingProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        this.listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        startDaemon(this::acceptAll);
    }

    int port() {
        return listener.getLocalPort();
    }

    int roundTrips() {
        return roundTrips.get();
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                startDaemon(() -> copy(client, server, /* fromClient= */ true));
                startDaemon(() -> copy(server, client, /* fromClient= */ false));
            }
        } catch (IOException e) {
            // The listener was closed because the test has ended.
            return;
        }
    }

    private void copy(Socket from, Socket to, boolean fromClient) {
        byte[] buffer = new byte[65536];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                if (fromClient) {
                    if (serverSentLast.getAndSet(false)) {
                        roundTrips.incrementAndGet();
                    }
                } else {
                    serverSentLast.set(true);
                }
                out.write(buffer, 0, n);
            }
        } catch (IOException e) {
            // One end closed; try-with-resources closes the other.
            return;
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "round-trip-counting-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
