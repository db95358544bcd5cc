package io.quorate.bench;

import io.quorate.app.cluster.PlainHttp;
import io.quorate.app.process.Folders;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Kills a busy primary again and again, with {@link PreparedServers} and three nodes, and times its return. Fails if the server
 * needs a person, if an acknowledged commit is lost, or if the servers end with different checksums.
 *
 * <p>Arguments, each as {@code name=value}, with defaults in parentheses. Each combination of the lists gets new servers.
 *
 * <ul>
 *   <li>{@code crashes} (10) and {@code version} ({@code MYSQL_8_4})
 *   <li>{@code megabytes} (50,500): the size of a further table. It is loaded through the binary log before each crash, so
 *       that the last file is large too
 *   <li>{@code fault} ({@code kill}): with {@code freeze}, the primary is stopped by a signal and continues after the failover
 *   <li>{@code onReturn} ({@code rewind}): add {@code rebuild} to time a clone
 * </ul>
 */
public final class RewindBench {

    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(3);
    private static final String CREATE_ARCHIVE = "CREATE TABLE app.archive (id INT PRIMARY KEY, content VARCHAR(1000))";

    private final List<SandboxServer> servers = new ArrayList<>();
    private final Path exports = Files.createTempDirectory("quorate-exports");

    /** In seconds, for the returns that had errant transactions. */
    private final List<Double> fromLaunch = new ArrayList<>();

    private final List<Double> fromFirstAnswer = new ArrayList<>();

    private final int megabytes;
    private final boolean freezes;

    private RewindBench(int megabytes, boolean freezes) throws IOException {
        this.megabytes = megabytes;
        this.freezes = freezes;
    }

