package io.quorate.adapters.mysql.resolve;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The system resolver with a timeout. System lookups cannot be cancelled, so they run on a small thread pool. If all
 * its threads hang, further lookups time out.
 */
public final class SystemNameService implements NameService {

    private static final int THREADS = 8;

    private final ThreadPoolExecutor lookupPool;

    public SystemNameService() {
        lookupPool =
                new ThreadPoolExecutor(THREADS, THREADS, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "name-lookup");
                    thread.setDaemon(true);
                    return thread;
                });
        lookupPool.allowCoreThreadTimeOut(true);
    }

    /** All addresses of the host, in the system's order. An IP literal needs no lookup. */
    @Override
    public List<InetAddress> addresses(String host, Duration timeout) throws IOException {
        return lookUp(timeout, host, () -> List.of(InetAddress.getAllByName(host)));
    }

    /** The name service's canonical name of the host, without a trailing dot. */
    @Override
    public String canonicalName(String host, Duration timeout) throws IOException {
        String name = submit(timeout, host, () -> InetAddress.getByName(host).getCanonicalHostName());
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }

    private <T> T lookUp(Duration timeout, String host, Callable<T> lookup) throws IOException {
        return isLiteral(host) ? call(lookup, host) : submit(timeout, host, lookup);
    }

    private <T> T submit(Duration timeout, String host, Callable<T> lookup) throws IOException {
        Future<T> result = lookupPool.submit(lookup);
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            result.cancel(true);
            throw new SocketTimeoutException("the DNS lookup of " + host + " timed out");
        } catch (ExecutionException e) {
            throw asIoException(e.getCause(), host);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during the DNS lookup of " + host);
        }
    }

    private static <T> T call(Callable<T> lookup, String host) throws IOException {
        try {
            return lookup.call();
        } catch (Exception e) {
            throw asIoException(e, host);
        }
    }

    private static IOException asIoException(@Nullable Throwable error, String host) {
        if (error instanceof IOException io) {
            return io;
        }
        UnknownHostException unknownHost = new UnknownHostException(host);
        if (error != null) {
            unknownHost.initCause(error);
        }
        return unknownHost;
    }

    /** Whether the host is an IPv4 or IPv6 literal. */
    static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0
                || (!host.isEmpty() && host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9')));
    }
}
