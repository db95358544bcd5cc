package io.quorate.app.node;

import io.quorate.adapters.mysql.resolve.HostnameResolver;
import io.quorate.base.dns.NameLookups;
import io.quorate.control.route.publishing.HostNames;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Gives the API access to the host name resolver that the MySQL connections use. */
record ResolverHostNames(HostnameResolver resolver, Executor blockingExecutor) implements HostNames {

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    /** Long enough for the resolver to fall back to a second DNS server, which takes five seconds. */
    private static final int LOOKUP_TIMEOUT_SECONDS = 10;

    private static final NameLookups LOOKUPS = new NameLookups();

    @Override
    public CompletionStage<String> resolve(String host) {
        // This method runs for every change request that names a server, so it switches threads only if a DNS lookup is
        // needed.
        return resolver.resolveWithoutBlocking(host)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(() -> resolver.resolve(host), blockingExecutor));
    }

    @Override
    public CompletionStage<Void> connect(InstanceKey key) {
        return LOOKUPS.addresses(key.host())
                .orTimeout(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handleAsync(
                        (addresses, failure) -> {
                            String errorPrefix = "cannot connect to " + key.toUriAuthority() + ": ";
                            if (failure != null) {
                                throw new IllegalStateException(errorPrefix + "cannot resolve " + key.host(), failure);
                            }
                            try (Socket socket = new Socket()) {
                                socket.connect(
                                        new InetSocketAddress(addresses.get(0), key.port()), CONNECT_TIMEOUT_MILLIS);
                                return null;
                            } catch (IOException e) {
                                throw new IllegalStateException(errorPrefix + e.getMessage(), e);
                            }
                        },
                        blockingExecutor);
    }

    @Override
    public CompletionStage<List<InetAddress>> addresses(String host) {
        return LOOKUPS.addresses(host)
                .exceptionally(e -> {
                    throw new IllegalStateException("cannot resolve " + host, e);
                })
                .orTimeout(CONNECT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public SortedMap<String, String> cache() {
        return resolver.cachedNames();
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
