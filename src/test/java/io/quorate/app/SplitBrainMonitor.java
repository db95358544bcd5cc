package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls {@code read_only} on every server every few milliseconds, each over its own connection. A server that is
 * writable in two consecutive polls counts as writable between them. Overlapping spans on two servers are a split
 * brain.
 */
final class SplitBrainMonitor implements AutoCloseable {

    private static final long POLL_INTERVAL_MILLIS = 2;

    private final ScheduledExecutorService scheduler;
    private final List<Poller> pollers;
    private final List<ScheduledFuture<?>> tasks;

    private SplitBrainMonitor(List<SandboxServer> servers) {
        this.scheduler = Executors.newScheduledThreadPool(servers.size());
        this.pollers = servers.stream().map(Poller::new).toList();
        this.tasks = pollers.stream()
                .<ScheduledFuture<?>>map(poller ->
                        scheduler.scheduleWithFixedDelay(poller::poll, 0, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
    }

    static SplitBrainMonitor start(List<SandboxServer> servers) {
        return new SplitBrainMonitor(servers);
    }

    /** A period in which the server was writable, in {@link System#nanoTime()} values. */
    private record WritableSpan(SandboxServer server, long from, long to) {

        boolean overlaps(WritableSpan other) {
            return !server.equals(other.server) && from < other.to && other.from < to;
        }

        @Override
        public String toString() {
            return server + " for " + TimeUnit.NANOSECONDS.toMicros(to - from) + " us";
        }
    }

    /** Describes each pair of servers that were writable at the same time. */
    List<String> splitBrains() {
        List<WritableSpan> spans =
                pollers.stream().flatMap(poller -> Stream.of(poller.spans())).toList();
        List<String> overlaps = new ArrayList<>();
        for (int i = 0; i < spans.size(); i++) {
            for (WritableSpan laterSpan : spans.subList(i + 1, spans.size())) {
                if (spans.get(i).overlaps(laterSpan)) {
                    overlaps.add(spans.get(i) + " and " + laterSpan);
                }
            }
        }
        return overlaps;
    }

    @Override
    public void close() {
        tasks.forEach(task -> task.cancel(true));
        scheduler.shutdownNow();
        pollers.forEach(Poller::close);
    }

    /** Polls one server and records its writable spans. */
    private static final class Poller {

        private final SandboxServer server;
        private final List<WritableSpan> spans = new ArrayList<>();
        private @Nullable Connection connection;
        private boolean wasWritable;
        private boolean isSpanOpen;
        private long lastResponseNanos;

        Poller(SandboxServer server) {
            this.server = server;
        }

        synchronized WritableSpan[] spans() {
            return spans.toArray(WritableSpan[]::new);
        }

        synchronized void poll() {
            try {
                long requestNanos = System.nanoTime();
                boolean isWritable = queryIsWritable();
                if (isWritable && wasWritable) {
                    extendSpan(requestNanos);
                }
                wasWritable = isWritable;
                isSpanOpen = isSpanOpen && isWritable;
                lastResponseNanos = System.nanoTime();
            } catch (SQLException unreachable) {
                wasWritable = false;
                isSpanOpen = false;
                close();
            }
        }

        private void extendSpan(long requestNanos) {
            if (isSpanOpen) {
                int lastIndex = spans.size() - 1;
                spans.set(
                        lastIndex, new WritableSpan(server, spans.get(lastIndex).from(), requestNanos));
            } else {
                spans.add(new WritableSpan(server, lastResponseNanos, requestNanos));
                isSpanOpen = true;
            }
        }

        private boolean queryIsWritable() throws SQLException {
            Connection currentConnection = connection;
            if (currentConnection == null) {
                currentConnection = server.connect();
                connection = currentConnection;
            }
            try (Statement statement = currentConnection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT @@read_only")) {
                return row.next() && row.getInt(1) == 0;
            }
        }

        synchronized void close() {
            Connection currentConnection = connection;
            connection = null;
            if (currentConnection != null) {
                try {
                    currentConnection.close();
                } catch (SQLException alreadyClosed) {
                    wasWritable = false;
                }
            }
        }
    }
}
