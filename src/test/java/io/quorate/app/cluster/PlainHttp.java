package io.quorate.app.cluster;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;

/**
 * A minimal HTTP client with one persistent connection, which it reopens after a failure. It is lightweight, because
 * it shares the machine with the nodes under test. It distinguishes a request that was certainly not sent from one
 * whose outcome is unknown. Not thread-safe.
 */
public final class PlainHttp implements AutoCloseable {

    private static final int BUFFER_BYTES = 16 * 1024;

    public record Response(int status, String body) {
        public boolean isOk() {
            return status == 200;
        }
    }

    /** The connection failed, so the request did not reach the node. */
    public static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1;

        NotSentException(String address, IOException cause) {
            super("no connection to " + address + ": " + cause.getMessage(), cause);
        }
    }

    private final InetSocketAddress address;
    private final int timeoutMillis;
    private final SocketFactory socketFactory;
    private Optional<Socket> openSocket = Optional.empty();
    private InputStream in = InputStream.nullInputStream();

    /** @param timeout the connect timeout and the read timeout */
    public PlainHttp(InetSocketAddress address, Duration timeout) {
        this(address, timeout, SocketFactory.getDefault());
    }

    /** @param socketFactory a TLS socket factory for HTTPS, otherwise the default */
    PlainHttp(InetSocketAddress address, Duration timeout, SocketFactory socketFactory) {
        this.address = address;
        this.socketFactory = socketFactory;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    }

    /** The header line for basic authentication. */
    public static String basicAuthHeader(String user, String password) {
        byte[] credentials = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(credentials) + "\r\n";
    }

    public Response get(String path) throws IOException {
        return send("GET", path, "", "");
    }

    /**
     * Sends the request once, without retries.
     *
     * @param headers header lines, each ending in CR LF
     * @throws NotSentException if the request certainly did not arrive
     * @throws IOException if the request may have arrived
     */
    public Response send(String method, String path, String headers, String body) throws IOException {
        Socket socket = ensureConnected();
        try {
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            String length = method.equals("GET") ? "" : "Content-Length: " + content.length + "\r\n";
            byte[] head = (method + " " + path + " HTTP/1.1\r\nHost: node\r\n" + headers + length + "\r\n")
                    .getBytes(StandardCharsets.ISO_8859_1);
            byte[] request = new byte[head.length + content.length];
            System.arraycopy(head, 0, request, 0, head.length);
            System.arraycopy(content, 0, request, head.length, content.length);
            socket.getOutputStream().write(request);
            return readResponse();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private Socket ensureConnected() throws NotSentException {
        if (openSocket.isPresent()) {
            return openSocket.get();
        }
        Socket socket;
        try {
            socket = socketFactory.createSocket();
        } catch (IOException e) {
            throw new NotSentException(address.toString(), e);
        }
        try {
            socket.setTcpNoDelay(true);
            socket.connect(address, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            if (socket instanceof SSLSocket tlsSocket) {
                tlsSocket.startHandshake();
            }
            in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        } catch (IOException e) {
            closeQuietly(socket);
            throw new NotSentException(address.getAddress().getHostAddress() + ":" + address.getPort(), e);
        }
        openSocket = Optional.of(socket);
        return socket;
    }

    private Response readResponse() throws IOException {
        String status = readLine();
        int length = 0;
        boolean chunked = false;
        boolean closesConnection = false;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            String lowerCaseHeader = header.toLowerCase(Locale.ROOT);
            if (lowerCaseHeader.startsWith("content-length:")) {
                length = Integer.parseInt(lowerCaseHeader.substring(15).strip());
            } else if (lowerCaseHeader.startsWith("transfer-encoding:")) {
                chunked = lowerCaseHeader.contains("chunked");
            } else if (lowerCaseHeader.startsWith("connection:")) {
                closesConnection = lowerCaseHeader.contains("close");
            }
        }
        byte[] body = chunked ? readChunks() : in.readNBytes(length);
        if (closesConnection) {
            close();
        }
        return new Response(Integer.parseInt(status.split(" ", 3)[1]), new String(body, StandardCharsets.UTF_8));
    }

    private byte[] readChunks() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
            body.write(in.readNBytes(size));
            readLine();
        }
        readLine();
        return body.toByteArray();
    }

    private int readChunkSize() throws IOException {
        return Integer.parseInt(readLine().split(";", 2)[0].strip(), 16);
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(128);
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("the node closed the connection");
            }
            if (b != '\r') {
                line.write(b);
            }
        }
        return line.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        openSocket.ifPresent(PlainHttp::closeQuietly);
        openSocket = Optional.empty();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is no longer needed.
        }
    }
}
