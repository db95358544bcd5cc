package io.quorate.app.node;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.resolve.HostnameResolver;
import io.quorate.publishing.HostNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Host names as the gateways know them, for the HTTP surface. */
record ResolvedNames(HostnameResolver resolver, Executor blocking) implements HostNames {

    private static final int CONNECT_MILLIS = 2_000;

    @Override
    public CompletionStage<String> resolve(String host) {
        // Another thread only where somebody has to be asked: each change that names a server comes here.
        return resolver.resolveAtOnce(host)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(() -> resolver.resolve(host), blocking));
    }

    @Override
    public CompletionStage<Void> connect(InstanceKey key) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Socket socket = new Socket()) {
                        socket.connect(new InetSocketAddress(key.host(), key.port()), CONNECT_MILLIS);
                    } catch (IOException e) {
                        throw new IllegalStateException(
                                "cannot connect to " + key.toUriAuthority() + ": " + e.getMessage(), e);
                    }
                },
                blocking);
    }

    @Override
    public CompletionStage<List<InetAddress>> addresses(String host) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return List.of(InetAddress.getAllByName(host));
                            } catch (UnknownHostException e) {
                                throw new IllegalStateException("cannot resolve " + host, e);
                            }
                        },
                        blocking)
                .orTimeout(CONNECT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public SortedMap<String, String> cache() {
        return resolver.known();
    }

    @Override
    public Optional<Instant> expiry(String name) {
        return resolver.expiry(name);
    }

    @Override
    public void clear() {
        resolver.reset();
    }
}