    public static void main(String[] args) throws IOException, SQLException, TimeoutException {
        NamedArguments arguments = new NamedArguments(
                args, "crashes=10", "version=MYSQL_8_4", "megabytes=50,500", "onReturn=rewind", "fault=kill");
        Path installation = Installations.prepare(List.of()).get(0);
        Report.begin("Return of a crashed primary, recommended settings: " + arguments);
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            for (String policy : arguments.text("onReturn").split(",", -1)) {
                for (String megabytes : arguments.text("megabytes").split(",", -1)) {
                    try (PreparedServers prepared = new PreparedServers(
                            sandbox, ServerDistribution.valueOf(arguments.text("version")), installation)) {
                        new RewindBench(
                                        Integer.parseInt(megabytes),
                                        arguments.text("fault").equals("freeze"))
                                .run(prepared, policy, arguments.number("crashes"));
                    }
                }
            }
        }
        System.exit(0);
    }

    private void run(PreparedServers prepared, String policy, int crashes)
            throws IOException, SQLException, TimeoutException {
        Map<String, Object> settings = prepared.settings();
        settings.putAll(Map.of(
                "AutomaticRejoin",
                policy,
                "ErrantTransactionsDirectory",
                exports.toString(),
                "DurabilityFailoversPerHour",
                1_000));
        prepared.prepare();
        servers.add(prepared.primary());
        servers.addAll(prepared.replicas());
        LedgerLoad.createSchema(prepared.primary());
        prepared.primary().execute(CREATE_ARCHIVE);
        awaitEqualChecksums();
        try (FreshNodes nodes =
                new FreshNodes(Installations.own(), 3, prepared.primary().key(), settings)) {
            LedgerLoad load = new LedgerLoad(servers);
            try (load) {
                for (int crash = 1; crash <= crashes; crash++) {
                    crashPrimary(nodes, load, crash);
                }
            }
            awaitEqualChecksums();
            if (!load.missingOn(primary()).isEmpty()) {
                throw new IllegalStateException("acknowledged payments are lost: " + load.missingOn(primary()));
            }
            Report.line(
                    "%s, %d MB: %d crashes, %d with errant transactions; %d commits, none lost; equal checksums",
                    policy, megabytes, crashes, fromLaunch.size(), load.acknowledgedCount());
        }
        if (!fromLaunch.isEmpty()) {
            Report.line(
                    "  s until it replicates, median (min to max): %s from its launch, %s from its first answer",
                    summary(fromLaunch), summary(fromFirstAnswer));
        }
        Folders.delete(exports);
    }

    private static String summary(List<Double> seconds) {
        return new Series(seconds.stream().mapToDouble(Double::doubleValue).toArray()).summary("%.1f");
    }

    private void fill(SandboxServer primary) {
        primary.execute("DROP TABLE app.archive", CREATE_ARCHIVE, "FLUSH LOCAL BINARY LOGS");
        for (int i = 0; i < megabytes; i++) {
            primary.execute(
                    "INSERT INTO app.archive SELECT id + " + 1_000 * i + ", REPEAT('x', 1000) FROM app.accounts");
        }
        servers.stream()
                .filter(server -> !server.equals(primary))
                .forEach(server -> SandboxTopology.awaitCaughtUp(server, primary, RETURN_TIMEOUT));
    }

    private SandboxServer primary() {
        return servers.stream()
                .filter(server -> !server.reportsReadOnly())
                .findFirst()
                .orElseThrow();
    }

    private void crashPrimary(FreshNodes nodes, LedgerLoad load, int number) throws IOException, TimeoutException {
        SandboxServer victim = primary();
        nodes.awaitCluster(victim.key(), servers.size() - 1);
        fill(victim);
        Waiting.until("the cluster may fail over", () -> isReady(nodes, victim));
        load.isBusy = true;
        Waiting.pause(Duration.ofMillis(ThreadLocalRandom.current().nextInt(1_000, 2_000)));
        if (freezes) {
            victim.pause();
        } else {
            victim.kill();
        }
        load.isBusy = false;
        Waiting.until(
                "a successor accepts writes",
                () -> servers.stream().anyMatch(server -> !server.equals(victim) && !server.reportsReadOnly()));
        nodes.awaitRecoveries();
        long earlierExports = exportCount();

        long launchedAt = System.nanoTime();
        if (freezes) {
            victim.resume();
        } else {
            victim.start();
        }
        long answeredAt = System.nanoTime();
        if (!Waiting.isMetWithin(RETURN_TIMEOUT, () -> isReplicating(victim))) {
            throw new TimeoutException(victim + " needs a person: " + get(nodes, "/api/v2/findings"));
        }
        long end = System.nanoTime();

        boolean hadErrant = exportCount() > earlierExports;
        if (hadErrant) {
            fromLaunch.add((end - launchedAt) / 1e9);
            fromFirstAnswer.add((end - answeredAt) / 1e9);
        }
        Report.line(
                "crash %d: answers after %.1f s, replicates after %.1f s%s",
                number,
                (answeredAt - launchedAt) / 1e9,
                (end - launchedAt) / 1e9,
                hadErrant ? ", had errant transactions" : "");
    }

    private static boolean isReady(FreshNodes nodes, SandboxServer primary) {
        Waiting.pause(Duration.ofMillis(200));
        return get(nodes, "/api/v2/clusters/" + primary.key() + "/readiness")
                .matches("(?s).*\"state\":\\s*\"ready\".*");
    }

    private static String get(FreshNodes nodes, String path) {
        return nodes.leader().get(path).map(PlainHttp.Response::body).orElse("");
    }

    /** Also does the work of a supervisor after a clone. */
    private static boolean isReplicating(SandboxServer server) {
        Waiting.pause(Duration.ofMillis(40));
        if (!server.isRunning()) {
            server.start();
        }
        try {
            return server.replication().isRunning();
        } catch (SandboxException e) {
            return false;
        }
    }

    private long exportCount() throws IOException {
        try (Stream<Path> files = Files.list(exports)) {
            return files.count();
        }
    }

    private void awaitEqualChecksums() {
        SandboxServer primary = primary();
        Map<SandboxServer, List<String>> checksums = new HashMap<>();
        for (SandboxServer server : servers) {
            if (!server.equals(primary)) {
                SandboxTopology.awaitCaughtUp(server, primary, RETURN_TIMEOUT);
            }
            checksums.put(
                    server,
                    Stream.of("accounts", "payments", "holds", "archive")
                            .map(table -> server.queryColumn("CHECKSUM TABLE app." + table, "Checksum")
                                    .orElseThrow())
                            .toList());
        }
        if (checksums.values().stream().distinct().count() > 1) {
            throw new IllegalStateException("the checksums differ: " + checksums);
        }
    }
}
