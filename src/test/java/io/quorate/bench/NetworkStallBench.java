package io.quorate.bench;

import io.quorate.app.LocalNode;
import io.quorate.app.WriteLoad;
import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a healthy topology under load with an unreliable network between the servers and Quorate. Each server's link
 * stalls for two seconds at random times, and occasionally all links stall together. Replication is unaffected, so no
 * recovery may start. Exits with status 1 if a recovery starts.
 *
 * <p>Arguments: minutes (default 10), random seed (by default generated and printed).
 */
public final class NetworkStallBench {

    private static final int REPLICAS = 3;
    private static final Duration STALL_DURATION = Duration.ofSeconds(2);
    private static final Duration SAMPLING_INTERVAL = Duration.ofMillis(50);
    private static final int MEAN_MILLIS_BETWEEN_STALLS = 6_000;

    /** On average, one in this many stalls affects all servers. */
    private static final int STALLS_PER_GLOBAL_STALL = 8;

    private final Random random;
    private final AtomicInteger stalls = new AtomicInteger();
    private final AtomicInteger recoveries = new AtomicInteger();
    private final Map<String, Integer> detections = new TreeMap<>();
    private volatile boolean isFinished;

    private NetworkStallBench(long seed) {
        this.random = new Random(seed);
    }

    public static void main(String[] args) throws TimeoutException {
        double minutes = args.length > 0 ? Double.parseDouble(args[0]) : 10;
        long seed = args.length > 1 ? Long.parseLong(args[1]) : System.nanoTime();
        Report.begin("Stalled probes of a healthy primary with " + REPLICAS + " replicas, default settings");
        Report.line("%.1f minutes, stalls of %d ms, seed %d", minutes, STALL_DURATION.toMillis(), seed);
        int recoveryCount = new NetworkStallBench(seed).run(Duration.ofMillis((long) (minutes * 60_000)));
        System.exit(recoveryCount == 0 ? 0 : 1);
    }

    private int run(Duration duration) throws TimeoutException {
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers = sandbox.topology(ServerDistribution.MYSQL_8_0)
                        .behindStallableLinks()
                        .replicas(REPLICAS)
                        .start();
                WriteLoad load = WriteLoad.atFullRate(servers.primary());
                LocalNode node = LocalNode.withSeeds(List.of(servers.primary().key()))) {
            Waiting.untilDiscovered(node.readModel(), REPLICAS);
            long unreachableMillis;
            try (ReadModel.Subscription ignored = node.readModel().subscribe(this::countEvent)) {
                servers.servers().forEach(server -> startRandomStalls(servers, server));
                unreachableMillis = measureUnreachableMillis(node.readModel(), servers.primary(), duration);
            }
            isFinished = true;
            report(node.readModel(), load, servers.primary(), unreachableMillis);
            return recoveries.get();
        }
    }

    private void startRandomStalls(SandboxTopology servers, SandboxServer server) {
        Thread thread = new Thread(() -> stallRandomly(servers, server), "link-staller-" + server.port());
        thread.setDaemon(true);
        thread.start();
    }

    private void stallRandomly(SandboxTopology servers, SandboxServer server) {
        while (!isFinished) {
            Waiting.pause(Duration.ofMillis((long) (-Math.log(1 - nextDouble()) * MEAN_MILLIS_BETWEEN_STALLS)));
            boolean isGlobal = nextDouble() * STALLS_PER_GLOBAL_STALL < 1;
            List<SandboxServer> stalledServers = isGlobal ? servers.servers() : List.of(server);
            // Replicas use a separate account, so the stall does not affect replication.
            stalledServers.forEach(target -> link(target).stallAllExceptAccount("repl"));
            stalls.incrementAndGet();
            Waiting.pause(STALL_DURATION);
            stalledServers.forEach(target -> link(target).resume());
        }
    }

    private static StallableLink link(SandboxServer server) {
        return server.link().orElseThrow();
    }

    private synchronized double nextDouble() {
        return random.nextDouble();
    }

    private synchronized void countEvent(FleetEvent event) {
        if (event instanceof FleetEvent.FailureDetected failureEvent) {
            detections.merge(failureEvent.detection().failure().analysis(), 1, Integer::sum);
        } else if (event instanceof FleetEvent.RecoveryStarted) {
            recoveries.incrementAndGet();
        }
    }

    /** Returns the milliseconds during which the node considered the primary unreachable. */
    private static long measureUnreachableMillis(ReadModel readModel, SandboxServer primary, Duration duration) {
        long unreachableMillis = 0;
        for (long deadlineNanos = System.nanoTime() + duration.toNanos(); System.nanoTime() < deadlineNanos; ) {
            boolean isReachable = readModel
                    .view()
                    .member(primary.key())
                    .map(Member::isLastCheckValid)
                    .orElse(false);
            unreachableMillis += isReachable ? 0 : SAMPLING_INTERVAL.toMillis();
            Waiting.pause(SAMPLING_INTERVAL);
        }
        return unreachableMillis;
    }

    private synchronized void report(
            ReadModel readModel, WriteLoad load, SandboxServer primary, long unreachableMillis) {
        Report.line("stalls: %d", stalls.get());
        Report.line("time in which the node could not reach the primary: %.0f s", unreachableMillis / 1000.0);
        Report.line("rows written: %d", load.lastAcknowledgedRow());
        Report.line("failures detected (the same failure counts at most once an hour): %s", detections);
        Report.line("recoveries: %d (must be 0)", recoveries.get());
        Report.line(
                "original primary: %s; clusters at the end: %s",
                primary.key(),
                readModel.view().clusters().stream()
                        .map(cluster -> cluster.name())
                        .toList());
        Report.line("load average after: %s", Machine.loadAverage());
    }
}
