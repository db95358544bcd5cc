package io.quorate.consensus.raft.actor.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Forwards connections to a local port. It can limit their speed, or discard their data while they stay open. */
final class FaultyTcpProxy implements AutoCloseable {

    /** An Artery stream ID. An unencrypted connection starts with four magic bytes, followed by its stream ID. */
    static final int CONTROL_STREAM = 1;

    static final int MESSAGE_STREAM = 2;

    private static final class Connection {
        private final Socket client;
        private final Socket server;
        private volatile int streamId;
        private volatile boolean discardsData;

        Connection(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }
    }

    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final int targetPort;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private volatile boolean discardsNewConnections;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    FaultyTcpProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        startDaemonThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The number of connections opened so far for that stream. */
    long connectionCount(int streamId) {
        return connections.stream()
                .filter(connection -> connection.streamId == streamId)
                .count();
    }

    /** Existing connections of the matching streams deliver nothing from now on. New connections work. */
    void blackHole(Predicate<Integer> streamFilter) {
        connections.stream()
                .filter(connection -> streamFilter.test(connection.streamId))
                .forEach(connection -> connection.discardsData = true);
    }

    void blackHoleNewConnections() {
        discardsNewConnections = true;
    }

    void limitBandwidthPerConnection(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    private static void startDaemonThread(Runnable task) {
        Thread thread = new Thread(task, "faulty-tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Connection connection = new Connection(listener.accept(), new Socket());
                startDaemonThread(() -> connect(connection));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void connect(Connection connection) {
        try {
            connection.server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
            byte[] header = connection.client.getInputStream().readNBytes(5);
            connection.streamId = header.length == 5 ? header[4] : 0;
            connection.server.getOutputStream().write(header);
            connection.discardsData = discardsNewConnections;
            connections.add(connection);
            startDaemonThread(() -> copy(connection, connection.server, connection.client));
            copy(connection, connection.client, connection.server);
        } catch (IOException e) {
            close(connection);
        }
    }

    private void copy(Connection connection, Socket from, Socket to) {
        byte[] buffer = new byte[8 * 1024];
        try {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                if (!connection.discardsData) {
                    to.getOutputStream().write(buffer, 0, count);
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
                }
            }
        } catch (IOException e) {
            // Closing both sockets below passes the failure on to the other side.
        }
        close(connection);
    }

    private static void close(Connection connection) {
        try (Socket client = connection.client;
                Socket server = connection.server) {
            // The try-with-resources statement closes both sockets.
        } catch (IOException alreadyClosed) {
            // Nothing is left to release.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        connections.forEach(FaultyTcpProxy::close);
    }
}
