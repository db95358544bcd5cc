package io.quorate.bench;

import io.quorate.app.LocalNode;
import io.quorate.app.ProxiedLoad;
import io.quorate.app.WriteLoad;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.proxies.ProxyStatus;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/** Moves the primary of a cluster again and again, and reports what the clients of its proxy or JDBC driver see. */
final class SwitchedCluster {

    static final int REPLICAS = 2;
    static final int CLIENTS = 16;
    static final String ALIAS = "shop";

    private static final int WARM_UP_RUNS = 2;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(5);

    private final SandboxTopology servers;
    private final LocalNode node;
    private final int runs;
    private final ReportedOutages outages = new ReportedOutages();
    private SandboxServer primary;

    SwitchedCluster(SandboxTopology servers, LocalNode node, int runs) {
        this.servers = servers;
        this.node = node;
        this.runs = runs;
        this.primary = servers.primary();
    }

    void awaitReady() throws TimeoutException {
        replicas().forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, Waiting.TIMEOUT));
        Waiting.untilDiscovered(node.readModel(), REPLICAS);
        Waiting.until(
                "the proxy has the route",
                () -> node.readModel().proxies().ofCluster(ALIAS).stream()
                        .filter(status -> status.condition() == ProxyStatus.Condition.OK)
                        .flatMap(status -> status.state().stream())
                        .anyMatch(state -> state.writers().equals(List.of(primary.key()))));
    }

    private List<SandboxServer> replicas() {
        return servers.servers().stream()
                .filter(server -> !server.equals(primary))
                .toList();
    }

    /** @param beforeTakeover gets the number of the run, which is negative while warming up */
    void takeOver(ProxiedLoad load, String target, IntConsumer beforeTakeover) throws SQLException, TimeoutException {
        double[] pauses = new double[runs];
        double[] errors = new double[runs];
        try (load) {
            for (int i = -WARM_UP_RUNS; i < runs; i++) {
                awaitReady();
                load.getAndResetLongestTransaction();
                awaitRows(load);
                long baseline = load.getAndResetLongestTransaction().toMillis();
                int errorsBefore = load.errors().size();
                beforeTakeover.accept(i);
                List<SandboxServer> all = servers.servers();
                primary = all.get((all.indexOf(primary) + 1) % all.size());
                node.operator()
                        .command("graceful-master-takeover-auto/" + ALIAS + "/"
                                + primary.key().host() + "/" + primary.port());
                awaitRows(load);
                long pause = load.getAndResetLongestTransaction().toMillis();
                int newErrors = load.errors().size() - errorsBefore;
                Report.line(
                        "%-8s longest transaction %4d ms (before the takeover: %3d ms), %d errors",
                        i < 0 ? "warm-up" : "run " + (i + 1), pause, baseline, newErrors);
                if (i >= 0) {
                    pauses[i] = (double) pause;
                    errors[i] = newErrors;
                    outages.add(node.readModel().state().recoveries(), (double) pause);
                }
            }
        }
        awaitReady();
        Report.line(
                "%d clients, median (min to max) per takeover: longest transaction %s ms, errors %s; target: %s",
                CLIENTS, new Series(pauses).summary("%.0f"), new Series(errors).summary("%.0f"), target);
        Report.line(
                "in all: %d rows acknowledged, %d errors; load average %s",
                load.acknowledgedCount(), load.errors().size(), Machine.loadAverage());
        outages.report();
        load.errors().stream().distinct().limit(5).forEach(error -> Report.line("error: %s", error));
        for (SandboxServer server : servers.servers()) {
            ProxiedLoad.Audit audit = load.audit(server);
            Report.line("%s: %d rows lost, %d duplicated", server.key(), audit.lostRows(), audit.duplicatedRows());
        }
    }

    private static void awaitRows(ProxiedLoad load) throws TimeoutException {
        int rows = load.acknowledgedCount();
        Waiting.until("the clients write", () -> load.acknowledgedCount() > rows + 10 * CLIENTS);
    }

    /**
     * Both writers see the same failovers. The direct writer has a connection to each replica open in advance, as in
     * {@link FailoverBench}, while the other has to connect to the new primary.
     */
    void failOver(String path, Callable<Connection> connections) throws SQLException, TimeoutException {
        double[] direct = new double[runs];
        double[] proxied = new double[runs];
        double[] lastAttempt = new double[runs];
        Random random = new Random(1);
        primary.execute(
                "CREATE DATABASE app",
                "CREATE TABLE " + WriteLoad.TABLE + " (id BIGINT PRIMARY KEY)",
                "CREATE USER " + FirstWriter.ACCOUNT + "@'%' IDENTIFIED BY '" + FirstWriter.ACCOUNT + "'",
                "GRANT SELECT, INSERT ON app.* TO " + FirstWriter.ACCOUNT + "@'%'");
        for (int i = -WARM_UP_RUNS; i < runs; i++) {
            SandboxServer failedPrimary = primary;
            failedPrimary.execute("DELETE FROM " + WriteLoad.TABLE);
            awaitReady();
            try (FirstWriter directWriter = new FirstWriter(replicas())) {
                // The random part keeps the signal from being synchronized with the node's pings.
                Waiting.pause(Duration.ofMillis(1000 + random.nextInt(200)));
                long startNanos = System.nanoTime();
                failedPrimary.kill();
                CompletableFuture<Attempt> proxiedWrite =
                        CompletableFuture.supplyAsync(() -> awaitWrite(connections), task -> new Thread(task).start());
                FirstWriter.Success success = directWriter.await(Waiting.TIMEOUT);
                primary = success.newPrimary();
                double directMillis = (success.writtenAt() - startNanos) / 1e6;
                Attempt attempt = proxiedWrite.join();
                double proxiedMillis = (attempt.endedAt() - startNanos) / 1e6;
                Report.line(
                        "%-8s direct %5.0f ms, through %s %5.0f ms",
                        i < 0 ? "warm-up" : "run " + (i + 1), directMillis, path, proxiedMillis);
                if (i >= 0) {
                    direct[i] = directMillis;
                    proxied[i] = proxiedMillis;
                    lastAttempt[i] = (attempt.endedAt() - attempt.startedAt()) / 1e6;
                }
            }
            rejoin(failedPrimary);
            if (i >= 0) {
                outages.add(node.readModel().state().recoveries(), proxied[i]);
            }
        }
        Report.line(
                "SIGKILL to first write, median (min to max): direct %s ms, through %s %s ms; ratio %.2f, target:"
                        + " at most 1.2; load average %s",
                new Series(direct).summary("%.0f"),
                path,
                new Series(proxied).summary("%.0f"),
                new Series(proxied).median() / new Series(direct).median(),
                Machine.loadAverage());
        Report.line("of which the client's last attempt: %s ms", new Series(lastAttempt).summary("%.0f"));
        outages.report();
    }

    private record Attempt(long startedAt, long endedAt) {}

    private static Attempt awaitWrite(Callable<Connection> connections) {
        long deadline = System.nanoTime() + Waiting.TIMEOUT.toNanos();
        while (true) {
            long startedAt = System.nanoTime();
            try (Connection connection = connections.call();
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + ProxiedLoad.TABLE + " (n) VALUES (0)");
                return new Attempt(startedAt, System.nanoTime());
            } catch (Exception e) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException("no write succeeded", e);
                }
                Waiting.pause(RETRY_INTERVAL);
            }
        }
    }

    private void rejoin(SandboxServer failedPrimary) throws TimeoutException {
        Waiting.until(
                "the failover has ended",
                () -> node.readModel().state().recoveries().recoveries().stream()
                        .noneMatch(RecoveryRecord::isRunning));
        failedPrimary.start();
        Waiting.until("the old primary replicates", () -> FailingCluster.tryRejoin(failedPrimary, primary));
        node.operator().command("ack-all-recoveries?comment=bench");
        node.operator().command("discover/" + failedPrimary.key().host() + "/" + failedPrimary.port());
        Waiting.until(
                "the old primary has rejoined",
                () -> !node.readModel().state().recoveries().serverStatuses().isFenced(failedPrimary.key()));
    }
}
