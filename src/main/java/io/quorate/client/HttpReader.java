package io.quorate.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
        return readReply(readHead());
    }

    /** Copies a body of server-sent events as it arrives, and returns empty at its end. Returns any other response. */
    Optional<Exchange.Reply> readEvents(OutputStream events) throws IOException {
        Head head = readHead();
        if (head.status() != 200 || !head.isEventStream()) {
            return Optional.of(readReply(head));
        }
        copyBody(head, events);
        return Optional.empty();
    }

    /** @param length -1 if unknown */
    private record Head(
            int status, Optional<String> requestId, boolean isChunked, long length, boolean isEventStream) {}

    private Exchange.Reply readReply(Head head) throws IOException {
        ByteArrayOutputStream body =
                new ByteArrayOutputStream(head.length() > 0 ? (int) Math.min(head.length(), 1 << 20) : 4096);
        copyBody(head, body);
        return new Exchange.Reply(head.status(), head.requestId(), body.toString(StandardCharsets.UTF_8));
    }

    private Head readHead() throws IOException {
        int status = parseStatus(readStatusLine());
        Optional<String> requestId = Optional.empty();
        boolean isChunked = false;
        boolean isEventStream = false;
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
                case "content-type" -> isEventStream = value.startsWith("text/event-stream");
                case "x-request-id" -> requestId = Optional.of(value);
                default -> {
                    // Other headers are not needed.
                }
            }
        }
        return status == 100 ? readHead() : new Head(status, requestId, isChunked, length, isEventStream);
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

    private void copyBody(Head head, OutputStream body) throws IOException {
        if (head.isChunked()) {
            for (long size = readChunkSize(); size > 0; size = readChunkSize()) {
                copy(size, body);
                readLine();
            }
        } else if (head.length() >= 0) {
            copy(head.length(), body);
        } else {
            copyAll(body);
        }
    }

    private long readChunkSize() throws IOException {
        String line = readLine();
        int extension = line.indexOf(';');
        return parseNumber((extension < 0 ? line : line.substring(0, extension)).strip(), 16);
    }

    private void copy(long count, OutputStream output) throws IOException {
        byte[] buffer = new byte[(int) Math.min(count, 16 * 1024)];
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

    private void copyAll(OutputStream output) throws IOException {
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
