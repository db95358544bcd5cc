package io.quorate.bench;

import static io.quorate.bench.SwitchedCluster.ALIAS;
import static io.quorate.bench.SwitchedCluster.CLIENTS;
import static io.quorate.bench.SwitchedCluster.REPLICAS;

import io.quorate.app.LocalNode;
import io.quorate.app.ProxiedLoad;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/**
 * Measures what applications behind HAProxy see. One node with default settings controls the proxy of a primary with
 * two GTID replicas.
 *
 * <p>Arguments: {@code connect}, {@code reload}, {@code pool} or {@code failover}; number of runs (default 20); version (default
 * {@code MYSQL_8_0}).
 */
public final class ProxyBench {

    private ProxyBench() {}

    public static void main(String[] args) throws IOException, SQLException, TimeoutException {
        String mode = args.length > 0 ? args[0] : "";
        if (!List.of("connect", "reload", "pool", "failover").contains(mode)) {
            throw new IllegalArgumentException("Usage: bin/bench proxy connect|reload|pool|failover [runs] [version]");
        }
        int runs = args.length > 1 ? Integer.parseInt(args[1]) : 20;
        ServerDistribution distribution =
                args.length > 2 ? ServerDistribution.valueOf(args[2]) : ServerDistribution.MYSQL_8_0;
        Report.begin("HAProxy (" + mode + ") in front of " + distribution + " with " + REPLICAS + " replicas");
        Path folder = Files.createTempDirectory("quorate-bench");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers =
                        sandbox.topology(distribution).replicas(REPLICAS).start();
                SandboxHaProxy haproxy = SandboxHaProxy.start(
                        folder,
                        ALIAS,
                        servers.servers().stream().map(SandboxServer::key).toList());
                LocalNode node = LocalNode.withSeeds(
                        List.of(servers.primary().key()),
                        Map.of(
                                "DetectClusterAliasQuery",
                                "SELECT '" + ALIAS + "'",
                                "Proxies",
                                Map.of("lb", haproxy.definition())))) {
            ProxiedLoad.prepare(servers.primary());
            SwitchedCluster bench = new SwitchedCluster(servers, node, runs);
            bench.awaitReady();
            switch (mode) {
                case "connect" ->
                    bench.takeOver(
                            ProxiedLoad.connectingPerTransaction(haproxy.writerAddress(), CLIENTS),
                            "no failed transaction, longest pause under 300 ms",
                            run -> {});
                case "reload" -> takeOverWhileReloading(bench, haproxy);
                case "pool" ->
                    bench.takeOver(
                            ProxiedLoad.pooled(haproxy.writerAddress(), CLIENTS),
                            "at most " + CLIENTS + " errors per takeover, no lost or duplicated row",
                            run -> {});
                default -> bench.failOver("HAProxy", () -> ProxiedLoad.connect(haproxy.writerAddress()));
            }
        } finally {
            for (String file : List.of("haproxy.cfg", "haproxy-hold.lua", "haproxy.log", "quorate.state")) {
                Files.deleteIfExists(folder.resolve(file));
            }
            Files.delete(folder);
        }
    }

    /** With every core busy, reloads HAProxy just before or during every fourth takeover. */
    private static void takeOverWhileReloading(SwitchedCluster cluster, SandboxHaProxy haproxy)
            throws SQLException, TimeoutException {
        for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
            Thread busy = new Thread(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    Thread.onSpinWait();
                }
            });
            busy.setDaemon(true);
            busy.start();
        }
        Random random = new Random(1);
        // Not the common pool, because a reload waits for a task of that pool.
        Executor reloader = task -> new Thread(task, "reload").start();
        List<CompletableFuture<Void>> reloads = new ArrayList<>();
        IntConsumer beforeTakeover = run -> {
            if (run >= 0 && run % 4 == 0) {
                reloads.add(CompletableFuture.runAsync(
                        () -> reload(haproxy),
                        CompletableFuture.delayedExecutor(random.nextInt(500), TimeUnit.MILLISECONDS, reloader)));
            }
        };
        cluster.takeOver(
                ProxiedLoad.connectingPerTransaction(haproxy.writerAddress(), CLIENTS),
                "no failed transaction, none slower than 2 s",
                beforeTakeover);
        reloads.forEach(CompletableFuture::join);
        Report.line("%d reloads", reloads.size());
    }

    private static void reload(SandboxHaProxy haproxy) {
        try {
            haproxy.reload();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
