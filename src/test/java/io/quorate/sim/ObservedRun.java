package io.quorate.sim;

import io.quorate.sim.Faults.OutagePeriod;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Replays the faults of a cluster's servers, and what operators did to them, with Quorate only observing. An observing
 * Quorate sends no statement and refuses takeovers and jobs, so the replay needs no nodes.
 *
 * <p>The first primary keeps its role in the replay. A fault that hit a later primary therefore hits the first.
 */
final class ObservedRun {

    /** Longer than the replicas' longest connect retry interval. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(70);

    private record Action(long nanos, Consumer<Simulation> effect) {}

    private ObservedRun() {}

    /** Whether clients can commit at the end of the replay. No simulated time passes in the real run. */
    static boolean canCommit(Simulation real, ScenarioCluster cluster) {
        if (cluster.primary().isNewAtAddress()) {
            return false;
        }
        List<Action> actions = new ArrayList<>();
        List<SimServer> servers = cluster.checked().servers();
        SimServer firstPrimary = servers.get(0);
        int plannedCount = 1 + cluster.plan().directReplicas() + cluster.plan().indirectReplicas();
        List<String> plannedHosts =
                servers.stream().limit(plannedCount).map(SimServer::name).toList();
        Map<String, List<OutagePeriod>> replayed = new HashMap<>();
        for (SimServer server : servers) {
            for (OutagePeriod period : real.faults().outagesAt(server.key())) {
                String target = hostInReplay(server, period.primary, firstPrimary);
                List<OutagePeriod> ofTarget = replayed.computeIfAbsent(target, _ -> new ArrayList<>());
                if (ofTarget.stream().anyMatch(other -> hidesRestart(period, other) || hidesRestart(other, period))) {
                    return false;
                }
                ofTarget.add(period);
                if (plannedHosts.contains(target)) {
                    addOutage(actions, period, target);
                }
            }
            String host = hostInReplay(server, cluster.primary(), firstPrimary);
            if (server.isNewAtAddress() && plannedHosts.contains(host)) {
                // A server that has lost its address never returns.
                actions.add(
                        new Action(real.clock().nanoTime(), sim -> sim.faults().kill(host)));
            }
        }
        for (Faults.ReplicaFault fault : real.faults().replicaFaults()) {
            if (plannedHosts.subList(1, plannedCount).contains(fault.replica().name())) {
                actions.add(new Action(fault.nanos(), fault.replay()));
            }
        }
        Duration length = Duration.ofNanos(real.clock().nanoTime()).plus(SETTLING_TIME);
        AtomicBoolean canCommit = new AtomicBoolean();
        // Each simulation needs a thread of its own.
        Simulation.Result result = CompletableFuture.supplyAsync(
                        () -> Simulation.execute(cluster.plan().seed(), sim -> {
                            sim.setFlavor(firstPrimary.flavor());
                            ScenarioCluster.addServers(sim, cluster.plan());
                            canCommit.set(replay(sim, actions, length));
                        }),
                        task -> new Thread(task, "observed-run").start())
                .join();
        if (result.failure().isPresent()) {
            throw new IllegalStateException(
                    "the observed run failed", result.failure().get());
        }
        real.traceSetup(
                "with Quorate only observing, " + cluster.name() + (canCommit.get() ? " can" : " cannot") + " commit");
        return canCommit.get();
    }

    private static String hostInReplay(SimServer server, SimServer primary, SimServer firstPrimary) {
        return (server.key().equals(primary.key()) ? firstPrimary : server == firstPrimary ? primary : server).name();
    }

    /**
     * Faults of two servers can hit the same one in the replay. The later then ends the earlier, which loses nothing and
     * leaves no server read-only.
     */
    private static boolean hidesRestart(OutagePeriod later, OutagePeriod earlier) {
        boolean restartsReadOnly = earlier.outage.needsRestart() && !earlier.restartsWritable;
        return (earlier.lostTransactions > 0 || (restartsReadOnly && later.restartsWritable))
                && later.startNanos >= earlier.startNanos
                && later.startNanos < earlier.endNanos;
    }

    private static void addOutage(List<Action> actions, OutagePeriod period, String host) {
        List<OutagePeriod> replayed = new ArrayList<>();
        actions.add(new Action(period.startNanos, sim -> {
            sim.faults().endOutage(host);
            sim.faults().beginOutage(host, period.outage);
            replayed.add(sim.faults().ongoingOutage(sim.server(host)).orElseThrow());
        }));
        if (!period.isOngoing()) {
            actions.add(new Action(period.endNanos, sim -> {
                if (sim.faults().ongoingOutage(sim.server(host)).equals(Optional.of(replayed.get(0)))) {
                    boolean isPrimary = sim.server(host).source().isEmpty();
                    sim.faults().restart(host, period.restartsWritable && isPrimary, period.lostTransactions);
                }
            }));
        }
    }

    private static boolean replay(Simulation sim, List<Action> actions, Duration length) {
        sim.addLoad(Duration.ofMillis(500));
        actions.forEach(action -> sim.clock()
                .after(Duration.ofNanos(action.nanos()), () -> action.effect().accept(sim)));
        sim.sleep(length);
        Write write = sim.network().addClient("tester").write(sim.servers().get(0));
        sim.sleep(Duration.ofSeconds(1));
        // A primary that has reused GTIDs gets acknowledgements only from replicas that have silently diverged from it.
        return write.isAcknowledged()
                && !(write.wasAcknowledgedByReplicas()
                        && write.receivers().stream()
                                .map(sim::server)
                                .allMatch(replica -> hasLostRowsOf(write.server(), replica, sim)));
    }

    private static boolean hasLostRowsOf(SimServer primary, SimServer replica, Simulation sim) {
        return sim.network().writes().stream()
                .anyMatch(write -> replica.hasRowOf(write)
                        && sim.faults().affectedWrites().wasLostBeforeWritableRestart(primary, write));
    }
}
