package io.quorate.sim;

import io.quorate.control.observe.probing.ProbeSettings;
import io.quorate.control.observe.probing.Probers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.sim.server.SimGateways;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Stands in for {@code ProberManager}: one {@link SimProber} for each watched server. */
final class SimProbers implements Probers {

    private final SimTasks tasks;
    private final SimGateways gateways;
    private final ProbeSettings settings;
    private final Consumer<Observation> sink;
    private final SortedMap<InstanceKey, SimProber> probers = new TreeMap<>();
    private final Set<InstanceKey> sources = new HashSet<>();
    private Set<InstanceKey> serversAwaitingReturn = Set.of();

    SimProbers(SimTasks tasks, SimGateways gateways, ProbeSettings settings, Consumer<Observation> sink) {
        this.tasks = tasks;
        this.gateways = gateways;
        this.settings = settings;
        this.sink = sink;
    }

    @Override
    public void watch(Set<InstanceKey> servers) {
        List.copyOf(probers.keySet()).stream()
                .filter(key -> !servers.contains(key))
                .forEach(key -> probers.remove(key).stop());
        new TreeSet<>(servers).forEach(this::prober);
    }

    private SimProber prober(InstanceKey server) {
        return probers.computeIfAbsent(server, key -> {
            SimProber prober = new SimProber(tasks, gateways.forProbing(key), settings, sink);
            prober.setSourceAndAwaitedFlags(sources.contains(key), serversAwaitingReturn.contains(key));
            return prober;
        });
    }

    @Override
    public void probeNow(Set<InstanceKey> servers) {
        probers.forEach((key, prober) -> {
            if (servers.contains(key)) {
                prober.requestProbe();
            }
        });
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey server) {
        CompletableFuture<Observation> reply = new CompletableFuture<>();
        prober(server).requestProbe(reply);
        return reply;
    }

    @Override
    public void setSource(InstanceKey server, boolean isSource) {
        if (isSource) {
            sources.add(server);
        } else {
            sources.remove(server);
        }
        updateProberFlags();
    }

    @Override
    public void setAwaitedServers(Set<InstanceKey> servers) {
        serversAwaitingReturn = Set.copyOf(servers);
        updateProberFlags();
    }

    private void updateProberFlags() {
        probers.forEach((key, prober) ->
                prober.setSourceAndAwaitedFlags(sources.contains(key), serversAwaitingReturn.contains(key)));
    }
}
