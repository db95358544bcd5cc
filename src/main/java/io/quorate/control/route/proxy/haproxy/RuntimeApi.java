package io.quorate.control.route.proxy.haproxy;

import io.quorate.base.tls.TlsContexts;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** HAProxy's {@code stats socket}. HAProxy runs one line of commands per connection, and then closes it. */
final class RuntimeApi {

    private static final int MAX_REPLY_BYTES = 4 << 20;
    private static final int MAX_EXCERPT_LENGTH = 200;

    private final ProxyDefinition definition;
    private final String address;
    private final Duration timeout;

    /** Loaded on first use, because a proxy is also opened only to learn its sections. */
    private @Nullable SSLContext tls;

    RuntimeApi(ProxyDefinition definition, Duration timeout) {
        this.definition = definition;
        this.address = definition.address();
        this.timeout = timeout;
    }

    /** Returns the replies to the commands, each of which ends with an empty line. */
    String query(List<String> commands) throws ProxyException {
        return send(commands, () -> {});
    }

    /** Runs commands that print nothing if they succeed. */
    void change(List<String> commands, Proxy.Guard guard) throws ProxyException {
        String reply = send(commands, guard);
        if (reply.isEmpty()) {
            throw new ProxyException("the connection was closed before the change was confirmed");
        }
        if (!reply.isBlank()) {
            throw new ProxyException("HAProxy refused a change: " + excerpt(reply));
        }
    }

    static String excerpt(String reply) {
        String line = reply.strip().lines().findFirst().orElse("");
        return Printable.escapeLine(line.substring(0, Math.min(line.length(), MAX_EXCERPT_LENGTH)));
    }

    private String send(List<String> commands, Proxy.Guard guard) throws ProxyException {
        byte[] request = (String.join("; ", commands) + "\n").getBytes(StandardCharsets.UTF_8);
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        try (SocketChannel channel =
                isUnixSocket(address) ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open()) {
            // Closing the channel ends any call that blocks on it, so one deadline covers the whole exchange.
            var _ = finished.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(_ -> abort(channel));
            Streams streams = connect(channel);
            guard.check();
            streams.out().write(request);
            byte[] reply = streams.in().readNBytes(MAX_REPLY_BYTES + 1);
            if (reply.length > MAX_REPLY_BYTES) {
                throw new IOException("the reply is too long for HAProxy's runtime API");
            }
            return new String(reply, StandardCharsets.UTF_8);
        } catch (IOException e) {
            if (finished.isCompletedExceptionally()) {
                String problem = "no answer within " + timeout.toMillis() + " ms";
                throw new ProxyException(problem, new SocketTimeoutException(problem));
            }
            String problem = Objects.requireNonNullElse(e.getMessage(), e.toString());
            throw new ProxyException(
                    switch (e) {
                        case ConnectException _, NoRouteToHostException _, UnknownHostException _ -> problem;
                        // With TLS 1.3, a refused certificate often shows only as a closed connection.
                        default -> problem + tlsRemedy();
                    },
                    e);
        } finally {
            finished.complete(true);
        }
    }

    private static boolean abort(SocketChannel channel) {
        try {
            channel.close();
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Streams(InputStream in, OutputStream out) {}

    private Streams connect(SocketChannel channel) throws IOException {
        if (isUnixSocket(address)) {
            channel.connect(UnixDomainSocketAddress.of(address));
        } else {
            InstanceKey key = ProxyDefinition.parseAddress(address).orElseThrow();
            InetSocketAddress resolved = new InetSocketAddress(key.host(), key.port());
            if (resolved.isUnresolved()) {
                throw new UnknownHostException("cannot resolve " + key.host());
            }
            // The request follows the last packet of the TLS handshake, and must not wait for its acknowledgement.
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(resolved);
            if (usesTls()) {
                return handshake(channel, key);
            }
        }
        return new Streams(Channels.newInputStream(channel), Channels.newOutputStream(channel));
    }

    private Streams handshake(SocketChannel channel, InstanceKey key) throws IOException {
        SSLSocket socket = (SSLSocket)
                tlsContext().getSocketFactory().createSocket(channel.socket(), key.host(), key.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return new Streams(socket.getInputStream(), socket.getOutputStream());
    }

    private synchronized SSLContext tlsContext() throws SSLException {
        if (tls == null) {
            try {
                tls = TlsContexts.reloading(
                        definition.option(ProxyDefinition.CERT_FILE).map(Path::of),
                        definition.option(ProxyDefinition.KEY_FILE).map(Path::of),
                        definition.option(ProxyDefinition.CA_FILE).map(Path::of),
                        /* skipVerify= */ false);
            } catch (IllegalArgumentException e) {
                throw new SSLException(e.getMessage(), e);
            }
        }
        return tls;
    }

    private boolean usesTls() {
        return definition.option(ProxyDefinition.CA_FILE).isPresent();
    }

    /** A sentence to append if the other side may have refused this node's TLS, or its lack of TLS. */
    String tlsRemedy() {
        if (isUnixSocket(address)) {
            return "";
        }
        return usesTls()
                ? ". Check that HAProxy and the nodes have the TLS files of quorate proxy-config"
                : ". If HAProxy needs TLS, add " + String.join(", ", ProxyDefinition.TLS_FILES) + " to its entry";
    }

    /** Whether the address itself shows that HAProxy runs on this node's host. */
    boolean isLocal() {
        return isUnixSocket(address) || address.matches("(localhost|127(\\.\\d+){3}|\\[::1]):\\d+");
    }

    static boolean isUnixSocket(String address) {
        return address.startsWith("/");
    }
}
