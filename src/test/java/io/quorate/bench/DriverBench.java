package io.quorate.bench;

import static io.quorate.bench.SwitchedCluster.ALIAS;
import static io.quorate.bench.SwitchedCluster.CLIENTS;
import static io.quorate.bench.SwitchedCluster.REPLICAS;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.app.LocalNode;
import io.quorate.app.ProxiedLoad;
import io.quorate.client.ClientSettings;
import io.quorate.client.Job;
import io.quorate.client.JobRequest;
import io.quorate.client.QuorateClient;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServiceManager;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Measures what an application with Quorate's JDBC driver sees. One node with default settings watches a primary with
 * two GTID replicas. MariaDB is used with its own connector.
 *
 * <p>Arguments: the measurement; number of runs (default 20); version (default {@code MYSQL_8_4}).
 */
public final class DriverBench {

    static final String ACCOUNT = "proxied";

    private static final List<String> MODES = List.of("takeovers", "rolling-restart", "failover", "selects", "streams");
    private static final int READERS = 8;

    private DriverBench() {}

    public static void main(String[] args) throws Exception {
        String mode = args.length > 0 ? args[0] : "";
        if (!MODES.contains(mode)) {
            throw new IllegalArgumentException(
                    "Usage: bin/bench driver " + String.join("|", MODES) + " [runs] [version]");
        }
        int runs = args.length > 1 ? Integer.parseInt(args[1]) : 20;
        ServerDistribution version =
                args.length > 2 ? ServerDistribution.valueOf(args[2]) : ServerDistribution.MYSQL_8_4;
        Report.begin("The JDBC driver (" + mode + ") with " + version + " and " + REPLICAS + " replicas");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers =
                        sandbox.topology(version).replicas(REPLICAS).start()) {
            ProxiedLoad.prepare(servers.primary());
            servers.primary().execute("GRANT SELECT ON proxied.* TO " + ACCOUNT + "@'%'");
            if (mode.equals("streams")) {
                DriverCosts.measureStreams(servers.primary().key(), runs);
                return;
            }
            Path folder = Files.createTempDirectory("quorate-bench");
            try (ServiceManager manager = ServiceManager.start(
                            mode.equals("rolling-restart") ? servers.servers() : List.of(), folder, stopped -> {});
                    LocalNode node = LocalNode.withSeeds(
                            List.of(servers.primary().key()),
                            Map.of(
                                    "DetectClusterAliasQuery",
                                    "SELECT '" + ALIAS + "'",
                                    "ReplicationCredentialsQuery",
                                    "SELECT 'repl', 'repl'",
                                    "RestartProcesses",
                                    List.of(manager.command() + " $QUORATE_TARGET_PORT")))) {
                Waiting.untilDiscovered(node.readModel(), REPLICAS);
                measure(mode, runs, servers, node);
            } finally {
                try (Stream<Path> files = Files.list(folder)) {
                    files.forEach(file -> file.toFile().delete());
                }
                Files.delete(folder);
            }
        }
    }

    private static void measure(String mode, int runs, SandboxTopology servers, LocalNode node) throws Exception {
        String vendor = servers.primary().distribution().name().startsWith("MARIADB") ? "mariadb" : "mysql";
        String settings = "/proxied?sslMode=DISABLED&allowPublicKeyRetrieval=true";
        String url = "jdbc:quorate:" + vendor + "://"
                + URI.create(node.operator().uri()).getAuthority() + "/" + ALIAS + settings;
        SwitchedCluster cluster = new SwitchedCluster(servers, node, runs);
        switch (mode) {
            case "takeovers" -> {
                // Keeps the driver connected after the load has ended.
                try (var _ = pool(url, 1)) {
                    cluster.takeOver(
                            ProxiedLoad.pooled(url, CLIENTS),
                            "no error, no lost or duplicated row, longest pause under 300 ms",
                            run -> {});
                }
            }
            case "rolling-restart" -> restartUnderLoad(url + "&quorateReadReplicas=true", servers, node);
            case "failover" -> {
                try (HikariDataSource pool = pool(url, 1)) {
                    cluster.failOver("the driver", pool::getConnection);
                }
            }
            default ->
                DriverCosts.measureSelects(
                        servers.primary(),
                        "jdbc:" + vendor + "://" + servers.primary().key() + settings,
                        url,
                        runs);
        }
    }

    static HikariDataSource pool(String url, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setUsername(ACCOUNT);
        config.setPassword(ACCOUNT);
        config.setMaximumPoolSize(size);
        return new HikariDataSource(config);
    }

    private static void restartUnderLoad(String url, SandboxTopology servers, LocalNode node) throws Exception {
        Map<String, Integer> reads = new ConcurrentHashMap<>();
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        AtomicBoolean isStopped = new AtomicBoolean();
        ProxiedLoad load = ProxiedLoad.pooled(url, CLIENTS);
        try (load;
                HikariDataSource pool = pool(url, READERS)) {
            List<Thread> readers = Stream.generate(() -> new Thread(() -> {
                        while (!isStopped.get()) {
                            read(pool, reads, errors);
                        }
                    }))
                    .limit(READERS)
                    .toList();
            readers.forEach(Thread::start);
            try {
                Waiting.pause(Duration.ofSeconds(6));
                load.getAndResetLongestTransaction();
                Report.line("The job has succeeded: %s", runJob(node).hasSucceeded());
                Waiting.pause(Duration.ofSeconds(2));
            } finally {
                isStopped.set(true);
                for (Thread reader : readers) {
                    reader.join();
                }
            }
        }
        errors.addAll(load.errors());
        Report.line(
                "%d rows written, longest transaction %d ms; reads: %s; %d errors, target: none; load average %s",
                load.acknowledgedCount(),
                load.getAndResetLongestTransaction().toMillis(),
                new TreeMap<>(reads),
                errors.size(),
                Machine.loadAverage());
        errors.stream().distinct().limit(5).forEach(error -> Report.line("error: %s", error));
        Waiting.pause(Duration.ofSeconds(2));
        for (SandboxServer server : servers.servers()) {
            ProxiedLoad.Audit audit = load.audit(server);
            Report.line("%s: %d rows lost, %d duplicated", server.key(), audit.lostRows(), audit.duplicatedRows());
        }
    }

    private static Job runJob(LocalNode node) {
        QuorateClient client =
                QuorateClient.of(ClientSettings.of(node.operator().uri()));
        Job job = QuorateClient.await(
                client.jobs().start(JobRequest.rollingRestart().on(ALIAS).with("warmUpSeconds", "2")));
        while (!job.hasEnded() && !job.hasStopped()) {
            Waiting.pause(Duration.ofMillis(500));
            job = QuorateClient.await(client.jobs().get(job.id()));
        }
        return job;
    }

    private static void read(HikariDataSource pool, Map<String, Integer> reads, Queue<String> errors) {
        try (Connection connection = pool.getConnection()) {
            connection.setReadOnly(true);
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(
                            "SELECT IF(@@read_only, 'on replicas', 'on the primary'), MAX(id) FROM "
                                    + ProxiedLoad.TABLE)) {
                row.next();
                reads.merge(row.getString(1), 1, Integer::sum);
            }
        } catch (SQLException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        Waiting.pause(Duration.ofMillis(10));
    }
}
