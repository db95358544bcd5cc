package io.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs concurrent clients for a fixed time. Each has its own connection and sends one request at a time. */
final class KeyValueLoad {

    /** The number of keys that each client cycles through. */
    static final int KEYS = 50;

    private static final String VALUE = "v".repeat(256);

    @FunctionalInterface
    interface ConnectionFactory {
        KeyValueConnection open() throws IOException;
    }

    enum Kind {
        WRITE,
        READ;

        void send(KeyValueConnection connection, String key) throws IOException {
            if (this == WRITE) {
                connection.put(key, VALUE);
            } else {
                connection.get(key);
            }
        }
    }

    /** The sorted request latencies in nanoseconds, and the total duration. */
    static final class Outcome {

        private final long[] nanos;
        private final double seconds;

        private Outcome(long[] nanos, double seconds) {
            this.nanos = nanos;
            this.seconds = seconds;
        }

        double perSecond() {
            return nanos.length / seconds;
        }

        double percentileMillis(double quantile) {
            return nanos[(int) Math.min(nanos.length - 1, Math.round(nanos.length * quantile))] / 1e6;
        }
    }

    private KeyValueLoad() {}

    /** Writes every key of every client once, so that every read finds its key. */
    static void fill(int clients, ConnectionFactory connectionFactory) throws IOException {
        try (KeyValueConnection connection = connectionFactory.open()) {
            for (int client = 0; client < clients; client++) {
                for (int i = 0; i < KEYS; i++) {
                    connection.put(key(client, i), VALUE);
                }
            }
        }
    }

    private static String key(int client, int number) {
        return "bench-" + client + "-" + number % KEYS;
    }

    static Outcome run(Kind kind, int clients, Duration duration, ConnectionFactory connectionFactory)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            long startNanos = System.nanoTime();
            long end = startNanos + duration.toNanos();
            List<Future<long[]>> running = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                int client = i;
                running.add(threads.submit(() -> sendUntil(end, kind, client, connectionFactory)));
            }
            List<long[]> parts = new ArrayList<>();
            for (Future<long[]> part : running) {
                parts.add(part.get());
            }
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            return new Outcome(
                    parts.stream().flatMapToLong(Arrays::stream).sorted().toArray(), seconds);
        } finally {
            threads.shutdownNow();
        }
    }

    private static long[] sendUntil(long end, Kind kind, int client, ConnectionFactory connectionFactory)
            throws IOException {
        long[] nanos = new long[1 << 14];
        int count = 0;
        try (KeyValueConnection connection = connectionFactory.open()) {
            for (long before = System.nanoTime(); before < end; ) {
                kind.send(connection, key(client, count));
                long after = System.nanoTime();
                if (count == nanos.length) {
                    nanos = Arrays.copyOf(nanos, count * 2);
                }
                nanos[count++] = after - before;
                before = after;
            }
        }
        return Arrays.copyOf(nanos, count);
    }
}
