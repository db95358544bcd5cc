package io.quorate.control.route.proxy.haproxy;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Resolves host names in the background, because a slow resolver must not delay a failover's route. Not thread-safe. */
final class ResolvedNames {

    private final Function<String, CompletableFuture<List<InetAddress>>> resolver;
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

    ResolvedNames(Function<String, CompletableFuture<List<InetAddress>>> resolver) {
        this.resolver = resolver;
    }

    /** The results of the lookups that have ended since the last call. Starts the next lookups. */
    Map<String, List<InetAddress>> poll(Set<String> hosts) {
        lookups.keySet().retainAll(hosts);
        Map<String, List<InetAddress>> results = new HashMap<>();
        for (String host : hosts) {
            CompletableFuture<List<InetAddress>> lookup = lookups.computeIfAbsent(host, resolver);
            if (lookup.isDone()) {
                results.put(host, lookup.exceptionally(failure -> List.of()).join());
                lookups.put(host, resolver.apply(host));
            }
        }
        return results;
    }
}
