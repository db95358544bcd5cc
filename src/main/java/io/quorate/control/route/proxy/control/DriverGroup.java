package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.Announcement;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC drivers of one cluster, as one proxy. A command becomes an {@link Announcement}, and never waits for a
 * driver. Each driver that has not reported a server idle counts as one open connection to it.
 *
 * <p>The state lasts for one leadership. The next leader starts without a route, and the drivers keep theirs until its
 * first check. Thread-safe.
 */
final class DriverGroup implements Proxy {

    /** What the node's own view says about the cluster. */
    record Observed(Optional<InstanceKey> primary, List<InstanceKey> readers, List<InstanceKey> fenced) {}

    /**
     * How long a hold outlasts the drain. The primary is read-only by then, and a driver waits for a writable one in
     * any case.
     */
    private static final Duration HOLD_MARGIN = Duration.ofSeconds(5);

    /** A driver that stays silent for this long after an abort is dropped, so that it delays no later drain. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(5);

    /** After this time, a successor that has not become the writer is withdrawn. Its recovery has probably failed. */
    private static final Duration SUCCESSOR_LIMIT = Duration.ofSeconds(30);

    private record Successor(InstanceKey server, Deadline expiry) {}

    private final Tasks tasks;
    private final long epoch;
    private final LongSupplier sequences;
    private final Supplier<Duration> drainLimit;
    private final Supplier<Observed> observer;
    private final Set<Subscriber> subscribers = new LinkedHashSet<>();

    /** For each server that is being drained, the first announcement that said so. */
    private final SortedMap<InstanceKey, Long> draining = new TreeMap<>();

    private final SortedSet<InstanceKey> aborted = new TreeSet<>();
    private Observed observed;
    private @Nullable ProxyRoute route;
    private @Nullable Deadline hold;
    private @Nullable Successor successor;
    private long sequence;
    private boolean isClosed;

    /** @param sequences increases across all groups of this node, because a group may be replaced within an epoch */
    DriverGroup(
            Tasks tasks,
            long epoch,
            LongSupplier sequences,
            Supplier<Duration> drainLimit,
            Supplier<Observed> observer) {
        this.tasks = tasks;
        this.epoch = epoch;
        this.sequences = sequences;
        this.drainLimit = drainLimit;
        this.observer = observer;
        this.observed = observer.get();
        this.sequence = sequences.getAsLong();
    }

    /** The announcement of a node that has not checked the route. */
    static Announcement unconfirmed(Observed observed) {
        return new Announcement(
                /* isAuthoritative= */ false,
                0,
                0,
                Optional.empty(),
                observed.primary(),
                Optional.empty(),
                observed.readers(),
                observed.fenced(),
                Duration.ZERO,
                List.of(),
                List.of());
    }

    synchronized Announcement announcement() {
        if (route == null) {
            return unconfirmed(observed);
        }
        return new Announcement(
                /* isAuthoritative= */ true,
                epoch,
                sequence,
                route.primary(),
                route.primary().isPresent() ? Optional.empty() : observed.primary(),
                Optional.ofNullable(successor).map(Successor::server),
                route.readers(),
                observed.fenced(),
                hold == null ? Duration.ZERO : hold.remaining(),
                List.copyOf(draining.keySet()),
                List.copyOf(aborted));
    }

    synchronized DriverRoutes.Subscription subscribe(DriverRoutes.Driver driver) {
        Subscriber subscriber = new Subscriber(driver);
        if (isClosed) {
            driver.disconnect();
        } else {
            subscribers.add(subscriber);
            driver.announce(announcement());
        }
        return subscriber;
    }

    synchronized boolean hasSubscribers() {
        return !subscribers.isEmpty();
    }

    @Override
    public synchronized ProxyState read() {
        List.copyOf(subscribers).stream()
                .filter(subscriber -> subscriber.answerDue != null && subscriber.answerDue.isExpired())
                .forEach(Subscriber::drop);
        if (successor != null && successor.expiry().isExpired()) {
            successor = null;
            publish();
        }
        return new ProxyState(writer().stream().toList(), route == null ? List.of() : route.readers(), hold != null);
    }

    @Override
    public boolean canWriteTo(InstanceKey server) {
        return true;
    }

