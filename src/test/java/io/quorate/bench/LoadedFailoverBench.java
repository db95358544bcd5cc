package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Times the failover of a busy primary, with {@link PreparedServers} and three nodes. Fails if an acknowledged row is lost.
 *
 * <p>Arguments, each as {@code name=value}, with defaults in parentheses:
 *
 * <ul>
 *   <li>{@code rounds} (3) and {@code version} ({@code MYSQL_8_4})
 *   <li>{@code seconds} (10): how long eight clients write without a pause before SIGKILL
 *   <li>{@code backlog} (0): if above 0, the replicas instead get a serial applier, and so many unapplied transactions
 *   <li>{@code against}: the folder of another build, which takes turns with this one
 * </ul>
 */
public final class LoadedFailoverBench {

    private static final int WRITERS = 8;

    private final NamedArguments arguments;
    private final AtomicLong lastRow = new AtomicLong();
    private final Set<Long> acknowledgedRows = ConcurrentHashMap.newKeySet();

    private LoadedFailoverBench(NamedArguments arguments) {
        this.arguments = arguments;
    }

    public static void main(String[] args) throws IOException, SQLException, TimeoutException {
        NamedArguments arguments =
                new NamedArguments(args, "rounds=3", "version=MYSQL_8_4", "seconds=10", "backlog=0", "against=");
        List<Path> installations = Installations.prepare(List.of(arguments.text("against")));
        Report.begin("Failover under load, recommended settings: " + arguments);
        Map<Path, List<Double>> results = new TreeMap<>();
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            for (int round = 0; round < arguments.number("rounds"); round++) {
                for (Path installation : installations) {
                    results.computeIfAbsent(installation, key -> new ArrayList<>())
                            .add(new LoadedFailoverBench(arguments).run(sandbox, installation));
                }
                Collections.reverse(installations);
            }
        }
        results.forEach((installation, times) -> Report.line(
                "ms to the first write, median (min to max): %s  %s",
                new Series(times.stream().mapToDouble(Double::doubleValue).toArray()).summary("%.0f"), installation));
        System.exit(0);
    }

    /** Returns the milliseconds from the signal to the first write. */
    private double run(Sandbox sandbox, Path installation) throws IOException, SQLException, TimeoutException {
        ServerDistribution distribution = ServerDistribution.valueOf(arguments.text("version"));
        try (PreparedServers servers = new PreparedServers(sandbox, distribution, installation)) {
            servers.prepare();
            servers.primary()
                    .execute(
                            "CREATE DATABASE app",
                            "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                            "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                            "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
            if (arguments.number("backlog") > 0) {
                servers.replicas().forEach(LoadedFailoverBench::useSerialApplier);
            }
            try (FreshNodes nodes =
                    new FreshNodes(installation, 3, servers.primary().key(), servers.settings())) {
                nodes.awaitCluster(servers.primary().key(), servers.replicas().size());
                Waiting.pause(Duration.ofSeconds(8));
                return failPrimary(servers, installation);
            }
        }
    }

    private static void useSerialApplier(SandboxServer replica) {
        String setting =
                replica.distribution().isMariaDb() ? "slave_parallel_threads = 0" : "replica_parallel_workers = 1";
        replica.execute("STOP REPLICA", "SET GLOBAL " + setting, "START REPLICA");
    }

    private double failPrimary(PreparedServers servers, Path installation) throws SQLException, TimeoutException {
        try (FirstWriter writer = new FirstWriter(servers.replicas())) {
            long startNanos = System.nanoTime();
            CompletableFuture<Void> writers =
                    arguments.number("backlog") > 0 ? buildBacklog(servers) : writeForAWhile(servers.primary());
            long killedAt = System.nanoTime();
            servers.primary().kill();
            FirstWriter.Success success = writer.await(Duration.ofMinutes(3));
            writers.join();
            double millis = (success.writtenAt() - killedAt) / 1e6;
            Report.line(
                    "%.0f commits/s; first write after %.0f ms  %s",
                    acknowledgedRows.size() * 1e9 / (killedAt - startNanos), millis, installation);
            requireAcknowledgedRows(success.newPrimary());
            return millis;
        }
    }

    private CompletableFuture<Void> writeForAWhile(SandboxServer primary) {
        CompletableFuture<Void> writers = startWriters(primary, Long.MAX_VALUE);
        Waiting.pause(Duration.ofSeconds(arguments.number("seconds")));
        return writers;
    }

    private CompletableFuture<Void> buildBacklog(PreparedServers servers) throws SQLException {
        try (Connection first = servers.replicas().get(0).connect();
                Connection second = servers.replicas().get(1).connect()) {
            for (Connection replica : List.of(first, second)) {
                try (Statement statement = replica.createStatement()) {
                    statement.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
                }
            }
            CompletableFuture<Void> writers = startWriters(servers.primary(), arguments.number("backlog"));
            writers.join();
            return writers;
        }
    }

    private CompletableFuture<Void> startWriters(SandboxServer primary, long rows) {
        return CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(() -> write(primary, rows), task -> new Thread(task).start()))
                .limit(WRITERS)
                .toArray(CompletableFuture[]::new));
    }

    /** The rows are negative, so that they differ from those of the {@link FirstWriter}. */
    private void write(SandboxServer primary, long rows) {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("USE app");
            for (long row = lastRow.incrementAndGet(); row <= rows; row = lastRow.incrementAndGet()) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + -row + ")");
                acknowledgedRows.add(-row);
            }
        } catch (SQLException e) {
            // The primary has been killed.
        }
    }

    private void requireAcknowledgedRows(SandboxServer primary) throws SQLException {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM " + WriteLoad.TABLE)) {
            while (rows.next()) {
                acknowledgedRows.remove(rows.getLong(1));
            }
        }
        if (!acknowledgedRows.isEmpty()) {
            throw new IllegalStateException(primary + " lacks " + acknowledgedRows.size() + " acknowledged rows");
        }
    }
}
