package io.quorate.bench;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RouteStream;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The measurements of {@link DriverBench} in which no primary changes. */
final class DriverCosts {

    private static final int ROWS = 1_000;
    private static final int WARM_UP_ROUNDS = 5;

    /** The two drivers take turns this often within a round, so that both see the same load on the machine. */
    private static final int TURNS = 100;

    private static final int SELECTS_PER_TURN = 100;
    private static final int STREAMS = 1_000;

    private DriverCosts() {}

    /** One client borrows a connection, prepares a statement and reads one row, as an application does for each query. */
    static void measureSelects(SandboxServer primary, String plainUrl, String driverUrl, int rounds)
            throws SQLException {
        primary.execute(
                "CREATE TABLE proxied.items (id INT PRIMARY KEY, name VARCHAR(40), price INT)",
                "INSERT INTO proxied.items VALUES "
                        + IntStream.range(0, ROWS)
                                .mapToObj(id -> "(" + id + ", 'item " + id + "', " + id + ")")
                                .collect(Collectors.joining(",")));
        double[] ratios = new double[rounds];
        double[] plainRates = new double[rounds];
        try (HikariDataSource plain = DriverBench.pool(plainUrl, 1);
                HikariDataSource driver = DriverBench.pool(driverUrl, 1)) {
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                // New connections, because a server's thread may stay on one core for as long as it lives.
                plain.getHikariPoolMXBean().softEvictConnections();
                driver.getHikariPoolMXBean().softEvictConnections();
                select(plain);
                select(driver);
                double plainNanos = 0;
                double driverNanos = 0;
                for (int turn = 0; turn < TURNS; turn++) {
                    plainNanos += (double) select(plain);
                    driverNanos += (double) select(driver);
                }
                double rate = TURNS * SELECTS_PER_TURN * 1e9 / plainNanos;
                Report.line(
                        "%-8s plain %6.0f selects/s, ratio %.3f",
                        round < 0 ? "warm-up" : "run " + (round + 1), rate, plainNanos / driverNanos);
                if (round >= 0) {
                    ratios[round] = plainNanos / driverNanos;
                    plainRates[round] = rate;
                }
            }
        }
        Report.line(
                "Point selects, median (min to max): plain %s a second, the driver %s times that; target: at least 0.93;"
                        + " load average %s",
                new Series(plainRates).summary("%.0f"), new Series(ratios).summary("%.3f"), Machine.loadAverage());
    }

    private static long select(HikariDataSource pool) throws SQLException {
        long start = System.nanoTime();
        for (int i = 0; i < SELECTS_PER_TURN; i++) {
            int id = i * 7 % ROWS;
            try (Connection connection = pool.getConnection();
                    PreparedStatement statement =
                            connection.prepareStatement("SELECT id, name, price FROM items WHERE id = ?")) {
                statement.setInt(1, id);
                try (ResultSet row = statement.executeQuery()) {
                    if (!row.next()
                            || row.getInt(1) != row.getInt(3)
                            || row.getString(2).isEmpty()) {
                        throw new IllegalStateException("row " + id + " is wrong");
                    }
                }
            }
        }
        return System.nanoTime() - start;
    }

    /** Each stream stands for one process. The node is a process of its own. */
    static void measureStreams(InstanceKey primary, int seconds) throws IOException, TimeoutException {
        List<RouteStream> streams = new ArrayList<>();
        AtomicBoolean isEnding = new AtomicBoolean();
        try (NodeProcess node = NodeProcess.start(Path.of(System.getProperty("quorate.home")), List.of(primary))) {
            ClientSettings settings =
                    ClientSettings.of("http://127.0.0.1:" + node.port()).withLeaderTimeout(Duration.ofSeconds(30));
            QuorateClient client = QuorateClient.of(settings);
            Waiting.until(
                    "the cluster is known",
                    () -> !client.clusters().all().join().isEmpty());
            Waiting.pause(Duration.ofSeconds(10));
            String alias = client.clusters().all().join().get(0).alias();
            Report.line("no stream: %.3f cores, %.0f MB", cores(node, seconds), node.residentMegabytes());

            Set<RouteStream> following = ConcurrentHashMap.newKeySet();
            for (int i = 0; i < STREAMS; i++) {
                RouteStream stream = new RouteStream(settings, alias);
                streams.add(stream);
                new Thread(() -> follow(stream, settings, following, isEnding)).start();
            }
            Waiting.until("all streams have a route", () -> following.size() == STREAMS);
            for (String period : List.of("first", "second", "third")) {
                Report.line(
                        "%s %d s: %.3f cores, %.0f MB, %d streams open; target: at most 0.1 cores",
                        period, seconds, cores(node, seconds), node.residentMegabytes(), following.size());
            }
            isEnding.set(true);
        } finally {
            streams.forEach(RouteStream::close);
        }
    }

    private static void follow(
            RouteStream stream, ClientSettings settings, Set<RouteStream> following, AtomicBoolean isEnding) {
        try {
            stream.follow(settings.endpoints().get(0), route -> following.add(stream));
        } catch (QuorateException e) {
            if (!isEnding.get()) {
                Report.line("a stream ended: %s", e);
            }
        } finally {
            following.remove(stream);
        }
    }

    private static double cores(NodeProcess node, int seconds) {
        Duration before = node.cpuTime();
        Waiting.pause(Duration.ofSeconds(seconds));
        return node.cpuTime().minus(before).toMillis() / (seconds * 1000.0);
    }
}
