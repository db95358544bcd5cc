package io.quorate.adapters.mysql;

import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Closes connections whose call has had no reply for a few seconds. A server whose status query hangs may still answer
 * pings, and would otherwise delay a failover for the whole statement timeout. Each reply restarts the timer, so a slow
 * call to a distant server is not interrupted.
 */
public final class ReplyTimeout implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final Supplier<List<ServerGateway>> servers;
    private final Duration timeout;
    private final Tasks tasks;
    private volatile boolean isClosed;

    private ReplyTimeout(Supplier<List<ServerGateway>> servers, Duration timeout, Tasks tasks) {
        this.servers = servers;
        this.timeout = timeout;
        this.tasks = tasks;
    }

    /** Watches the servers' connections until the returned object is closed. */
    public static ReplyTimeout watch(Supplier<List<ServerGateway>> servers, Tasks tasks) {
        return watch(servers, TIMEOUT, tasks);
    }

    public static ReplyTimeout watch(Supplier<List<ServerGateway>> servers, Duration timeout, Tasks tasks) {
        ReplyTimeout replyTimeout = new ReplyTimeout(servers, timeout, tasks);
        tasks.schedule(CHECK_INTERVAL, replyTimeout::check);
        return replyTimeout;
    }

    private void check() {
        if (!isClosed) {
            servers.get().stream()
                    .filter(server -> server.replyWaitTime()
                            .filter(wait -> wait.compareTo(timeout) > 0)
                            .isPresent())
                    .forEach(ServerGateway::close);
            tasks.schedule(CHECK_INTERVAL, this::check);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
