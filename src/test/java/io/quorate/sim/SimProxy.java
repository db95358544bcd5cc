package io.quorate.sim;

import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A simulated proxy. Each change counts as a step for {@link Faults#atStep}, and is followed by a short delay. */
public final class SimProxy {

    public enum Health {
        UP,
        /** Carries traffic, but its administrative interface is down. */
        UNCONTROLLABLE,
        DEAD,
        HUNG
    }

    private static final Duration LATENCY = Duration.ofMillis(1);

    private final String name;
    private final Simulation simulation;
    private final EventLoop loop;
    private final List<InstanceKey> writerHistory = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<InstanceKey, Integer> readerConnections = new HashMap<>();
    private final Set<InstanceKey> unlisted = new HashSet<>();
    private List<InstanceKey> writers = List.of();
    private List<InstanceKey> readers = List.of();
    private Health health = Health.UP;
    private Runnable beforeNextRoute = () -> {};
    private Optional<SimServer> otherListener = Optional.empty();
    private int loginCount;
    private boolean isHeld;
    private boolean listsServers = true;
    private int writerConnections;
    private int requestCount;

    SimProxy(String name, Simulation simulation, EventLoop loop) {
        this.name = name;
        this.simulation = simulation;
        this.loop = loop;
    }

    public ProxyState state() {
        return new ProxyState(writers, readers, isHeld);
    }

    /** The server that gets a client's next write; empty while the proxy holds writes or has no writer. */
    Optional<SimServer> writer() {
        return isHeld ? Optional.empty() : writers.stream().findFirst().flatMap(simulation.network()::find);
    }

    /** The server that a new connection to the writer address reaches. */
    Optional<SimServer> reachedServer() {
        return otherListener
                .filter(server -> loginCount++ % 2 == 0)
                .or(this::writer)
                .filter(server -> health == Health.UP || health == Health.UNCONTROLLABLE);
    }

    public int readerConnections(InstanceKey server) {
        return readerConnections.getOrDefault(server, 0);
    }

    /** The writers that Quorate has set, oldest first. */
    public List<InstanceKey> writerHistory() {
        return List.copyOf(writerHistory);
    }

    /** The writers that were set by a node without a lease, or while they were fenced. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    public int requestCount() {
        return requestCount;
    }

    public int writerConnections() {
        return writerConnections;
    }

    public void setHealth(Health newHealth) {
        health = newHealth;
    }

    /** Whether the proxy's configuration has the servers under the names that Quorate uses. */
    public void setListsServers(boolean isListed) {
        listsServers = isListed;
    }

    /** Sends every second connection to that server, as another listener on the same port does. */
    void shareWriterAddressWith(SimServer server) {
        otherListener = Optional.of(server);
    }

    /** Replaces the servers that the proxy's configuration lacks. */
    public void setUnlisted(List<InstanceKey> servers) {
        unlisted.clear();
        unlisted.addAll(servers);
    }

    /** Runs the fault once a node has decided on a route, and before that route is sent. */
    public void beforeNextRoute(Runnable fault) {
        beforeNextRoute = fault;
    }

    /** Sets the number of connections, which stay open until Quorate closes them. */
    public void setWriterConnections(int count) {
        writerConnections = count;
    }

    public void setReaderConnections(InstanceKey server, int count) {
        readerConnections.put(server, count);
    }

    /** Replaces the state, as an operator or a restart does. */
    public void overwrite(ProxyState state) {
        writers = state.writers();
        readers = state.readers();
        isHeld = state.isHeld();
    }

    Proxy connect(SimTasks tasks, Duration timeout) {
        return new Connection(tasks, timeout);
    }

    private final class Connection implements Proxy {
        private final SimTasks tasks;
        private final Duration timeout;

        Connection(SimTasks tasks, Duration timeout) {
            this.tasks = tasks;
            this.timeout = timeout;
        }

        private void request() throws ProxyException {
            requestCount++;
            boolean isHung = health == Health.HUNG;
            tasks.sleep(isHung ? timeout : LATENCY);
            if (isHung || health != Health.UP) {
                throw new ProxyException("no answer");
            }
        }

        private void change(String description, Guard guard, Runnable effect) throws ProxyException {
            guard.check();
            loop.trace().add(tasks.toString(), name + "> " + description);
            effect.run();
            simulation.faults().countStepAndInjectDueFaults();
            tasks.sleep(LATENCY);
        }

        @Override
        public ProxyState read() throws ProxyException {
            request();
            return state();
        }

        @Override
        public boolean canWriteTo(InstanceKey server) throws ProxyException {
            request();
            return listsServers && reaches(server);
        }

        @Override
        public boolean reaches(InstanceKey server) {
            return !unlisted.contains(server);
        }

        @Override
        public void route(ProxyRoute route, Guard guard) throws ProxyException {
            Runnable fault = beforeNextRoute;
            beforeNextRoute = () -> {};
            fault.run();
            request();
            List<InstanceKey> newWriters = route.primary().stream().toList();
            if (newWriters.equals(writers) && route.readers().equals(readers)) {
                return;
            }
            change(route.toString(), guard, () -> {
                if (!newWriters.equals(writers)) {
                    writerConnections = 0;
                    newWriters.forEach(this::recordWriter);
                }
                writers = newWriters;
                readers = route.readers();
            });
        }

        private void recordWriter(InstanceKey writer) {
            writerHistory.add(writer);
            if (!simulation.leader().map(SimNode::name).equals(Optional.of(tasks.toString()))) {
                violations.add(tasks + " routed to " + writer + " without a lease");
            }
            if (simulation.state().recoveries().serverStatuses().isFenced(writer)) {
                violations.add(tasks + " routed to the fenced server " + writer);
            }
        }

        @Override
        public void hold(Guard guard) throws ProxyException {
            request();
            change("hold", guard, () -> isHeld = true);
        }

        @Override
        public int openWriterConnections() throws ProxyException {
            request();
            return writerConnections;
        }

        @Override
        public void closeWriterConnections(Guard guard) throws ProxyException {
            request();
            change("close writer connections", guard, () -> writerConnections = 0);
        }

        @Override
        public void release(Guard guard) throws ProxyException {
            request();
            if (isHeld) {
                change("release", guard, () -> isHeld = false);
            }
        }

        @Override
        public int openReaderConnections(InstanceKey server) throws ProxyException {
            request();
            return readerConnections.getOrDefault(server, 0);
        }

        @Override
        public void closeReaderConnections(InstanceKey server, Guard guard) throws ProxyException {
            request();
            change("close reader connections to " + server, guard, () -> readerConnections.remove(server));
        }

        @Override
        public List<String> parts() {
            return List.of(name);
        }
    }
}
