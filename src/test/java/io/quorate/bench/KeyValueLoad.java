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
    static final int KEYS_PER_CLIENT = 50;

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

        private final long[] latencyNanos;
        private final double seconds;

        private Outcome(long[] latencyNanos, double seconds) {
            this.latencyNanos = latencyNanos;
            this.seconds = seconds;
        }

        double perSecond() {
            return latencyNanos.length / seconds;
        }

        double percentileMillis(double quantile) {
            return latencyNanos[(int) Math.min(latencyNanos.length - 1, Math.round(latencyNanos.length * quantile))]
                    / 1e6;
        }
    }

    private KeyValueLoad() {}

    /** Writes every key of every client once, so that every read finds its key. */
    static void fill(int clients, ConnectionFactory connectionFactory) throws IOException {
        try (KeyValueConnection connection = connectionFactory.open()) {
            for (int client = 0; client < clients; client++) {
                for (int i = 0; i < KEYS_PER_CLIENT; i++) {
                    connection.put(key(client, i), VALUE);
                }
            }
        }
    }

    private static String key(int client, int number) {
        return "bench-" + client + "-" + number % KEYS_PER_CLIENT;
    }

    static Outcome run(Kind kind, int clients, Duration duration, ConnectionFactory connectionFactory)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            long startNanos = System.nanoTime();
            long deadlineNanos = startNanos + duration.toNanos();
            List<Future<long[]>> futures = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                int client = i;
                futures.add(threads.submit(() -> sendUntil(deadlineNanos, kind, client, connectionFactory)));
            }
            List<long[]> latenciesPerClient = new ArrayList<>();
            for (Future<long[]> future : futures) {
                latenciesPerClient.add(future.get());
            }
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            return new Outcome(
                    latenciesPerClient.stream()
                            .flatMapToLong(Arrays::stream)
                            .sorted()
                            .toArray(),
                    seconds);
        } finally {
            threads.shutdownNow();
        }
    }

    private static long[] sendUntil(long deadlineNanos, Kind kind, int client, ConnectionFactory connectionFactory)
            throws IOException {
        long[] latencyNanos = new long[1 << 14];
        int count = 0;
        try (KeyValueConnection connection = connectionFactory.open()) {
            for (long requestStartNanos = System.nanoTime(); requestStartNanos < deadlineNanos; ) {
                kind.send(connection, key(client, count));
                long requestEndNanos = System.nanoTime();
                if (count == latencyNanos.length) {
                    latencyNanos = Arrays.copyOf(latencyNanos, count * 2);
                }
                latencyNanos[count++] = requestEndNanos - requestStartNanos;
                requestStartNanos = requestEndNanos;
            }
        }
        return Arrays.copyOf(latencyNanos, count);
    }
}