    @Override
    public void route(ProxyRoute newRoute, Guard guard) throws ProxyException {
        Observed nowObserved = observer.get();
        synchronized (this) {
            if (isClosed || (newRoute.equals(route) && !isNews(nowObserved))) {
                return;
            }
            guard.check();
            if (!newRoute.primary().equals(writer())) {
                writer().ifPresent(this::endDrain);
                successor = null;
            }
            // As the fallback for reads, a primary that is being held is a reader too.
            newRoute.readers().stream()
                    .filter(reader -> hold == null || !newRoute.primary().equals(Optional.of(reader)))
                    .forEach(this::endDrain);
            route = newRoute;
            observed = nowObserved;
            publish();
        }
    }

    private boolean isNews(Observed nowObserved) {
        return !nowObserved.fenced().equals(observed.fenced())
                || (writer().isEmpty() && !nowObserved.primary().equals(observed.primary()));
    }

    @Override
    public synchronized void expect(InstanceKey server) {
        successor = new Successor(server, tasks.deadline(SUCCESSOR_LIMIT));
        publish();
    }

    @Override
    public synchronized void hold(Guard guard) throws ProxyException {
        guard.check();
        hold = tasks.deadline(drainLimit.get().plus(HOLD_MARGIN));
        writer().ifPresent(this::endDrain);
        writer().ifPresentOrElse(this::beginDrain, this::publish);
    }

    @Override
    public synchronized int openWriterConnections() {
        return writer().map(server -> busySubscribers(server).size()).orElse(0);
    }

    @Override
    public synchronized void closeWriterConnections(Guard guard) throws ProxyException {
        guard.check();
        writer().ifPresent(this::abort);
    }

    @Override
    public synchronized void release(Guard guard) throws ProxyException {
        if (hold != null) {
            guard.check();
            hold = null;
            successor = null;
            writer().ifPresent(this::endDrain);
            publish();
        }
    }

    /** Drivers do not report their idle servers unasked, so the first call asks them. */
    @Override
    public synchronized int openReaderConnections(InstanceKey server) {
        if (!draining.containsKey(server)) {
            beginDrain(server);
        }
        return busySubscribers(server).size();
    }

    @Override
    public synchronized void closeReaderConnections(InstanceKey server, Guard guard) throws ProxyException {
        guard.check();
        abort(server);
    }

    @Override
    public List<String> parts() {
        return List.of();
    }

    @Override
    public boolean keepsRouteInClients() {
        return true;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(subscribers).forEach(Subscriber::drop);
    }

    private Optional<InstanceKey> writer() {
        return route == null ? Optional.empty() : route.primary();
    }

    private void beginDrain(InstanceKey server) {
        sequence = sequences.getAsLong();
        draining.put(server, sequence);
        send();
    }

    private void endDrain(InstanceKey server) {
        draining.remove(server);
        aborted.remove(server);
    }

    private void abort(InstanceKey server) {
        for (Subscriber subscriber : busySubscribers(server)) {
            if (subscriber.answerDue == null) {
                subscriber.answerDue = tasks.deadline(SILENCE_LIMIT);
            }
        }
        if (aborted.add(server)) {
            publish();
        }
    }

    private List<Subscriber> busySubscribers(InstanceKey server) {
        Long since = draining.get(server);
        return since == null
                ? List.of()
                : subscribers.stream()
                        .filter(subscriber -> subscriber.idleAt.getOrDefault(server, 0L) < since)
                        .toList();
    }

    private void publish() {
        sequence = sequences.getAsLong();
        send();
    }

    private void send() {
        Announcement announcement = announcement();
        List.copyOf(subscribers).forEach(subscriber -> subscriber.driver.announce(announcement));
    }

    /** The fields are guarded by the group. */
    private final class Subscriber implements DriverRoutes.Subscription {

        private final DriverRoutes.Driver driver;

        /** The latest announcement for which the driver reported each server idle. */
        private final Map<InstanceKey, Long> idleAt = new HashMap<>();

        private @Nullable Deadline answerDue;

        Subscriber(DriverRoutes.Driver driver) {
            this.driver = driver;
        }

        @Override
        public void reportIdle(long reportedSequence, List<InstanceKey> servers) {
            synchronized (DriverGroup.this) {
                answerDue = null;
                servers.stream()
                        .filter(server -> draining.containsKey(server) && reportedSequence <= sequence)
                        .forEach(server -> idleAt.merge(server, reportedSequence, Math::max));
            }
        }

        @Override
        public void close() {
            synchronized (DriverGroup.this) {
                subscribers.remove(this);
            }
        }

        private void drop() {
            close();
            driver.disconnect();
        }
    }
}
