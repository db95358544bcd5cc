package io.quorate.control.observe.probing;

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
    /** The interval at which {@link #tick} should be called. Throttling begins with the first tick. */
    public static final Duration TICK = Duration.ofMillis(50);

    private static final int CONCURRENCY = 300;
    private static final int RETRY_CONCURRENCY = 150;

    /**
     * While work waits for the CPU, more regular probes at once would finish no sooner. Each garbage collection would
     * have to copy their data, which is most during the logins to a new fleet.
     */
    private static final int LAGGING_ROUTINE_CONCURRENCY = 40;

    private static final int MIN_CALLS_PER_TICK = 10;
    private static final int MAX_CALLS_PER_TICK = 5_000;
    private static final int MAX_MISSED_TICKS = 5;
    private static final Duration TOLERATED_LAG = Duration.ofMillis(40);
    private static final Duration LATE_THRESHOLD = Duration.ofSeconds(1);
    private static final int TICKS_UNTIL_OVERLOADED = 60;

    /** One garbage collection can delay two consecutive measurements, and is no sign of a CPU shortage. */
    private static final int TICKS_UNTIL_THROTTLED = 3;

    /** A shortage counts as lasting for this many ticks, because the lag vanishes as soon as work is postponed. */
    private static final int SHORTAGE_TICKS = 200;

    private final Supplier<ProbeSettings> settings;
    private final Executor routineExecutor;
    private final Executor urgentExecutor;
    private final LongSupplier nanoTime;
    private final List<Lane> lanes = Stream.of(Priority.values()).map(Lane::new).toList();
    private boolean isThrottling;
    private int maxCallsPerTick = 2 * MIN_CALLS_PER_TICK;
    private int lateTicks;
    private int laggingTicks;
    private long lastTickNanos;
    private volatile boolean isOverloaded;
    private volatile int remainingShortageTicks;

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
        final Set<Ticket> waitingCalls = new LinkedHashSet<>();
        int runningCount;
        int startedInTick;

        Lane(Priority priority) {
            this.priority = priority;
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param urgentExecutor runs all calls except {@link Priority#ROUTINE} and {@link Priority#OVERDUE} ones
     */
    public ProbeQueue(
            Supplier<ProbeSettings> settings,
            Executor routineExecutor,
            Executor urgentExecutor,
            LongSupplier nanoTime) {
        this.settings = settings;
        this.routineExecutor = routineExecutor;
        this.urgentExecutor = urgentExecutor;
        this.nanoTime = nanoTime;
    }

    Ticket submit(Priority priority, Runnable call) {
        Ticket ticket = new Ticket(call, nanoTime.getAsLong(), priority);
        synchronized (this) {
            lane(priority).waitingCalls.add(ticket);
        }
        startDueCalls(lane(priority));
        return ticket;
    }

    /** Does nothing if the call has started or already has at least that priority. */
    void raisePriority(Ticket ticket, Priority priority) {
        synchronized (this) {
            if (priority.compareTo(ticket.priority) >= 0
                    || !lane(ticket.priority).waitingCalls.remove(ticket)) {
                return;
            }
            ticket.priority = priority;
            lane(priority).waitingCalls.add(ticket);
        }
        startDueCalls(lane(priority));
    }

    synchronized void cancel(Ticket ticket) {
        lane(ticket.priority).waitingCalls.remove(ticket);
    }

    /**
     * Whether the hung call should be interrupted to free its thread: its priority allows that, calls of the same
     * priority are waiting, and more than half of that priority's threads are in use.
     */
    synchronized boolean shouldYieldThread(Ticket ticket) {
        Lane lane = lane(ticket.priority);
        return lane.priority.isPreemptible()
                && !lane.waitingCalls.isEmpty()
                && 2 * lane.runningCount > concurrencyLimit(lane.priority);
    }

    /**
     * Adjusts the number of calls allowed per tick, and starts the calls that are due.
     *
     * @param lag how long work currently waits inside this node
     */
    public void tick(Duration lag) {
        adjustCallsPerTick(lag);
        lanes.forEach(this::startDueCalls);
    }

    /** Whether probes of reachable servers, or their results, have been late for some seconds. */
    public boolean isOverloaded() {
        return isOverloaded;
    }

    /** Whether work has waited for the CPU in the last seconds. */
    boolean isShortOfCpu() {
        return remainingShortageTicks > 0;
    }

    private synchronized void adjustCallsPerTick(Duration lag) {
        // A late tick allows extra calls for the ticks that were missed, so that a delayed timer does not stop probing.
        long now = nanoTime.getAsLong();
        int missedTicks = isThrottling
                ? (int) Math.max(0, Math.min(MAX_MISSED_TICKS, (now - lastTickNanos) / TICK.toNanos() - 1))
                : 0;
        lastTickNanos = now;
        isThrottling = true;
        boolean isLate = lag.compareTo(LATE_THRESHOLD) > 0;
        boolean isTickLimitReached = false;
        for (Lane lane : lanes) {
            isTickLimitReached |= lane.priority.isThrottled() && lane.startedInTick >= maxCallsPerTick;
            lane.startedInTick = -missedTicks * MIN_CALLS_PER_TICK;
            isLate |= (!lane.priority.isThrottled() || lane.priority == Priority.ROUTINE)
                    && !lane.waitingCalls.isEmpty()
                    && now - lane.waitingCalls.iterator().next().queuedAt > LATE_THRESHOLD.toNanos();
        }
        laggingTicks = lag.compareTo(TOLERATED_LAG) > 0 ? Math.min(TICKS_UNTIL_THROTTLED, laggingTicks + 1) : 0;
        remainingShortageTicks =
                laggingTicks == TICKS_UNTIL_THROTTLED ? SHORTAGE_TICKS : Math.max(0, remainingShortageTicks - 1);
        if (laggingTicks == TICKS_UNTIL_THROTTLED) {
            maxCallsPerTick = Math.max(MIN_CALLS_PER_TICK, maxCallsPerTick * 3 / 4);
        } else if (isTickLimitReached && laggingTicks == 0) {
            maxCallsPerTick = Math.min(MAX_CALLS_PER_TICK, maxCallsPerTick + 2 + maxCallsPerTick / 16);
        }
        lateTicks = isLate ? Math.min(TICKS_UNTIL_OVERLOADED, lateTicks + 1) : Math.max(0, lateTicks - 1);
        isOverloaded = lateTicks == TICKS_UNTIL_OVERLOADED || (isOverloaded && lateTicks > 0);
    }

    private void startDueCalls(Lane lane) {
        for (Ticket next = pollStartableCall(lane); next != null; next = pollStartableCall(lane)) {
            Runnable call = next.call;
            boolean isRoutine = lane.priority == Priority.ROUTINE || lane.priority == Priority.OVERDUE;
            (isRoutine ? routineExecutor : urgentExecutor).execute(() -> run(lane, call));
        }
    }

    private void run(Lane lane, Runnable call) {
        try {
            call.run();
        } finally {
            synchronized (this) {
                lane.runningCount--;
            }
            startDueCalls(lane);
        }
    }

    private synchronized @Nullable Ticket pollStartableCall(Lane lane) {
        if (lane.waitingCalls.isEmpty()
                || lane.runningCount >= concurrencyLimit(lane.priority)
                || (isThrottling && lane.priority.isThrottled() && lane.startedInTick >= maxCallsPerTick)) {
            return null;
        }
        Ticket first = lane.waitingCalls.iterator().next();
        lane.waitingCalls.remove(first);
        lane.runningCount++;
        lane.startedInTick++;
        return first;
    }

    private int concurrencyLimit(Priority priority) {
        ProbeSettings.Limits limits = settings.get().limits();
        return switch (priority) {
            case IMMEDIATE -> Integer.MAX_VALUE;
            case REQUESTED, SOURCE, TIMED_OUT_SOURCE, REPLICA_OF_TIMED_OUT_SOURCE -> CONCURRENCY;
            case ROUTINE ->
                laggingTicks == TICKS_UNTIL_THROTTLED
                        ? Math.min(LAGGING_ROUTINE_CONCURRENCY, limits.concurrency())
                        : limits.concurrency();
            case OVERDUE -> limits.concurrency();
            case REPEATED, RETRY -> RETRY_CONCURRENCY;
            case DEAD -> limits.deadConcurrency() > 0 ? limits.deadConcurrency() : RETRY_CONCURRENCY;
        };
    }

    @SuppressWarnings("EnumOrdinal")
    private Lane lane(Priority priority) {
        return lanes.get(priority.ordinal());
    }
}
