package io.quorate.sim;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The clock and the event queue of one simulation. Exactly one thread runs at a time. When a task blocks, its
 * thread runs the due inline events (actions that never block), and then passes control to the next task's thread.
 *
 * <p>The thread that creates the loop is the <em>driver</em>: simulated time passes only while the driver sleeps or
 * waits.
 */
public final class EventLoop implements AutoCloseable {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final long NEVER = Long.MAX_VALUE / 4;

    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int MIN_EVENT_LIMIT = 20_000;

    /** A failover takes about 140 events for each server of its cluster. */
    private static final int EVENT_LIMIT_PER_SERVER = 300;

    /** More events in one second count as a busy loop. */
    private int eventLimit = MIN_EVENT_LIMIT;

    /**
     * If no event runs for this long in real time, the running thread is assumed to be stuck on a real lock or future.
     * Generous, because CI runs the simulations at the lowest priority.
     */
    private static final Duration HANG_TIMEOUT = Duration.ofMinutes(5);

    private static final Deque<Carrier> IDLE_CARRIERS = new ConcurrentLinkedDeque<>();
    private static final ThreadLocal<EventLoop> CURRENT = new ThreadLocal<>();

    private final long seed;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Set<Task> startedTasks = new LinkedHashSet<>();
    private final SimTasks environmentTasks;
    private final Task driver;
    private final Trace trace = new Trace(this::now);
    private Task runningTask;
    private SimTasks inlineEventOwner;
    private boolean isClosing;
    private long now;
    private int eventsThisSecond;
    private long sequence;
    private volatile long progressCounter;
    private InvariantViolation violation;

    /** Unwinds a task of a crashed process. */
    static final class Crash extends Error {
        private static final long serialVersionUID = 1;

        Crash() {
            super("simulated crash", null, false, false);
        }
    }

    /** An action that runs inline, or the start or continuation of a task. */
    static final class Event implements Comparable<Event> {
        private final SimTasks owner;
        private final Runnable action;
        private final Task task;
        private long dueAtNanos;
        private long sequence;
        private boolean isCancelled;

        private Event(SimTasks owner, Runnable action, Task task) {
            this.owner = owner;
            this.action = action;
            this.task = task;
        }

        void cancel() {
            isCancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            return dueAtNanos != other.dueAtNanos
                    ? Long.compare(dueAtNanos, other.dueAtNanos)
                    : Long.compare(sequence, other.sequence);
        }
    }

    private static final class Task {
        final SimTasks owner;
        final Runnable body;
        Thread thread;
        Event wakeUp;
        long waitGeneration;
        long blockedSince;
        volatile boolean hasControl;

        Task(SimTasks owner, Runnable body) {
            this.owner = owner;
            this.body = body;
        }
    }

    public EventLoop(long seed) {
        this.seed = seed;
        this.environmentTasks = new SimTasks(this, "world", true);
        this.driver = new Task(environmentTasks, null);
        driver.thread = Thread.currentThread();
        runningTask = driver;
        CURRENT.set(this);
        LogCapture.install();
    }

    /** The simulation that the calling thread belongs to. */
    static Optional<EventLoop> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /**
     * The process shared by the database servers, the network and the driver. Its tasks run inline, so only the
     * driver may block.
     */
    public SimTasks environmentTasks() {
        return environmentTasks;
    }

    /** Creates a simulated process whose tasks may block. */
    public SimTasks newProcess(String name) {
        return new SimTasks(this, name, false);
    }

    Trace trace() {
        return trace;
    }

    /** Nanoseconds since {@link #START}. */
    long now() {
        return now;
    }

    /** The process whose code is running. */
    SimTasks currentProcess() {
        return inlineEventOwner != null ? inlineEventOwner : runningTask.owner;
    }

    /**
     * A number in {@code [min, max)} that depends only on the seed, the time and the stream key. A shared generator
     * is avoided because its numbers would depend on the order of the calls, and so on hash set iteration order.
     */
    long randomLong(int streamKey, long min, long max) {
        return min + Math.floorMod(mix(seedFor(streamKey) + now), max - min);
    }

