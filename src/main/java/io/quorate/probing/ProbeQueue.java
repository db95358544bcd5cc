package io.quorate.probing;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when calls to servers start. Each {@link Priority} has its own limit of concurrent calls, so hung servers
 * delay only calls of the same priority. The lower priorities are also throttled: only a certain number of calls
 * may start per tick, and that number shrinks while the node is short of CPU time. A small fleet reaches
 * neither limit. Thread-safe.
 */
public final class ProbeQueue {
    /** The interval at which {@link #tick} should be called. Nothing is throttled before the first call. */
    public static final Duration TICK = Duration.ofMillis(50);

    private static final int CONCURRENCY = 300;
    private static final int RETRY_CONCURRENCY = 150;
    private static final int MIN_ALLOWANCE = 10;
    private static final int MAX_ALLOWANCE = 5_000;
    private static final int MAX_MISSED_TICKS = 5;
    private static final Duration TOLERATED_LAG = Duration.ofMillis(40);
    private static final Duration LATE_THRESHOLD = Duration.ofSeconds(1);
    private static final int TICKS_UNTIL_OVERLOADED = 60;

    private final Supplier<ProbeSettings> settings;
    private final Executor routine;
    private final Executor urgent;
    private final LongSupplier nanoTime;
    private final List<Lane> lanes = Stream.of(Priority.values()).map(Lane::new).toList();
    private boolean isPacing;
    private int allowance = 2 * MIN_ALLOWANCE;
    private int lateTicks;
    private long tickedAt;
    private volatile boolean isOverloaded;

    /** One call, waiting or running. */
    static final class Ticket {
        private final Runnable call;
        private final long queuedAt;
        private volatile Priority priority;

        private Ticket(Runnable call, long queuedAt, Priority priority) {
            this.call = call;
            this.queuedAt = queuedAt;
            this.priority = priority;
        }
    }

    /** The waiting and running calls of one priority. */
    private static final class Lane {
        final Priority priority;
        final Set<Ticket> waiting = new LinkedHashSet<>();
        int running;
        int startedInTick;

        Lane(Priority priority) {
            this.priority = priority;
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param urgent runs all calls except {@link Priority#ROUTINE} ones
     */
    public ProbeQueue(Supplier<ProbeSettings> settings, Executor routine, Executor urgent, LongSupplier nanoTime) {
        this.settings = settings;
        this.routine = routine;
        this.urgent = urgent;
        this.nanoTime = nanoTime;
    }

    Ticket submit(Priority priority, Runnable call) {
        Ticket ticket = new Ticket(call, nanoTime.getAsLong(), priority);
        synchronized (this) {
            lane(priority).waiting.add(ticket);
        }
        startDue(lane(priority));
        return ticket;
    }

    /** Does nothing if the call has started or already has at least that priority. */
    void raisePriority(Ticket ticket, Priority priority) {
        synchronized (this) {
            if (priority.compareTo(ticket.priority) >= 0
                    || !lane(ticket.priority).waiting.remove(ticket)) {
                return;
            }
            ticket.priority = priority;
            lane(priority).waiting.add(ticket);
        }
        startDue(lane(priority));
    }

    synchronized void cancel(Ticket ticket) {
        lane(ticket.priority).waiting.remove(ticket);
    }

    /**
     * Whether the hung call should be interrupted to free its thread: its priority allows that, calls of the same
     * priority are waiting, and more than half of that priority's threads are in use.
     */
    synchronized boolean shouldYieldThread(Ticket ticket) {
        Lane lane = lane(ticket.priority);
        return lane.priority.yieldsThread() && !lane.waiting.isEmpty() && 2 * lane.running > limit(lane.priority);
    }

    /**
     * Adjusts the number of calls allowed per tick, and starts the calls that are due.
     *
     * @param lag how long work currently waits inside this node
     */
    public void tick(Duration lag) {
        adapt(lag);
        lanes.forEach(this::startDue);
    }

    /** Whether probes of reachable servers, or their results, have been late for some seconds. */
    public boolean isOverloaded() {
        return isOverloaded;
    }

    private synchronized void adapt(Duration lag) {
        // A late tick makes up for some missed ticks, so that a starved timer does not stop probing.
        long now = nanoTime.getAsLong();
        int missed =
                isPacing ? (int) Math.max(0, Math.min(MAX_MISSED_TICKS, (now - tickedAt) / TICK.toNanos() - 1)) : 0;
        tickedAt = now;
        isPacing = true;
        boolean isLate = lag.compareTo(LATE_THRESHOLD) > 0;
        boolean isExhausted = false;
        for (Lane lane : lanes) {
            isExhausted |= lane.priority.isPaced() && lane.startedInTick >= allowance;
            lane.startedInTick = -missed * MIN_ALLOWANCE;
            isLate |= (!lane.priority.isPaced() || lane.priority == Priority.ROUTINE)
                    && !lane.waiting.isEmpty()
                    && now - lane.waiting.iterator().next().queuedAt > LATE_THRESHOLD.toNanos();
        }
        if (lag.compareTo(TOLERATED_LAG) > 0) {
            allowance = Math.max(MIN_ALLOWANCE, allowance * 3 / 4);
        } else if (isExhausted) {
            allowance = Math.min(MAX_ALLOWANCE, allowance + 2 + allowance / 16);
        }
        lateTicks = isLate ? Math.min(TICKS_UNTIL_OVERLOADED, lateTicks + 1) : Math.max(0, lateTicks - 1);
        isOverloaded = lateTicks == TICKS_UNTIL_OVERLOADED || (isOverloaded && lateTicks > 0);
    }

    private void startDue(Lane lane) {
        for (Ticket next = take(lane); next != null; next = take(lane)) {
            Runnable call = next.call;
            (lane.priority == Priority.ROUTINE ? routine : urgent).execute(() -> run(lane, call));
        }
    }

    private void run(Lane lane, Runnable call) {
        try {
            call.run();
        } finally {
            synchronized (this) {
                lane.running--;
            }
            startDue(lane);
        }
    }

    private synchronized @Nullable Ticket take(Lane lane) {
        if (lane.waiting.isEmpty()
                || lane.running >= limit(lane.priority)
                || (isPacing && lane.priority.isPaced() && lane.startedInTick >= allowance)) {
            return null;
        }
        Ticket first = lane.waiting.iterator().next();
        lane.waiting.remove(first);
        lane.running++;
        lane.startedInTick++;
        return first;
    }

    private int limit(Priority priority) {
        ProbeSettings.Limits limits = settings.get().limits();
        return switch (priority) {
            case IMMEDIATE -> Integer.MAX_VALUE;
            case REQUESTED, SOURCE, SILENT_SOURCE, EVIDENCE -> CONCURRENCY;
            case ROUTINE -> limits.concurrency();
            case REPEATED, RETRY -> RETRY_CONCURRENCY;
            case DEAD -> limits.deadConcurrency() > 0 ? limits.deadConcurrency() : RETRY_CONCURRENCY;
        };
    }

    @SuppressWarnings("EnumOrdinal")
    private Lane lane(Priority priority) {
        return lanes.get(priority.ordinal());
    }
}
