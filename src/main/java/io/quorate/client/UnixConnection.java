package io.quorate.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends one request to a node that listens on a Unix socket, which the JDK's HTTP client cannot do. It uses HTTP/1.0,
 * whose response has no chunks and ends with the connection.
 */
final class UnixConnection {

    private static final Pattern RESPONSE_HEAD = Pattern.compile("(?s)HTTP/1\\.[01] (\\d{3}).*?\r\n\r\n");

    private UnixConnection() {}

    static CompletableFuture<Exchange.Reply> send(Path socket, Exchange.Request request) {
        CompletableFuture<Exchange.Reply> reply = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().name("quorate-client").daemon().start(() -> {
            try (SocketChannel channel = connect(socket)) {
                Channels.newOutputStream(channel).write(format(request));
                reply.complete(parse(Channels.newInputStream(channel).readAllBytes()));
            } catch (ClosedByInterruptException e) {
                reply.completeExceptionally(JdkExchange.timedOut(e));
            } catch (IOException | RuntimeException e) {
                reply.completeExceptionally(e);
            }
        });
        // A channel has no read timeout, but an interrupt closes it.
        var _ = reply.copy()
                .orTimeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> {
                    if (!reply.isDone()) {
                        thread.interrupt();
                    }
                });
        return reply;
    }

    private static SocketChannel connect(Path socket) throws Exchange.NotSent {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            throw new Exchange.NotSent("cannot connect to the socket " + socket + ": " + e.getMessage(), e);
        }
    }

    private static byte[] format(Exchange.Request request) {
        URI uri = request.uri();
        String target = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        String body = request.body().orElse("");
        StringBuilder text = new StringBuilder(request.method() + " " + target + " HTTP/1.0\r\nHost: localhost\r\n");
        request.headers().forEach(header -> text.append(header.header() + ": " + header.value() + "\r\n"));
        return (text + "Content-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body).getBytes(UTF_8);
    }

    private static Exchange.Reply parse(byte[] response) throws IOException {
        Matcher head = RESPONSE_HEAD.matcher(new String(response, ISO_8859_1));
        if (!head.lookingAt()) {
            throw new EOFException("the connection was closed without an HTTP response");
        }
        int length = response.length - head.end();
        if (!header(head.group(), "Content-Length").stream().allMatch(Integer.toString(length)::equals)) {
            throw new EOFException("the response was truncated");
        }
        return new Exchange.Reply(
                Integer.parseInt(head.group(1)),
                header(head.group(), "X-Request-Id"),
                new String(response, head.end(), length, UTF_8));
    }

    private static Optional<String> header(String head, String name) {
        return head.lines()
                .map(line -> line.split(":", 2))
                .filter(field -> field.length == 2 && field[0].equalsIgnoreCase(name))
                .map(field -> field[1].strip())
                .findFirst();
    }
}
