package io.quorate.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Reads one HTTP/1.1 response from a connection that closes afterwards (RFC 9112, sections 4 to 7). */
final class HttpReader {

    /** Applies to the status line, header lines and chunk-size lines. */
    private static final int MAX_LINE_BYTES = 16 * 1024;

    private static final int TLS_ALERT = 21;

    /** Called between reads; throws once the deadline has passed. */
    @FunctionalInterface
    interface DeadlineCheck {
        void check() throws IOException;
    }

    private final InputStream in;
    private final DeadlineCheck deadline;

    HttpReader(InputStream in, DeadlineCheck deadline) {
        this.in = in;
        this.deadline = deadline;
    }

    Exchange.Reply readReply() throws IOException {
        int status = parseStatus(readStatusLine());
        Optional<String> requestId = Optional.empty();
        boolean isChunked = false;
        long length = -1;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (colon <= 0) {
                continue;
            }
            String value = line.substring(colon + 1).strip();
            switch (line.substring(0, colon).toLowerCase(Locale.ROOT)) {
                case "content-length" -> length = parseNumber(value, 10);
                case "transfer-encoding" ->
                    isChunked = value.toLowerCase(Locale.ROOT).endsWith("chunked");
                case "x-request-id" -> requestId = Optional.of(value);
                default -> {
                    // Other headers are not needed.
                }
            }
        }
        if (status == 100) {
            return readReply();
        }
        return new Exchange.Reply(status, requestId, readBody(isChunked, length));
    }

    /** A TLS port answers plain text by closing the connection, with or without an alert record. */
    private String readStatusLine() throws IOException {
        deadline.check();
        int first = in.read();
        if (first < 0 || first == TLS_ALERT) {
            throw new EOFException(TransportFailure.NO_RESPONSE);
        }
        return (char) first + readLine();
    }

    private static int parseStatus(String line) throws IOException {
        if (!line.startsWith("HTTP/1.") || line.length() < 12) {
            throw new IOException("not an HTTP response");
        }
        return Math.toIntExact(parseNumber(line.substring(9, 12), 10));
    }

    private static long parseNumber(String text, int radix) throws IOException {
        try {
            return Long.parseLong(text, radix);
        } catch (NumberFormatException e) {
            throw new IOException("not an HTTP response: '" + text + "' is not a number", e);
        }
    }

    private String readBody(boolean isChunked, long length) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream(length > 0 ? (int) Math.min(length, 1 << 20) : 4096);
        if (isChunked) {
            for (long size = readChunkSize(); size > 0; size = readChunkSize()) {
                copy(size, body);
                readLine();
            }
        } else if (length >= 0) {
            copy(length, body);
        } else {
            copyAll(body);
        }
        return body.toString(StandardCharsets.UTF_8);
    }

    private long readChunkSize() throws IOException {
        String line = readLine();
        int extension = line.indexOf(';');
        return parseNumber((extension < 0 ? line : line.substring(0, extension)).strip(), 16);
    }

    private void copy(long count, ByteArrayOutputStream output) throws IOException {
        byte[] buffer = new byte[16 * 1024];
        long remainingBytes = count;
        while (remainingBytes > 0) {
            deadline.check();
            int bytesRead = in.read(buffer, 0, (int) Math.min(buffer.length, remainingBytes));
            if (bytesRead < 0) {
                throw new EOFException("the response was truncated");
            }
            output.write(buffer, 0, bytesRead);
            remainingBytes -= bytesRead;
        }
    }

    private void copyAll(ByteArrayOutputStream output) throws IOException {
        byte[] buffer = new byte[16 * 1024];
        for (int bytesRead = in.read(buffer); bytesRead >= 0; bytesRead = in.read(buffer)) {
            deadline.check();
            output.write(buffer, 0, bytesRead);
        }
    }

    private String readLine() throws IOException {
        deadline.check();
        ByteArrayOutputStream line = new ByteArrayOutputStream(64);
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException("the connection was closed before the response was complete");
            }
            if (line.size() >= MAX_LINE_BYTES) {
                throw new IOException("not an HTTP response: a line longer than " + MAX_LINE_BYTES + " bytes");
            }
            line.write(c);
        }
        String text = line.toString(StandardCharsets.ISO_8859_1);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }
}
