package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time, the servers and the one router of a simulated process. Everything runs on the caller's thread: while one
 * application waits, the events and the other applications run further up the stack.
 */
final class SimWorld implements Router.Clock {

    enum Health {
        UP,
        DOWN,
        HUNG
    }

    static final class Server {
        final ServerKey key;
        Health health = Health.UP;
        boolean isWritable;

        Server(String host) {
            this.key = new ServerKey(host, ServerKey.DEFAULT_PORT);
        }
    }

    private record Event(long time, long order, Runnable action) {}

    static final long MILLISECOND = 1_000_000;

    final Random random;
    final List<Server> servers = List.of(new Server("db1"), new Server("db2"), new Server("db3"));
    final List<FakeConnection> connections = new ArrayList<>();
    final List<SimApplication> applications = new ArrayList<>();
    final Router router = new Router(this);
    final SimFeed feed = new SimFeed(this);

    /** The situations that this run has reached. */
    final Set<String> coverage = new TreeSet<>();

    /** Whether servers fail, announcements get lost and applications misbehave. */
    boolean hasFaults;

    /** How often a statement fails. A fifth as many messages end their connection. */
    int errorPercent;

    /** Lets a scripted case act right after a handshake. */
    Runnable onConnected = () -> {};

    /** Lets a scripted case name the calling thread. Otherwise no two calls share one. */
    @Nullable
    String thread;

    private final List<String> trace = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private long eventCount;
    private long millis;

    SimWorld(long seed) {
        // The first numbers of neighbouring seeds are alike.
        this.random = new Random(new Random(seed).nextLong());
        servers.get(0).isWritable = true;
    }

    Server server(ServerKey key) {
        return servers.stream()
                .filter(server -> server.key.equals(key))
                .findFirst()
                .orElseThrow();
    }

    /** Ends the server's sessions. */
    void kill(Server server) {
        log(server.key + " dies");
        server.health = Health.DOWN;
        connections.stream().filter(open -> open.server.equals(server)).forEach(FakeConnection::cut);
    }

    long millis() {
        return millis;
    }

    /** Overflows after ten seconds, as {@link System#nanoTime} may. */
    @Override
    public long nanoTime() {
        return Long.MAX_VALUE + (millis - 10_000) * MILLISECOND;
    }

    @Override
    public void await(CountDownLatch change, long nanos) {
        var _ = waitUntil(() -> change.getCount() == 0, (nanos + MILLISECOND - 1) / MILLISECOND);
    }

    @Override
    public Runnable schedule(long nanos, Runnable action) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        after(nanos / MILLISECOND, () -> {
            if (!isCancelled.get()) {
                action.run();
            }
        });
        return () -> isCancelled.set(true);
    }

    @Override
    public Object currentThread() {
        return thread == null ? new Object() : thread;
    }

    void after(long delayMillis, Runnable action) {
        events.add(new Event(millis + delayMillis, eventCount++, action));
    }

    /** Lets only events happen. Another application could start to wait for the caller, which cannot go on before it. */
    void spend(long durationMillis) {
        long end = millis + durationMillis;
        while (!events.isEmpty() && events.element().time() <= end) {
            runEvent();
        }
        millis = Math.max(millis, end);
    }

    /** Lets events happen and the idle applications work. Returns whether the condition came true. */
    boolean waitUntil(BooleanSupplier condition, long limitMillis) {
        long end = millis + limitMillis;
        while (!condition.getAsBoolean() && millis < end) {
            SimApplication next = nextApplication();
            long turn = next == null ? end : Math.min(end, next.nextTurn);
            if (!events.isEmpty() && events.element().time() <= turn) {
                runEvent();
            } else {
                millis = Math.max(millis, turn);
                if (next != null && turn < end) {
                    next.takeTurn();
                }
            }
        }
        return condition.getAsBoolean();
    }

    private @Nullable SimApplication nextApplication() {
        return applications.stream()
                .filter(SimApplication::wantsTurn)
                .min(Comparator.comparingLong(application -> application.nextTurn))
                .orElse(null);
    }

    private void runEvent() {
        Event event = events.remove();
        millis = Math.max(millis, event.time());
        event.action().run();
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    boolean fault(int percent) {
        return hasFaults && chance(percent);
    }

    /** Up to the limit, and as likely to have any number of digits as another. */
    long duration(long limitMillis) {
        return (long) StrictMath.pow((double) limitMillis, random.nextDouble());
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void log(String entry) {
        trace.add(millis + " " + entry);
    }

    List<String> trace() {
        return trace;
    }
}
