package io.quorate.bench;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Repeats one GET on a keep-alive connection, one request at a time. It is kept minimal because it shares the machine
 * with the measured server.
 */
final class KeepAliveClient implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 * 1024;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final byte[] request;
    private final byte[] buffer = new byte[BUFFER_BYTES];

    KeepAliveClient(int port, String path) throws IOException {
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        this.out = socket.getOutputStream();
        this.request = ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Sends the request and reads the whole response.
     *
     * @return the length of the response body
     * @throws IOException if the connection fails, the status is not 200, or the response has a transfer encoding
     */
    int send() throws IOException {
        out.write(request);
        String status = readLine();
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException(status);
        }
        int length = -1;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.regionMatches(true, 0, "content-length:", 0, 15)) {
                length = Integer.parseInt(header.substring(15).trim());
            } else if (header.toLowerCase(Locale.ROOT).startsWith("transfer-encoding")) {
                throw new IOException("the response has no Content-Length");
            }
        }
        for (int remainingBytes = length; remainingBytes > 0; ) {
            int count = in.read(buffer, 0, Math.min(remainingBytes, BUFFER_BYTES));
            if (count < 0) {
                throw new IOException("the response body is truncated");
            }
            remainingBytes -= count;
        }
        return length;
    }

    /** Reads a header line, which must fit in the buffer. */
    private String readLine() throws IOException {
        int count = 0;
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new IOException("the connection was closed");
            }
            buffer[count++] = (byte) b;
        }
        return new String(buffer, 0, Math.max(0, count - 1), StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