    long seedFor(int streamKey) {
        return mix(mix(seed) + streamKey);
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    /** Ends the simulation: the driver's sleep or wait throws the first violation. */
    void fail(InvariantViolation newViolation) {
        if (violation == null) {
            violation = newViolation;
            trace.add("VIOLATION", newViolation.getMessage());
        }
    }

    public void throwIfFailed() {
        if (violation != null) {
            throw violation;
        }
    }

    // Events

    Event scheduleInline(SimTasks owner, long delayNanos, Runnable action) {
        return enqueue(new Event(owner, action, null), delayNanos);
    }

    void start(SimTasks owner, long delayNanos, Runnable body) {
        enqueue(new Event(owner, null, new Task(owner, body)), delayNanos);
    }

    private Event enqueue(Event event, long delayNanos) {
        event.dueAtNanos = now + Math.min(NEVER, Math.max(0, delayNanos));
        event.sequence = sequence++;
        events.add(event);
        return event;
    }

    /** Blocks the running task until the timeout expires or the stage completes. The stage may be null. */
    void block(SimTasks caller, CompletionStage<?> stage, long timeoutNanos) {
        if (caller.isCrashed()) {
            throw new Crash();
        }
        if (inlineEventOwner != null) {
            throw new IllegalStateException("a mailbox, timer or log callback of " + inlineEventOwner + " blocked");
        }
        Task currentTask = runningTask;
        long generation = ++currentTask.waitGeneration;
        currentTask.blockedSince = now;
        currentTask.wakeUp =
                timeoutNanos < NEVER ? enqueue(new Event(currentTask.owner, null, currentTask), timeoutNanos) : null;
        if (stage != null) {
            stage.whenComplete((result, failure) -> {
                if (currentTask.waitGeneration == generation) {
                    wake(currentTask, currentTask.owner.jitterNanos());
                }
            });
        }
        switchTo(runUntilATaskIsDue(), currentTask);
        currentTask.waitGeneration++;
        if (currentTask == driver) {
            throwIfFailed();
        } else if (currentTask.owner.isCrashed()) {
            throw new Crash();
        }
    }

    private void wake(Task task, long delayNanos) {
        if (task.wakeUp != null) {
            task.wakeUp.cancel();
        }
        task.wakeUp = enqueue(new Event(task.owner, null, task), delayNanos);
    }

    /** Wakes the blocked tasks of a crashed process, so that they unwind. */
    void unwind(SimTasks crashedProcess) {
        for (Task task : startedTasks) {
            if (task.owner == crashedProcess && (task != runningTask || inlineEventOwner != null)) {
                task.waitGeneration++;
                wake(task, 0);
            }
        }
    }

    void setServerCount(int servers) {
        eventLimit = Math.max(MIN_EVENT_LIMIT, EVENT_LIMIT_PER_SERVER * servers);
    }

    /** Runs inline events until a task is due, and returns that task. */
    private Task runUntilATaskIsDue() {
        while (violation == null) {
            Event event = events.poll();
            if (event == null) {
                fail(new InvariantViolation(Invariant.NO_DEADLOCK, "all tasks are blocked and no timer is set"));
                break;
            }
            boolean resumesStartedTask = event.task != null && event.task.thread != null;
            if (event.isCancelled || (event.owner.isCrashed() && !resumesStartedTask)) {
                continue;
            }
            if (event.dueAtNanos / NANOS_PER_SECOND != now / NANOS_PER_SECOND) {
                eventsThisSecond = 0;
            } else if (++eventsThisSecond > eventLimit) {
                fail(new InvariantViolation(Invariant.NO_DEADLOCK, event.owner + " is in a busy loop"));
            }
            now = event.dueAtNanos;
            progressCounter = sequence;
            if (event.owner.isPaused()) {
                enqueue(event, event.owner.pausedUntil() - now);
            } else if (event.task != null) {
                return event.task;
            } else {
                inlineEventOwner = event.owner;
                runGuarded(event.owner, event.action);
                inlineEventOwner = null;
            }
        }
        return driver;
    }

    private void runGuarded(SimTasks owner, Runnable action) {
        try {
            action.run();
        } catch (InvariantViolation newViolation) {
            fail(newViolation);
        } catch (Throwable thrown) {
            if (!owner.isCrashed()) {
                fail(new InvariantViolation(Invariant.NO_EXCEPTION, owner + " threw " + thrown, thrown));
            }
        }
    }

    // Threads

    private void switchTo(Task next, Task currentTask) {
        if (next != currentTask) {
            transferControl(next);
            awaitControl(currentTask);
        }
    }

    private void transferControl(Task next) {
        runningTask = next;
        if (next.thread == null) {
            Carrier idleCarrier = IDLE_CARRIERS.poll();
            (idleCarrier == null ? Carrier.startNew() : idleCarrier).assign(() -> runTasks(next));
        } else {
            next.hasControl = true;
            LockSupport.unpark(next.thread);
        }
    }

    private void awaitControl(Task currentTask) {
        long lastProgress = progressCounter;
        long lastProgressAtNanos = System.nanoTime();
        while (!currentTask.hasControl) {
            if (currentTask != driver) {
                LockSupport.park();
                continue;
            }
            LockSupport.parkNanos(HANG_TIMEOUT.toNanos());
            if (progressCounter != lastProgress) {
                lastProgress = progressCounter;
                lastProgressAtNanos = System.nanoTime();
            } else if (!currentTask.hasControl && System.nanoTime() - lastProgressAtNanos >= HANG_TIMEOUT.toNanos()) {
                fail(new InvariantViolation(
                        Invariant.NO_DEADLOCK,
                        "a thread blocked outside the simulation\n" + stackTraceOf(runningTask)));
                startedTasks.clear();
                return;
            }
        }
        currentTask.hasControl = false;
    }

    /** Runs one new task after another on this thread, until a task is due that already has its own thread. */
    private void runTasks(Task first) {
        CURRENT.set(this);
        Task task = first;
        while (task.thread == null) {
            task.thread = Thread.currentThread();
            runningTask = task;
            startedTasks.add(task);
            runGuarded(task.owner, task.body);
            startedTasks.remove(task);
            task = isClosing ? driver : runUntilATaskIsDue();
        }
        CURRENT.remove();
        transferControl(task);
    }

    /** The stack of each task that has been waiting without a timeout since the given time or earlier. */
    List<String> stacksOfTasksWaitingSince(long time) {
        return startedTasks.stream()
                .filter(task -> task.wakeUp == null && task.blockedSince <= time)
                .map(EventLoop::stackTraceOf)
                .toList();
    }

    private static String stackTraceOf(Task task) {
        return Arrays.stream(task.thread.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.quorate"))
                .map(frame -> "    at " + frame)
                .collect(Collectors.joining("\n", "a task of " + task.owner + "\n", ""));
    }

    /** Unwinds the remaining tasks, which returns their threads to the pool. */
    @Override
    public void close() {
        isClosing = true;
        while (!startedTasks.isEmpty()) {
            Task task = startedTasks.iterator().next();
            task.owner.crash();
            switchTo(task, driver);
        }
        CURRENT.remove();
    }

    /** A pooled thread, shared by all simulations. */
    private static final class Carrier extends Thread {
        private volatile Runnable work;

        static Carrier startNew() {
            Carrier carrier = new Carrier();
            carrier.setName("simulated-task");
            carrier.setDaemon(true);
            carrier.start();
            return carrier;
        }

        void assign(Runnable next) {
            work = next;
            LockSupport.unpark(this);
        }

        @Override
        public void run() {
            while (true) {
                Runnable next = work;
                if (next == null) {
                    LockSupport.park();
                } else {
                    work = null;
                    next.run();
                    IDLE_CARRIERS.push(this);
                }
            }
        }
    }
}
