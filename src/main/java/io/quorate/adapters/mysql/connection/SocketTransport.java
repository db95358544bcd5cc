package io.quorate.adapters.mysql.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one connection, with its addresses and TLS settings. It is separate from the driver's connection so
 * that any thread can abort it at any time, even during the handshake, before the driver has returned a connection.
 */
final class SocketTransport {

    private static final int MAX_KEEPALIVES = 120;

    private final String host;
    private final int port;
    private final List<InetAddress> addresses;
    private final int connectTimeoutMillis;
    private final Optional<Trust> trust;
    private final Optional<InetAddress> bindAddress;

    private @Nullable TimedSocket socket;
    private @Nullable UnixSocket localSocket;
    private boolean isAborted;
    private volatile boolean isEncrypted;

    /** @param addresses the host's resolved addresses, tried in this order */
    SocketTransport(
            String host,
            int port,
            List<InetAddress> addresses,
            int connectTimeoutMillis,
            Optional<Trust> trust,
            Optional<InetAddress> bindAddress) {
        this.host = host;
        this.port = port;
        this.addresses = List.copyOf(addresses);
        this.connectTimeoutMillis = connectTimeoutMillis;
        this.trust = trust;
        this.bindAddress = bindAddress;
    }

    record Trust(SSLContext context, boolean verifiesHostname) {}

    /** Opens the TCP connection to the first address that accepts one. */
    TimedSocket connect() throws IOException {
        IOException failure = null;
        for (InetAddress address : addresses) {
            try {
                return connect(address);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure != null ? failure : new SocketException("The host has no IP address to connect to");
    }

    private TimedSocket connect(InetAddress address) throws IOException {
        TimedSocket newSocket = new TimedSocket();
        setSocket(newSocket);
        if (bindAddress.isPresent() && bindAddress.get().getAddress().length == address.getAddress().length) {
            newSocket.bind(new InetSocketAddress(bindAddress.get(), 0));
        }
        newSocket.connect(new InetSocketAddress(address, port), connectTimeoutMillis);
        newSocket.channel.socket().setTcpNoDelay(true);
        newSocket.channel.socket().setKeepAlive(true);
        return newSocket;
    }

    /** Connects to a Unix socket instead of the addresses. */
    synchronized Socket connectLocally(Path path) throws IOException {
        localSocket = new UnixSocket(path, connectTimeoutMillis);
        return localSocket;
    }

    private synchronized Socket plainSocket() throws SocketException {
        return localSocket != null ? localSocket : rawSocket();
    }

    private synchronized void setSocket(TimedSocket newSocket) throws IOException {
        if (socket != null) {
            socket.close();
        }
        socket = newSocket;
        if (isAborted) {
            newSocket.close();
            throw new SocketException("Connection aborted");
        }
    }

    /** Starts TLS on the open connection, once the server has agreed to encrypt. */
    Socket encrypt() throws IOException {
        Trust tls = trust.orElseThrow(() -> new SocketException("TLS was not requested"));
        isEncrypted = true;
        SSLSocket tlsSocket =
                (SSLSocket) tls.context().getSocketFactory().createSocket(plainSocket(), host, port, true);
        SSLParameters parameters = tlsSocket.getSSLParameters();
        if (tls.verifiesHostname()) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        tlsSocket.setSSLParameters(parameters);
        tlsSocket.startHandshake();
        return tlsSocket;
    }

    /** True from the start of the TLS handshake. */
    boolean isEncrypted() {
        return isEncrypted;
    }

    /** Whether the connection leaves this host. A Unix socket and an {@link InMemoryNetwork} do not. */
    synchronized boolean crossesNetwork() {
        return socket != null
                && socket.isConnected()
                && !socket.getInetAddress().isLoopbackAddress();
    }

    synchronized TimedSocket rawSocket() throws SocketException {
        if (socket == null) {
            throw new SocketException("Not connected");
        }
        return socket;
    }

    /** See {@link TimedSocket#watch}. */
    synchronized void watch(Runnable onInput) {
        if (socket != null) {
            socket.watch(onInput);
        }
    }

    /** See {@link TimedSocket#hasEnded}. False on an {@link InMemoryNetwork}, which uses no such socket. */
    synchronized boolean hasEnded() {
        return socket != null && socket.hasEnded();
    }

    synchronized boolean isConnected() {
        return socket != null && socket.isConnected();
    }

    /** How long the current connect or read has been waiting for the server. */
    synchronized Duration replyWaitTime() {
        return socket == null ? Duration.ZERO : socket.replyWaitTime();
    }

    /** Sends TCP keepalives every second, so that a read without a timeout fails when the server's host restarts. */
    synchronized void enableFastKeepAlive() {
        if (socket == null || !socket.channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            return;
        }
        try {
            socket.channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, MAX_KEEPALIVES);
            socket.channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
            socket.channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
        } catch (IOException e) {
            // The socket is already closed, and the thread that reads from it gets the error.
        }
    }

    /** Closes the TCP connection at once, even while another thread waits on it. */
    synchronized void abort() {
        isAborted = true;
        Socket open = localSocket != null ? localSocket : socket;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                // The file descriptor is released even if closing fails.
                return;
            }
        }
    }
}
