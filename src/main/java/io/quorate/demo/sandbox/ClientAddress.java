package io.quorate.demo.sandbox;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The address from which a node connects to sandbox servers. MySQL exempts 127.0.0.1 from its host cache, and so from
 * {@code max_connect_errors}; any other loopback address is treated like a remote host.
 */
public final class ClientAddress {

    private static final String REMOTE = "127.0.0.2";
    private static final String LOCAL = "127.0.0.1";

    /**
     * Shorter than the five seconds after which a resolver gives up on a name server, so that a hanging lookup is
     * detected.
     */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);

    private static @Nullable String cachedAddress;

    private ClientAddress() {}

    /**
     * The client address for nodes: normally 127.0.0.2. It is 127.0.0.1 on a machine where the server's reverse DNS
     * lookup of 127.0.0.2 would hang and make every login fail.
     */
    public static synchronized String forNodes() {
        if (cachedAddress == null) {
            cachedAddress = isReverseLookupResponsive() ? REMOTE : LOCAL;
        }
        return cachedAddress;
    }

    private static boolean isReverseLookupResponsive() {
        return CompletableFuture.supplyAsync(
                        () -> !new InetSocketAddress(REMOTE, 0).getHostName().isEmpty())
                .completeOnTimeout(false, LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
