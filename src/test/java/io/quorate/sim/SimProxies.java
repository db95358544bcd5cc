package io.quorate.sim;

import io.quorate.config.keys.ProxyKeys;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.proxies.ProxyDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The proxies of a simulation. They outlive the nodes. */
public final class SimProxies {

    private static final String TYPE = "simulated";

    private final Simulation simulation;
    private final EventLoop loop;
    private final Map<String, SimProxy> proxies = new TreeMap<>();
    private final Map<CheckedCluster, List<SimProxy>> proxiesByCluster = new HashMap<>();
    private final Map<String, ProxyDefinition> definitions = new TreeMap<>();

    SimProxies(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    /** Adds a proxy for the clusters that match the filter entry. Call before the simulation starts. */
    public SimProxy add(String name, String clusterFilter) {
        String writerAddress = new InstanceKey(name, InstanceKey.DEFAULT_PORT).toString();
        definitions.put(
                name,
                new ProxyDefinition(
                        name, TYPE, List.of(clusterFilter), name, Optional.of(writerAddress), Secret.NONE, Map.of()));
        simulation.configure(ProxyKeys.PROXIES, new TreeMap<>(definitions));
        SimProxy proxy = new SimProxy(name, simulation, loop);
        proxies.put(name, proxy);
        simulation.network().addProxy(new InstanceKey(name, InstanceKey.DEFAULT_PORT), proxy::reachedServer);
        return proxy;
    }

    /** Adds a proxy for the cluster that has this alias. The final checks include the proxy's route. */
    SimProxy add(String name, String alias, CheckedCluster cluster) {
        SimProxy proxy = add(name, "alias=" + alias);
        proxiesByCluster.computeIfAbsent(cluster, key -> new ArrayList<>()).add(proxy);
        return proxy;
    }

    List<SimProxy> of(CheckedCluster cluster) {
        return proxiesByCluster.getOrDefault(cluster, List.of());
    }

    ProxyKind forNode(SimTasks tasks) {
        return new ProxyKind() {
            @Override
            public String type() {
                return TYPE;
            }

            @Override
            public List<String> optionNames() {
                return List.of();
            }

            @Override
            public List<String> check(ProxyDefinition definition) {
                return List.of();
            }

            @Override
            public Proxy open(ProxyDefinition definition, String clusterAlias, Duration timeout) {
                return Objects.requireNonNull(proxies.get(definition.name())).connect(tasks, timeout);
            }
        };
    }
}
