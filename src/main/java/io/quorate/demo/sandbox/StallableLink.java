package io.quorate.demo.sandbox;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A loopback TCP proxy in front of a server that simulates network faults: stalls, disconnects and latency. It reads
 * the user name from each login, so it can stall Quorate and let replicas through, or the reverse. The user of an
 * encrypted connection is unreadable and matches no account, so a link can {@linkplain #hideTls hide} the offer of TLS.
 *
 * <p>While the server is down, the link accepts a client and closes the connection at once, whereas a direct connection
 * would be refused. Thread-safe.
 */
public final class StallableLink implements AutoCloseable {

    private static final int BACKLOG = 200;

    /** Bounded, because the thread may be connecting to a hung server. The port is then closed already. */
    private static final long ACCEPTOR_EXIT_MILLIS = 2000;

    private final int port;
    private final int targetPort;
    private final List<LinkConnection> connections = new CopyOnWriteArrayList<>();
    private ServerSocket listener;
    private Thread acceptor;
    private Predicate<Optional<String>> stallFilter = user -> false;
    private Optional<String> rejectedAccount = Optional.empty();
    private volatile Optional<String> fatalText = Optional.empty();
    private final AtomicReference<@Nullable Reset> pendingReset = new AtomicReference<>();
    private volatile @Nullable HeldRequest heldRequest;
    private volatile boolean hidesTls;
    private Duration delay = Duration.ZERO;
    private volatile Duration roundTrip = Duration.ZERO;

    private StallableLink(int port, int targetPort) {
        this.port = port;
        this.targetPort = targetPort;
        this.listener = listen();
        this.acceptor = startAcceptor(listener);
    }

    /** Creates a link to a port of 127.0.0.1. The server need not be listening yet. */
    public static StallableLink to(int targetPort) {
        return new StallableLink(FreePort.allocate(), targetPort);
    }

    /** The port on 127.0.0.1 at which the link listens. */
    public int port() {
        return port;
    }

    /** Whether new connections see a server without TLS, so that the link can read their users and requests. */
    public StallableLink hideTls(boolean isHidden) {
        hidesTls = isHidden;
        return this;
    }

    boolean hidesTls() {
        return hidesTls;
    }

    /** Stalls all current and new connections in both directions, without closing them. */
    public void stall() {
        setStallFilter(user -> true);
    }

    /** Stalls the connections of one account. A new connection still receives the server's greeting. */
    public void stallOnly(String account) {
        setStallFilter(user -> user.isPresent() && user.get().equals(account));
    }

    /** Stalls all connections except those of one account. A new connection still receives the server's greeting. */
    public void stallAllExceptAccount(String account) {
        setStallFilter(user -> user.isPresent() && !user.get().equals(account));
    }

    /** Closes the connections of one account, and each new one as soon as it logs in. Other accounts are unaffected. */
    public void reject(String account) {
        synchronized (this) {
            rejectedAccount = Optional.of(account);
        }
        connections.stream().filter(this::isRejected).forEach(LinkConnection::close);
    }

    private synchronized boolean isRejected(LinkConnection connection) {
        return rejectedAccount.isPresent() && rejectedAccount.equals(connection.account());
    }

    /** Ends any stall or rejection. */
    public void resume() {
        synchronized (this) {
            rejectedAccount = Optional.empty();
        }
        setStallFilter(user -> false);
    }

    private synchronized void setStallFilter(Predicate<Optional<String>> filter) {
        stallFilter = filter;
        notifyAll();
    }

    /** Delays each forwarded chunk by this time; zero turns the delay off. */
    public synchronized void slowBy(Duration delayPerChunk) {
        delay = delayPerChunk;
    }

    /**
     * Adds network latency: data arrives half of the round-trip time later in each direction. Unlike {@link #slowBy},
     * this does not limit throughput. A new connection is also delayed by the TCP handshake. Zero turns latency off.
     */
    public void setRoundTrip(Duration time) {
        roundTrip = time;
    }

    Duration roundTrip() {
        return roundTrip;
    }

    /** Closes all connections and refuses new ones. */
    public void cut() {
        Thread closedAcceptor = closeListener();
        connections.forEach(LinkConnection::close);
        // The kernel keeps the port open until the thread that is blocked in accept() has woken up.
        try {
            closedAcceptor.join(ACCEPTOR_EXIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Cuts the link instead of forwarding the next unencrypted request that contains this text. */
    public void cutBefore(String text) {
        fatalText = Optional.of(text);
    }

    public void hold(HeldRequest request) {
        heldRequest = request;
    }

    void holdIfRequested(byte[] request, int length) throws InterruptedException {
        HeldRequest held = heldRequest;
        if (held != null) {
            held.holdIfMatching(request, length);
        }
    }

    record Reset(String text, boolean isDelivered, Runnable action) {}

    /**
     * Runs the action at the next unencrypted request that contains this text, and then closes that connection. The
     * client gets no reply, and notices nothing while the action runs.
     *
     * @param isDelivered whether the server gets the request before the action runs
     */
    public void resetAt(String text, boolean isDelivered, Runnable action) {
        pendingReset.set(new Reset(text, isDelivered, action));
    }

    Optional<Reset> takeReset(byte[] request, int length) {
        return Optional.ofNullable(pendingReset.get())
                .filter(reset -> new String(request, 0, length, StandardCharsets.ISO_8859_1).contains(reset.text())
                        && pendingReset.compareAndSet(reset, null));
    }

    /** Returns whether the request has cut the link. */
    boolean cutIfFatal(byte[] request, int length) {
        if (fatalText
                .filter(text -> new String(request, 0, length, StandardCharsets.ISO_8859_1).contains(text))
                .isEmpty()) {
            return false;
        }
        fatalText = Optional.empty();
        cut();
        return true;
    }

    /** Listens again after {@link #cut}, and ends any stall and latency. */
    public synchronized void restore() {
        if (listener.isClosed()) {
            listener = listen();
            acceptor = startAcceptor(listener);
        }
        resume();
        slowBy(Duration.ZERO);
        setRoundTrip(Duration.ZERO);
    }

    /**
     * Called before each chunk is forwarded; blocks while the connection is stalled. Returns false if the connection is
     * closed or rejected.
     */
    synchronized boolean awaitNotStalled(LinkConnection connection) throws InterruptedException {
        while (stallFilter.test(connection.account()) && !connection.isClosed()) {
            wait();
        }
        return !connection.isClosed() && !isRejected(connection);
    }

    synchronized Duration delay() {
        return delay;
    }

    void onConnectionClosed(LinkConnection connection) {
        connections.remove(connection);
        synchronized (this) {
            notifyAll();
        }
    }

    private ServerSocket listen() {
        try {
            ServerSocket socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), BACKLOG);
            return socket;
        } catch (IOException e) {
            throw new SandboxException("Cannot listen on 127.0.0.1:" + port + ": " + e.getMessage(), e);
        }
    }

    private Thread startAcceptor(ServerSocket socket) {
        Thread thread = new Thread(() -> acceptAll(socket), "link-" + port);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void acceptAll(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                connect(socket, socket.accept());
            } catch (IOException closedOrTargetDown) {
                // Either the listener was closed, which ends the loop, or the server is down.
            }
        }
    }

    private void connect(ServerSocket serverSocket, Socket client) throws IOException {
        Socket server = new Socket();
        try {
            // Bind to the client's own address, so that the server's host cache treats the client as it would without
            // the link.
            server.bind(new InetSocketAddress(client.getInetAddress(), 0));
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
        } catch (IOException e) {
            server.close();
            client.close();
            throw e;
        }
        LinkConnection connection = new LinkConnection(this, client, server);
        connections.add(connection);
        connection.start();
        if (serverSocket.isClosed()) {
            // The link was cut while this connection was being set up, so cut() may have missed it.
            connection.close();
        }
    }

    private synchronized Thread closeListener() {
        try {
            listener.close();
            return acceptor;
        } catch (IOException e) {
            throw new SandboxException("Cannot close port " + port + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        cut();
    }
}
