package io.quorate.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends one request to a node that listens on a Unix socket. */
final class UnixConnection {

    private UnixConnection() {}

    /** @param request the complete HTTP request, including its body */
    static Exchange.Reply exchange(Path socket, String request, Duration timeout) throws IOException {
        try (SocketChannel channel = connect(socket)) {
            // A blocking channel has no read timeout, so the channel is closed to wake the reader.
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> close(channel));
            ByteBuffer bytes = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            return new HttpReader(new BufferedInputStream(Channels.newInputStream(channel), 32 * 1024), () -> {})
                    .readReply();
        } catch (AsynchronousCloseException closed) {
            SocketTimeoutException timedOut = new SocketTimeoutException("timed out waiting for the response");
            timedOut.initCause(closed);
            throw timedOut;
        }
    }

    private static SocketChannel connect(Path socket) throws Exchange.NotSent {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            throw new Exchange.NotSent("cannot connect to the socket " + socket + ": " + e.getMessage(), e);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException alreadyBroken) {
            // The failure can be ignored, because the reading thread gets its own error.
        }
    }
}
