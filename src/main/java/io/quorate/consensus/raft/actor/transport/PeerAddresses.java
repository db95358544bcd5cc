package io.quorate.consensus.raft.actor.transport;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Resolves the names of other nodes, and uses the previous result when DNS fails or is slow. An outdated address is
 * safe, because the handshake names the intended node and any other node refuses it. Thread-safe.
 */
final class PeerAddresses {

    /**
     * How long to wait for DNS before using the previous result. This is a quarter of Artery's connection timeout,
     * which includes the time for the lookup.
     */
    private static final long WAIT_MILLIS = 500;

    private final Function<String, CompletableFuture<List<InetAddress>>> lookup;
    private final Map<String, List<InetAddress>> lastKnownAddresses = new ConcurrentHashMap<>();

    PeerAddresses(Function<String, CompletableFuture<List<InetAddress>>> lookup) {
        this.lookup = lookup;
    }

    /**
     * Never fails; the result is empty if the name has never resolved. A late DNS response is kept for the next call.
     */
    CompletableFuture<List<InetAddress>> resolve(String host) {
        CompletableFuture<List<InetAddress>> result = lookup.apply(host)
                .thenApply(addresses -> {
                    lastKnownAddresses.put(host, addresses);
                    return addresses;
                })
                .exceptionally(failure -> lastKnownAddresses.getOrDefault(host, List.of()));
        List<InetAddress> previousAddresses = lastKnownAddresses.get(host);
        return previousAddresses == null
                ? result
                : result.completeOnTimeout(previousAddresses, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
