package io.quorate.demo.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Makes a loopback port available at another address, such as one that a network namespace reaches. */
public final class TcpRelay implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> blackholedSockets = ConcurrentHashMap.newKeySet();

    public TcpRelay(String address, int port, int targetPort) throws IOException {
        this(address, port, () -> new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
    }

    /** Acts as a load balancer: asks for the target of each new connection. */
    public TcpRelay(String address, int port, Supplier<InetSocketAddress> targets) throws IOException {
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(address, port));
        runInBackground(() -> {
            while (!listener.isClosed()) {
                accept(targets);
            }
        });
    }

    private void accept(Supplier<InetSocketAddress> targets) {
        try {
            Socket client = listener.accept();
            sockets.add(client);
            InetSocketAddress target = targets.get();
            Socket server = new Socket(target.getAddress(), target.getPort());
            sockets.add(server);
            runInBackground(() -> copy(client, server));
            runInBackground(() -> copy(server, client));
        } catch (IOException e) {
            // The caller's loop ends when the listener is closed.
        }
    }

    private void copy(Socket from, Socket to) {
        try {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            for (int count = from.getInputStream().read(buffer);
                    count > 0 && !blackholedSockets.contains(from);
                    count = from.getInputStream().read(buffer)) {
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            // Handled like a normal end of stream.
        }
        if (!blackholedSockets.contains(from)) {
            close(from);
            close(to);
        }
    }

    /** Silently drops all further traffic on the open connections, even a close. New connections still work. */
    public void blackholeOpenConnections() {
        blackholedSockets.addAll(sockets);
    }

    public void closeOpenConnections() {
        sockets.forEach(this::close);
    }

    private void close(Socket socket) {
        try (socket) {
            sockets.remove(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return listener.getLocalPort();
    }

    private static void runInBackground(Runnable work) {
        Thread thread = new Thread(work, "tcp-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closeOpenConnections();
    }
}
