package io.quorate.raft.actor.transport;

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

    /** An unencrypted Artery connection starts with four magic bytes and the ID of its stream. */
    static final int CONTROL_STREAM = 1;

    static final int MESSAGE_STREAM = 2;

    private static final class Connection {
        private final Socket client;
        private final Socket server;
        private volatile int stream;
        private volatile boolean discards;

        Connection(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }
    }

    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final int target;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private volatile boolean discardsNew;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    FaultyTcpProxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The number of connections opened so far for that stream. */
    long connections(int stream) {
        return connections.stream()
                .filter(connection -> connection.stream == stream)
                .count();
    }

    /** Existing connections of the matching streams deliver nothing from now on. New connections work. */
    void blackHole(Predicate<Integer> streams) {
        connections.stream()
                .filter(connection -> streams.test(connection.stream))
                .forEach(connection -> connection.discards = true);
    }

    void blackHoleNewConnections() {
        discardsNew = true;
    }

    void limitEachConnection(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Connection connection = new Connection(listener.accept(), new Socket());
                start(() -> connect(connection));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Connection connection) {
        try {
            connection.server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            byte[] header = connection.client.getInputStream().readNBytes(5);
            connection.stream = header.length == 5 ? header[4] : 0;
            connection.server.getOutputStream().write(header);
            connection.discards = discardsNew;
            connections.add(connection);
            start(() -> copy(connection, connection.server, connection.client));
            copy(connection, connection.client, connection.server);
        } catch (IOException refused) {
            close(connection);
        }
    }

    private void copy(Connection connection, Socket from, Socket to) {
        byte[] buffer = new byte[8 * 1024];
        try {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                if (!connection.discards) {
                    to.getOutputStream().write(buffer, 0, count);
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
                }
            }
        } catch (IOException reset) {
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
