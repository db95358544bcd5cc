package io.quorate.base.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Resolves names on dedicated threads, because the system resolver supports neither interrupts nor timeouts. Concurrent
 * requests for one name share a lookup, so a lookup that hangs occupies only one thread. Thread-safe.
 */
public final class NameLookups {

    private static final int THREADS = 16;
    private static final Pattern IP_LITERAL = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|.*:.*");

    private final Map<String, CompletableFuture<List<InetAddress>>> runningLookups = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(THREADS, THREADS, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "name-lookup");
                thread.setDaemon(true);
                return thread;
            });

    public NameLookups() {
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Resolves the host. The lookup has no time limit; the caller may set a timeout on the returned future without
     * affecting other callers.
     */
    public CompletableFuture<List<InetAddress>> addresses(String host) {
        CompletableFuture<List<InetAddress>> newLookup = new CompletableFuture<>();
        if (IP_LITERAL.matcher(host).matches()) {
            lookUp(host, newLookup);
            return newLookup;
        }
        CompletableFuture<List<InetAddress>> runningLookup = runningLookups.putIfAbsent(host, newLookup);
        if (runningLookup != null) {
            return runningLookup.copy();
        }
        threads.execute(() -> lookUp(host, newLookup));
        return newLookup.copy();
    }

    private void lookUp(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            List<InetAddress> resolvedAddresses = List.of(InetAddress.getAllByName(host));
            runningLookups.remove(host, result);
            result.complete(resolvedAddresses);
        } catch (UnknownHostException | RuntimeException e) {
            runningLookups.remove(host, result);
            result.completeExceptionally(e);
        }
    }
}
