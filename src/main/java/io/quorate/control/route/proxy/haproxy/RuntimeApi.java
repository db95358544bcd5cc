package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Printable;
import io.quorate.model.proxies.ProxyDefinition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** HAProxy's {@code stats socket}. HAProxy runs one line of commands per connection, and then closes it. */
record RuntimeApi(String address, Duration timeout) {

    private static final int MAX_REPLY_BYTES = 4 << 20;
    private static final int BUFFER_BYTES = 8192;
    private static final int MAX_EXCERPT_LENGTH = 200;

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
        long deadline = System.nanoTime() + timeout.toNanos();
        try (SocketChannel channel =
                        isUnixSocket(address) ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
                Selector selector = Selector.open()) {
            channel.configureBlocking(false);
            SelectionKey key = channel.register(selector, 0);
            boolean isConnected = channel.connect(resolve());
            while (!isConnected) {
                await(key, SelectionKey.OP_CONNECT, deadline);
                isConnected = channel.finishConnect();
            }
            ByteBuffer request = StandardCharsets.UTF_8.encode(String.join("; ", commands) + "\n");
            guard.check();
            channel.write(request);
            while (request.hasRemaining()) {
                await(key, SelectionKey.OP_WRITE, deadline);
                channel.write(request);
            }
            return readToEnd(channel, key, deadline);
        } catch (IOException e) {
            throw new ProxyException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        }
    }

    private String readToEnd(SocketChannel channel, SelectionKey key, long deadline) throws IOException {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        while (reply.size() <= MAX_REPLY_BYTES) {
            await(key, SelectionKey.OP_READ, deadline);
            int count = channel.read(ByteBuffer.wrap(buffer));
            if (count < 0) {
                return reply.toString(StandardCharsets.UTF_8);
            }
            reply.write(buffer, 0, count);
        }
        throw new IOException("the reply is too long for HAProxy's runtime API");
    }

    private void await(SelectionKey key, int operation, long deadline) throws IOException {
        long remainingMillis = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (remainingMillis <= 0 || Thread.currentThread().isInterrupted()) {
            throw new SocketTimeoutException("no answer within " + timeout.toMillis() + " ms");
        }
        key.interestOps(operation);
        key.selector().select(readyKey -> {}, remainingMillis);
    }

    /** Whether the address itself shows that HAProxy runs on this node's host. */
    boolean isLocal() {
        return isUnixSocket(address) || address.matches("(localhost|127(\\.\\d+){3}|\\[::1]):\\d+");
    }

    static boolean isUnixSocket(String address) {
        return address.startsWith("/");
    }

    private SocketAddress resolve() throws UnknownHostException {
        if (isUnixSocket(address)) {
            return UnixDomainSocketAddress.of(address);
        }
        InstanceKey key = ProxyDefinition.parseAddress(address).orElseThrow();
        InetSocketAddress resolved = new InetSocketAddress(key.host(), key.port());
        if (resolved.isUnresolved()) {
            throw new UnknownHostException("cannot resolve " + key.host());
        }
        return resolved;
    }
}
