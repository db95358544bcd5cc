package io.quorate.demo.sandbox;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** One client connection through a {@link StallableLink}, with one forwarding thread for each direction. */
final class LinkConnection {

    private static final int BUFFER_BYTES = 16 * 1024;

    private final StallableLink link;
    private final Socket client;
    private final Socket server;
    private volatile Optional<String> account = Optional.empty();
    private volatile boolean isClosed;
    private volatile boolean dropsReplies;

    LinkConnection(StallableLink link, Socket client, Socket server) {
        this.link = link;
        this.client = client;
        this.server = server;
    }

    void start() throws IOException {
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        startForwarding(client, server, /* fromClient= */ true);
        startForwarding(server, client, /* fromClient= */ false);
    }

    /** The user that logged in: absent before the login, and an empty string if the connection is encrypted. */
    Optional<String> account() {
        return account;
    }

    boolean isClosed() {
        return isClosed;
    }

    private void startForwarding(Socket from, Socket to, boolean fromClient) throws IOException {
        DelayedOutput out = new DelayedOutput(to.getOutputStream(), this::close);
        Thread thread = new Thread(() -> forward(from, out, fromClient), "link-" + link.port() + "-forwarder");
        thread.setDaemon(true);
        thread.start();
    }

    private void forward(Socket from, DelayedOutput out, boolean fromClient) {
        try {
            InputStream in = from.getInputStream();
            // Delay the server's greeting by the time that the TCP handshake would take.
            Duration handshakeDelay = fromClient
                    ? Duration.ZERO
                    : link.roundTrip().multipliedBy(3).dividedBy(2);
            byte[] buffer = new byte[BUFFER_BYTES];
            boolean isFirstPacket = true;
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                if (isFirstPacket && fromClient) {
                    account = Optional.of(LoginPacket.account(Arrays.copyOf(buffer, count)));
                } else if (isFirstPacket && link.hidesTls()) {
                    LoginPacket.removeTlsOffer(buffer, count);
                }
                isFirstPacket = false;
                if (!link.awaitNotStalled(this) || (fromClient && link.cutIfFatal(buffer, count))) {
                    return;
                }
                if (dropsReplies || (fromClient && resetIfRequested(buffer, count))) {
                    return;
                }
                if (fromClient) {
                    link.holdIfRequested(buffer, count);
                }
                LockSupport.parkNanos(link.delay().toNanos());
                out.write(buffer, count, link.roundTrip().dividedBy(2).plus(handshakeDelay));
                handshakeDelay = Duration.ZERO;
            }
        } catch (IOException e) {
            // One side has disconnected. The finally block closes the other side.
            isClosed = true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!dropsReplies) {
                out.finish();
            }
        }
    }

    private boolean resetIfRequested(byte[] request, int length) throws IOException {
        StallableLink.Reset reset = link.takeReset(request, length).orElse(null);
        if (reset == null) {
            return false;
        }
        dropsReplies = true;
        try {
            if (reset.isDelivered()) {
                server.getOutputStream().write(request, 0, length);
            }
            reset.action().run();
        } finally {
            close();
        }
        return true;
    }

    void close() {
        isClosed = true;
        for (Socket socket : new Socket[] {client, server}) {
            try {
                socket.close();
            } catch (IOException e) {
                // A socket that fails to close is already unusable.
            }
        }
        link.onConnectionClosed(this);
    }
}
