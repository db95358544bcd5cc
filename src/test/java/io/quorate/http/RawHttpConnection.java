package io.quorate.http;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A keep-alive connection that sends requests one at a time and reads exactly one response for each. */
final class RawHttpConnection implements AutoCloseable {

    /**
     * One HTTP response.
     *
     * @param status 0 if the server closed the connection without a response
     */
    record Reply(int status, String head, String body, boolean closesConnection) {}

    private static final int READ_TIMEOUT_MILLIS = 30_000;

    private final Socket socket;
    private final InputStream in;

    RawHttpConnection(InetSocketAddress server) throws IOException {
        socket = new Socket(server.getAddress(), server.getPort());
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** @throws SocketTimeoutException if the server sends nothing for 30 seconds */
    Reply send(HostileTraffic.RawRequest rawRequest) throws IOException {
        try {
            socket.getOutputStream().write(rawRequest.bytes().toArray());
            socket.getOutputStream().flush();
            if (!rawRequest.isWellFramed()) {
                socket.shutdownOutput();
            }
        } catch (IOException e) {
            // The server closed the connection before reading the whole request. Its response may still be readable.
            return readIgnoringDisconnect(rawRequest.isHead());
        }
        return rawRequest.isWellFramed() ? read(rawRequest.isHead()) : readIgnoringDisconnect(rawRequest.isHead());
    }

    private Reply readIgnoringDisconnect(boolean isHead) throws IOException {
        try {
            return read(isHead);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            return new Reply(0, "", "", true);
        }
    }

    private Reply read(boolean isHead) throws IOException {
        String head = readHead();
        while (head.startsWith("HTTP/1.1 1")) {
            head = readHead();
        }
        if (head.isEmpty()) {
            return new Reply(0, "", "", true);
        }
        String lowerCaseHead = head.toLowerCase(Locale.ROOT);
        int status = Integer.parseInt(head.substring(9, 12));
        boolean closesConnection = lowerCaseHead.contains("\r\nconnection: close");
        return new Reply(
                status,
                head,
                isHead || status == 304 || status == 204 ? "" : readBody(lowerCaseHead),
                closesConnection);
    }

    private String readHead() throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int lastFourBytes = 0;
        for (int b = in.read(); b >= 0; b = in.read()) {
            head.write(b);
            lastFourBytes = (lastFourBytes << 8) | b;
            if (lastFourBytes == 0x0d0a0d0a) {
                break;
            }
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    private String readBody(String lowerCaseHead) throws IOException {
        int contentLengthIndex = lowerCaseHead.indexOf("\r\ncontent-length: ");
        if (contentLengthIndex >= 0) {
            int end = lowerCaseHead.indexOf("\r\n", contentLengthIndex + 2);
            return decodeUtf8(in.readNBytes(Integer.parseInt(lowerCaseHead.substring(contentLengthIndex + 18, end))));
        }
        if (!lowerCaseHead.contains("\r\ntransfer-encoding: chunked")) {
            return decodeUtf8(in.readAllBytes());
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
            body.writeBytes(in.readNBytes(size));
            readLine();
        }
        readLine();
        return decodeUtf8(body.toByteArray());
    }

    private int readChunkSize() throws IOException {
        return Integer.parseInt(readLine(), 16);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
            if (b != '\r') {
                line.append((char) b);
            }
        }
        return line.toString();
    }

    private static String decodeUtf8(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
