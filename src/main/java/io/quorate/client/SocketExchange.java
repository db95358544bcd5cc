package io.quorate.client;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Sends each request over a new socket, on a new thread. The JDK's own clients are unsuitable for a program that sends
 * one request: {@code HttpClient} takes 200 ms to load, and {@code HttpURLConnection} resends a request when the
 * connection breaks, which could repeat a change.
 */
final class SocketExchange implements Exchange {

    private final ClientSettings settings;

    SocketExchange(ClientSettings settings) {
        this.settings = settings;
    }

    @Override
    public CompletableFuture<Reply> send(Request request) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        reply.complete(exchange(request));
                    } catch (IOException | RuntimeException e) {
                        reply.completeExceptionally(e);
                    }
                },
                "quorate-client");
        thread.setDaemon(true);
        thread.start();
        return reply;
    }

    private Reply exchange(Request request) throws IOException {
        Optional<Path> unixSocket = Endpoints.unixSocketPath(request.uri());
        if (unixSocket.isPresent()) {
            return UnixConnection.exchange(unixSocket.get(), formatRequest(request), request.timeout());
        }
        try (Socket socket = connect(request.uri(), new Socket())) {
            long deadline = System.nanoTime() + request.timeout().toNanos();
            return write(request, socket, () -> {
                        if (System.nanoTime() - deadline > 0) {
                            throw new SocketTimeoutException("timed out waiting for the response");
                        }
                    })
                    .readReply();
        } catch (EOFException e) {
            throw new IOException(TransportFailure.sentence(e, request.uri()), e);
        }
    }

    /**
     * Sends the request on the calling thread; see {@link HttpReader#readEvents}. Its timeout applies to each read.
     *
     * @param plainSocket not yet connected; closing it ends the call
     */
    Optional<Reply> stream(Request request, Socket plainSocket, OutputStream events) throws IOException {
        try (plainSocket) {
            return write(request, connect(request.uri(), plainSocket), () -> {}).readEvents(events);
        } catch (EOFException e) {
            throw new IOException(TransportFailure.sentence(e, request.uri()), e);
        }
    }

    private static HttpReader write(Request request, Socket socket, HttpReader.DeadlineCheck deadline)
            throws IOException {
        socket.setSoTimeout(Math.toIntExact(Math.max(1, request.timeout().toMillis())));
        socket.getOutputStream().write(formatRequest(request).getBytes(StandardCharsets.UTF_8));
        return new HttpReader(new BufferedInputStream(socket.getInputStream(), 32 * 1024), deadline);
    }

    private static String formatRequest(Request request) {
        URI uri = request.uri();
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        StringBuilder requestText = new StringBuilder(256);
        requestText
                .append(request.method())
                .append(' ')
                .append(uri.getRawPath())
                .append(query)
                .append(" HTTP/1.1\r\nHost: ");
        requestText.append(uri.getHost() == null ? "localhost" : uri.getHost());
        if (uri.getPort() >= 0) {
            requestText.append(':').append(uri.getPort());
        }
        requestText.append("\r\nConnection: close\r\n");
        for (Credentials header : request.headers()) {
            requestText
                    .append(header.header())
                    .append(": ")
                    .append(header.value())
                    .append("\r\n");
        }
        String body = request.body().orElse("");
        if (!request.method().equals("GET")) {
            requestText
                    .append("Content-Length: ")
                    .append(body.getBytes(StandardCharsets.UTF_8).length)
                    .append("\r\n");
        }
        return requestText.append("\r\n").append(body).toString();
    }

    private Socket connect(URI uri, Socket plainSocket) throws NotSent {
        boolean isTls = uri.getScheme().toLowerCase(Locale.ROOT).equals("https");
        String host = uri.getHost().startsWith("[")
                ? uri.getHost().substring(1, uri.getHost().length() - 1)
                : uri.getHost();
        int port = uri.getPort() >= 0 ? uri.getPort() : isTls ? 443 : 80;
        try {
            int timeout = Math.toIntExact(Math.max(1, settings.connectTimeout().toMillis()));
            plainSocket.setTcpNoDelay(true);
            plainSocket.connect(new InetSocketAddress(host, port), timeout);
            if (!isTls) {
                return plainSocket;
            }
            plainSocket.setSoTimeout(timeout);
            return startTls(plainSocket, host, port);
        } catch (IOException e) {
            close(plainSocket);
            boolean isUnknownHost = e instanceof java.net.UnknownHostException;
            throw new NotSent(
                    isUnknownHost ? "the name of the host cannot be resolved" : TransportFailure.sentence(e), e);
        }
    }

    private Socket startTls(Socket plainSocket, String host, int port) throws IOException {
        SSLSocket socket = (SSLSocket) sslContext().getSocketFactory().createSocket(plainSocket, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private SSLContext sslContext() throws IOException {
        if (settings.tls().isPresent()) {
            return settings.tls().get();
        }
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("the JDK's default trust store cannot be loaded: " + e.getMessage(), e);
        }
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException alreadyBroken) {
            // The socket is being discarded.
        }
    }
}
