package io.quorate.bench;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Sixteen clients that send {@code begin-downtime} for monitored servers. Each sends one request at a time. */
final class DowntimeLoad {

    private static final int CLIENTS = 16;

    private DowntimeLoad() {}

    /** Returns the number of acknowledged requests. Those refused during an election do not count. */
    static int run(ClusterNode node, List<InstanceKey> servers, Duration duration)
            throws InterruptedException, ExecutionException {
        long deadlineNanos = System.nanoTime() + duration.toNanos();
        List<Callable<Integer>> clients = IntStream.range(0, CLIENTS)
                .<Callable<Integer>>mapToObj(i -> () -> sendUntil(node, servers.get(i % servers.size()), deadlineNanos))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            int acknowledgedCount = 0;
            for (Future<Integer> clientResult : threads.invokeAll(clients)) {
                acknowledgedCount += clientResult.get();
            }
            return acknowledgedCount;
        } finally {
            threads.shutdown();
        }
    }

    /** The median time of 200 requests from a single client. */
    static double medianMicros(ClusterNode node, InstanceKey server) throws IOException {
        double[] micros = new double[200];
        try (PlainHttp http = node.connect()) {
            for (int i = 0; i < micros.length; i++) {
                long startNanos = System.nanoTime();
                PlainHttp.Response response = http.get(path(server));
                micros[i] = (System.nanoTime() - startNanos) / 1e3;
                if (!response.isOk()) {
                    throw new IOException("begin-downtime failed with the response " + response);
                }
            }
        }
        return new Series(micros).median();
    }

    private static String path(InstanceKey server) {
        return "/api/begin-downtime/" + server.host() + "/" + server.port() + "/bench/test/10m";
    }

    private static int sendUntil(ClusterNode node, InstanceKey server, long deadlineNanos) throws IOException {
        String path = path(server);
        try (PlainHttp http = node.connect()) {
            int count = 0;
            while (System.nanoTime() - deadlineNanos < 0) {
                PlainHttp.Response response = http.get(path);
                if (response.isOk()) {
                    count++;
                } else if (response.status() != 503) {
                    throw new IOException("begin-downtime failed with the response " + response);
                }
            }
            return count;
        }
    }
}
